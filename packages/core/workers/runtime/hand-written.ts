import type { CommandType } from '@tradewind/messages/contract.ts';
import type { Consumer } from '@tradewind/tasks/port.ts';
import type { Handle, HandlerPart } from '../../commands/handler.ts';
import { hasOwnQueue } from '../../commands/queues.ts';
import { mayCall, waitFor } from '../../commands/runtime/backlog/turn.ts';
import { startConsumers, type HandleInTurn, type Keeper } from '../../commands/runtime/consume.ts';
import { retryByAge } from '../../commands/runtime/retry-by-age.ts';
import { Withdrawals } from '../../commands/runtime/withdrawals.ts';
import type { CreatedPart, PartContext } from '../../parts/part.ts';
import { HandlerReceipts } from './handler-receipts.ts';
import { obeyProvider, withHold } from './retries.ts';

export function createHandler({ commands, createHandle }: HandlerPart, context: PartContext): CreatedPart<undefined> {
  const handle = createHandle(context);
  return {
    start: () => consumeCommands(context, commands, handle),
    // A recovered event has its command's id but not its type, so the id is marked as handled on every queue.
    recovery: {
      implied: (_, { commandId: messageId }) =>
        messageId === undefined ? {} : { inbox: commands.map(({ queue }) => ({ consumer: queue, messageId })) },
    },
  };
}

/** Starts the consumers of a hand-written handler. Its commands wait, and are paused and probed, like those of a worker. */
function consumeCommands<Command extends CommandType>(
  context: PartContext,
  commands: readonly Command[],
  handle: Handle<Command>,
): Promise<Consumer[]> {
  const withdrawals = receiptsOfHandler(context);
  const { runtime, backlogs } = context;
  const queues = commands.filter(hasOwnQueue).map(({ queue }) => queue);
  for (const queue of hasStore(context) ? queues : []) backlogs?.open(queue);
  const handleInTurn: HandleInTurn<Command> = async (command, facts, envelope, turn) => {
    if (!queues.includes(facts.inbox.consumer)) return handle(command, facts, envelope);
    if (turn?.type === 'replaced') return;
    if (turn && !mayCall(turn)) throw waitFor('turn');
    turn?.begin();
    const obey = (error: unknown) => {
      // No receipt sums the waits of a handler's command, so its age stands in for them.
      const now = runtime.clock.now();
      const waitedMs = now - Date.parse(envelope.time) || 0;
      return Promise.reject(obeyProvider(error, now, { waitedMs }).error ?? withHold(error));
    };
    const call = async () => handle(command, facts, envelope);
    return retryByAge(runtime, envelope, () => call().catch(obey), turn);
  };
  return startConsumers(context, commands, handleInTurn, withdrawals);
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
