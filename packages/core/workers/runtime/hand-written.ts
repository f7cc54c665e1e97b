import type { CommandType } from '@tradewind/messages/contract.ts';
import type { Consumer } from '@tradewind/tasks/port.ts';
import type { Handle } from '../../commands/handler.ts';
import { hasOwnQueue } from '../../commands/queues.ts';
import { startConsumers, type Keeper, type Supervisor } from '../../commands/runtime/consume.ts';
import { retryByAge } from '../../commands/runtime/retry-by-age.ts';
import { Withdrawals } from '../../commands/runtime/withdrawals.ts';
import type { PartContext } from '../../parts/part.ts';
import { Gate } from './gate.ts';
import { HandlerReceipts } from './handler-receipts.ts';
import { KnownStates } from './known-states.ts';

/** Starts the consumers of a hand-written handler. */
export function consumeCommands<Command extends CommandType>(
  context: PartContext,
  commands: readonly Command[],
  handle: Handle<Command>,
  withdrawals: Keeper = receiptsOfHandler(context),
): Promise<Consumer[]> {
  return startConsumers(context, commands, handle, {
    withdrawals,
    supervisor: supervise(context, commands),
  });
}

/** Treats a hand-written handler as a worker. It has no receipts, so each process knows only the failures that it has seen. */
function supervise(context: PartContext, commands: readonly CommandType[]): Supervisor {
  const states = new KnownStates(context);
  const queues = commands.filter(hasOwnQueue).map(({ queue }) => queue);
  const gates = new Map((hasStore(context) ? queues : []).map((queue) => [queue, new Gate(context, states, queue)]));
  return {
    check: ({ queue, envelope }) => gates.get(queue)?.check(envelope),
    async run({ queue, envelope }, handle) {
      if (!queues.includes(queue)) return handle();
      const gate = gates.get(queue);
      await gate?.admit(envelope, gate.hasFailed(envelope.id));
      return retryByAge(context.runtime, envelope, () => (gate ? gate.watch(envelope, handle) : handle()));
    },
  };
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
