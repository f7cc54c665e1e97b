import { inTenant } from '@tradewind/chassis/tenant.ts';
import { Decoder, wireType } from '@tradewind/messages/codec.ts';
import type { CommandType } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { commandHandler } from '@tradewind/tasks/command-handler.ts';
import type { Consumer, Delivery } from '@tradewind/tasks/port.ts';
import type { PartContext } from '../../parts/part.ts';
import { commandSettings, commandDecoder, lineageOf, type CommandContext, type Handle } from '../handler.ts';
import { CommandWithdrawn, type Withdrawal } from '../withdrawal.ts';
import { LeftEffects } from './left-effects.ts';
import type { Withdrawals } from './withdrawals.ts';

/** Keeps the commands whose steps an operator has ended, or whose sagas are cancelled. A service without a store cannot keep them. */
export interface Keeper extends Partial<Pick<Withdrawals, 'record' | 'cancel'>> {
  /** Whether a delivery must not run, since its command is withdrawn. */
  covers?(delivery: Delivery): Promise<boolean> | boolean;
}

/** Decides when the commands of one part run, and what follows their failures. */
export interface Supervisor {
  /** Turns a delivery away before it costs a statement. @throws OutcomeError that sends the command back to its queue */
  check?(delivery: Delivery): Promise<void> | undefined;
  run(delivery: Delivery, handle: () => Promise<unknown>): Promise<unknown>;
}

const notices = new Decoder([CommandWithdrawn]);

/** Starts a consumer on the queue of each command. It decodes each message, and settles it by what `handle` does. */
export function startConsumers<Command extends CommandType>(
  context: PartContext,
  commands: readonly Command[],
  handle: Handle<Command>,
  { withdrawals, supervisor }: { withdrawals: Keeper; supervisor: Supervisor },
): Promise<Consumer[]> {
  const { tasks, runtime } = context;
  const { PREFETCH: prefetch } = context.use(commandSettings);
  const decode = commandDecoder(commands);
  const tracing = { tracer: runtime.tracer, system: tasks.features.adapter };
  const leftEffects = new LeftEffects(runtime);
  const withdraw = async (queue: string, withdrawal: Withdrawal) => {
    const { cancelled, commandType } = withdrawal;
    if (!cancelled) return withdrawals.record?.(withdrawal);
    const left = await withdrawals.cancel?.(queue, commandType, cancelled);
    if (left) leftEffects.report(queue, cancelled.commandId, left);
  };
  const takeNotice = (delivery: Delivery) =>
    commandHandler(
      (envelope) => notices.parse(envelope).data as Withdrawal,
      (withdrawal) => withdraw(delivery.queue, withdrawal),
      runtime.logger,
      tracing,
    )(delivery);
  const takeCommand = (delivery: Delivery) =>
    commandHandler(
      decode,
      async (command, envelope) => {
        await supervisor.check?.(delivery);
        if (withdrawals.covers && (await withdrawals.covers(delivery))) return;
        await supervisor.run(delivery, () =>
          inTenant(envelope.tenant, () => handle(command, contextOf(delivery, envelope), envelope)),
        );
      },
      runtime.logger,
      tracing,
    )(delivery);
  const consume = (delivery: Delivery) =>
    (delivery.envelope.type === wireType(CommandWithdrawn.definition) ? takeNotice : takeCommand)(delivery);
  for (const { queue } of commands) {
    leftEffects.add(queue);
    context.sharedProcess?.noticeTakers.set(queue, (withdrawal) => withdraw(queue, withdrawal));
  }
  return Promise.all(commands.map(({ queue }) => tasks.consume(queue, { prefetch }, consume)));
}

function contextOf({ queue, attempt, redelivered, retriedUncounted }: Delivery, envelope: Envelope): CommandContext {
  return {
    lineage: lineageOf(envelope),
    inbox: { consumer: queue, messageId: envelope.id },
    redelivered: redelivered || attempt > 1 || retriedUncounted === true,
    wasUnsettled: redelivered,
  };
}
