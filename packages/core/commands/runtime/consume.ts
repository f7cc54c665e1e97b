import { inTenant } from '@tradewind/chassis/tenant.ts';
import { Decoder, wireType } from '@tradewind/messages/codec.ts';
import type { CommandType } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { commandHandler } from '@tradewind/tasks/command-handler.ts';
import type { Consumer, Delivery } from '@tradewind/tasks/port.ts';
import type { PartContext } from '../../parts/part.ts';
import { commandSettings, commandDecoder, lineageOf, type CommandContext, type Handle } from '../handler.ts';
import { CommandWithdrawn, type Withdrawal } from '../withdrawal.ts';
import { HandlerReceipts } from './handler-receipts.ts';
import { LeftEffects } from './left-effects.ts';
import { superviseHandler, type Supervisor } from './supervise.ts';
import { Withdrawals } from './withdrawals.ts';

type Keeper = Partial<Pick<Withdrawals, 'record' | 'cancel'> & Pick<HandlerReceipts, 'covers'>>;

const notices = new Decoder([CommandWithdrawn]);

/**
 * Starts the consumers of a hand-written handler.
 * @param withdrawals keeps the commands whose steps an operator has ended, or whose sagas are cancelled. A service without a store cannot keep them.
 */
export function consumeCommands<Command extends CommandType>(
  context: PartContext,
  commands: readonly Command[],
  handle: Handle<Command>,
  withdrawals: Keeper = receiptsOfHandler(context),
): Promise<Consumer[]> {
  return startConsumers(context, commands, handle, {
    withdrawals,
    supervisor: superviseHandler(context, commands, hasStore(context)),
  });
}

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
        await supervisor.gates.get(delivery.queue)?.check(envelope);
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

function receiptsOfHandler(context: PartContext): Keeper {
  if (!hasStore(context)) return {};
  const [withdrawals, receipts] = [new Withdrawals(context), new HandlerReceipts(context)];
  return {
    record: (withdrawal) => withdrawals.record(withdrawal),
    cancel: (...notice) => (receipts.noteCancellation(), withdrawals.cancel(...notice)),
    covers: (delivery) => receipts.covers(delivery),
  };
}

function hasStore({ contract, parts }: PartContext): boolean {
  return Object.keys(contract.events).length > 0 || parts.some((each) => each.needs?.(contract).store);
}

function contextOf({ queue, attempt, redelivered, retriedUncounted }: Delivery, envelope: Envelope): CommandContext {
  return {
    lineage: lineageOf(envelope),
    inbox: { consumer: queue, messageId: envelope.id },
    redelivered: redelivered || attempt > 1 || retriedUncounted === true,
    wasUnsettled: redelivered,
  };
}
