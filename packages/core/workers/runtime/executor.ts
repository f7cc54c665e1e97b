import type { CommandType } from '@tradewind/messages/contract.ts';
import { mayCall, toUsualPlace, type PlacedTask } from '../../commands/runtime/backlog/turn.ts';
import { commandTask } from '../../commands/runtime/command-task.ts';
import type { Executor } from '../../commands/runtime/delivered.ts';
import { handleCommand } from '../../commands/runtime/handle-command.ts';
import { assumeNew, RECEIVED, type Due, type Ending, type Received } from '../../commands/runtime/life-cycle.ts';
import { isLikelyNew } from '../../commands/runtime/read-receipt.ts';
import { NO_RECEIPT, type StoredReceipt } from '../../commands/runtime/receipt-store.ts';
import { isInInbox } from '../../commands/runtime/takeover.ts';
import { afterItsCommand } from '../../commands/runtime/waiting-undos.ts';
import { WorkerActions } from './actions.ts';
import type { Call, RunningWorker } from './call.ts';
import type { WorkerContext } from './pool.ts';

/** Creates a worker's part in the life cycle of its commands. */
export function createExecutor(service: WorkerContext, type: CommandType, worker: RunningWorker): Executor {
  return {
    actsOutside: true,
    isConfined: worker.isConfined,
    handle(delivered) {
      if (!delivered.turn) throw new Error(`the queue ${type.queue} has no backlog`);
      return takeCopy(service, { ...delivered, turn: delivered.turn, worker });
    },
    // A call needs a turn under its own worker's limits, so the compensation only makes sure that the command has a row.
    async finish({ command: { data }, lineage, receiptId: id }) {
      const task = commandTask(service.context, type, data, { ...lineage, id, attributes: { resent: true } });
      const place = worker.place?.(data, lineage) ?? toUsualPlace(lineage);
      await service.context.tasks.publish([{ ...task, place } as PlacedTask]);
      return false;
    },
  };
}

/** Takes the command, unless another copy of it is being handled in this process. */
async function takeCopy(service: WorkerContext, call: Call): Promise<void> {
  const { copies, calls } = service.workers;
  if (!copies.take(call.copy)) return calls.noteResent(call.copy.id);
  try {
    await afterItsCommand(service, call, () => handle(service, call));
  } finally {
    copies.release(call.copy);
  }
}

async function handle(service: WorkerContext, call: Call): Promise<Ending> {
  const { noted } = service.workers;
  const actions = new WorkerActions(service, call);
  try {
    const handedOver = call.compensation ? undefined : await noted.take(call.receiptId);
    const first = firstState(call, handedOver);
    // A worker that replaces a handler reads the inbox before its call, since only the commit after the call would meet the row.
    const isHandled = first.name === 'due' && call.inbox !== undefined && (await isInInbox(service, call.inbox));
    return await handleCommand({ service, delivered: call, actions }, isHandled ? RECEIVED : first);
  } finally {
    // A call that a commit has noted meanwhile must not let a later delivery skip the receipt.
    if (!call.compensation) noted.forget(call.receiptId);
    const releasing = actions.release();
    if (releasing) await releasing;
  }
}

/** @param handedOver the receipt in which the sender's commit has noted this process's call */
function firstState(call: Call, handedOver: StoredReceipt | undefined): Received | Due {
  const isNew = isLikelyNew(call) && call.turn.isFirst && mayCall(call.turn);
  return isNew ? assumeNew(handedOver ?? NO_RECEIPT, handedOver !== undefined) : RECEIVED;
}
