import { count } from '@tradewind/chassis/config.ts';
import { inTenant } from '@tradewind/chassis/tenant.ts';
import { Decoder, wireType } from '@tradewind/messages/codec.ts';
import type { CommandType } from '@tradewind/messages/contract.ts';
import type { Envelope, Lineage } from '@tradewind/messages/envelope.ts';
import { reviewOptions } from '@tradewind/messages/options.ts';
import { commandHandler } from '@tradewind/tasks/command-handler.ts';
import type { Consumer, Delivery } from '@tradewind/tasks/port.ts';
import { tenantField } from '@tradewind/messages/tenant.ts';
import type { ConvertedAttribute } from '../commands/engine-events.ts';
import { CommandWithdrawn, type Withdrawal } from '../commands/withdrawal.ts';
import type { Part, PartContext } from '../part.ts';
import { Withdrawals } from '../runtime/commands/withdrawals.ts';
import { settings } from './settings.ts';

export const commandSettings = settings({
  PREFETCH: count.default(20).describe('Commands handled at the same time, for each queue'),
});

/** The metadata of a command that its handler gets besides the data. */
export interface CommandContext {
  /** The correlation and causation ids for the events that the command produces. */
  lineage: Lineage;
  /**
   * The inbox entry for the command. Commit it, with the events if there are any, so that the command takes effect
   * once.
   */
  inbox: { consumer: string; messageId: string };
  /** The command may have been handled before, at least in part. */
  redelivered: boolean;
}

type Handle<Command extends CommandType> = (
  command: ReturnType<Command>,
  context: CommandContext,
  envelope: Envelope,
) => Promise<unknown>;

/**
 * Declares a hand-written command handler. Unlike an aggregate or a worker, it must itself handle duplicate commands,
 * and commands that arrive after their compensation.
 */
export function handler<Command extends CommandType>(
  commands: readonly Command[],
  { uses = [], create, ...others }: { uses?: readonly Part[]; create(context: PartContext): Handle<Command> },
): Part<undefined> {
  return {
    kind: 'handler',
    uses: [commandSettings, ...uses],
    needs: () => ({ handles: commands }),
    warnings: () => reviewOptions('a handler', others, { uses: 'plain', create: 'plain' }),
    create(context) {
      const handle = create(context);
      return {
        start: () => consumeCommands(context, commands, handle),
        // A recovered event has its command's id but not its type, so the id is marked as handled on every queue.
        recovery: {
          implied: (_, { commandId: messageId }) =>
            messageId === undefined ? {} : { inbox: commands.map(({ queue }) => ({ consumer: queue, messageId })) },
        },
      };
    },
  };
}

const notices = new Decoder([CommandWithdrawn]);

/**
 * Starts a consumer on the queue of each command. The calling part must list `commandSettings` in `uses`.
 * @param withdrawals keeps the commands whose steps an operator has ended. A service without a store cannot keep them.
 */
export function consumeCommands<Command extends CommandType>(
  context: PartContext,
  commands: readonly Command[],
  handle: Handle<Command>,
  withdrawals: Partial<Pick<Withdrawals, 'record' | 'covers'>> = hasStore(context) ? new Withdrawals(context) : {},
): Promise<Consumer[]> {
  const { tasks, runtime } = context;
  const { PREFETCH: prefetch } = context.use(commandSettings);
  const decode = commandDecoder(commands);
  const tracing = { tracer: runtime.tracer, system: tasks.features.adapter };
  const takeNotice = commandHandler(
    (envelope) => notices.parse(envelope).data as Withdrawal,
    async (withdrawal) => withdrawals.record?.(withdrawal),
    runtime.logger,
    tracing,
  );
  const takeCommand = (delivery: Delivery) =>
    commandHandler(
      decode,
      async (command, envelope) => {
        if (withdrawals.covers && (await withdrawals.covers(delivery))) return;
        await inTenant(envelope.tenant, () => handle(command, contextOf(delivery, envelope), envelope));
      },
      runtime.logger,
      tracing,
    )(delivery);
  const consume = (delivery: Delivery) =>
    (delivery.envelope.type === wireType(CommandWithdrawn.definition) ? takeNotice : takeCommand)(delivery);
  return Promise.all(commands.map(({ queue }) => tasks.consume(queue, { prefetch }, consume)));
}

function hasStore({ contract, parts }: PartContext): boolean {
  return Object.keys(contract.events).length > 0 || parts.some((each) => each.needs?.(contract).store);
}

/** Creates the function that validates a delivered command, and converts its values unless the sender has. */
export function commandDecoder<Command extends CommandType>(commands: readonly Command[]) {
  const decoder = new Decoder(commands);
  return (envelope: Envelope & ConvertedAttribute) =>
    (envelope.converted ? decoder.check(envelope) : decoder.parse(envelope)) as ReturnType<Command>;
}

/** Returns the lineage of the events that a command produces. */
export function lineageOf({ id, correlationid, traceparent, tenant }: Envelope): Lineage {
  return { correlationid, causationid: id, ...(traceparent !== undefined && { traceparent }), ...tenantField(tenant) };
}

function contextOf({ queue, attempt, redelivered }: Delivery, envelope: Envelope): CommandContext {
  return {
    lineage: lineageOf(envelope),
    inbox: { consumer: queue, messageId: envelope.id },
    redelivered: redelivered || attempt > 1,
  };
}
