import type { CommandType } from '@tradewind/messages/contract.ts';
import { toExecutedStep, toRecordedStep } from '../../commands/runtime/answers.ts';
import { mayCall, toUsualPlace, type PlacedTask } from '../../commands/runtime/backlog/turn.ts';
import { commandTask } from '../../commands/runtime/command-task.ts';
import type { Executor } from '../../commands/runtime/delivered.ts';
import { watchReceipts } from '../../commands/runtime/find-receipt.ts';
import {
  commit,
  consultReceipt,
  HANDLED,
  isLikelyNew,
  untilCommitted,
  type Ending,
} from '../../commands/runtime/receipt-protocol.ts';
import { NO_RECEIPT, type StoredReceipt } from '../../commands/runtime/receipt-store.ts';
import { recordEnd, wakeCompensation } from '../../commands/runtime/runners.ts';
import { isInInbox } from '../../commands/runtime/takeover.ts';
import { afterItsCommand } from '../../commands/runtime/waiting-undos.ts';
import { admitCall, isReplaced, REPLACED } from './admit-call.ts';
import type { Call, RunningWorker } from './call.ts';
import { callWorker, explainFailedCommit, rollBackUnanswered } from './outside-calls.ts';
import type { WorkerContext } from './pool.ts';

// This file is the way of a worker's command from its queue to its answer, from top to bottom.

export function createExecutor(service: WorkerContext, type: CommandType, worker: RunningWorker): Executor {
  return {
    actsOutside: true,
    isConfined: worker.isConfined,
    handle(delivered) {
      if (!delivered.turn) throw new Error(`the queue ${type.queue} has no backlog`);
      return takeCopy(service, { ...delivered, turn: delivered.turn, worker, watch: {} });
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

/** 1. Take the command, unless another copy of it is being handled here. */
async function takeCopy(service: WorkerContext, call: Call): Promise<void> {
  const { copies, calls } = service.workers;
  const isNew = isLikelyNew(call) && call.turn.isFirst && mayCall(call.turn);
  const taken = await copies.take(call.copy, () => afterItsCommand(service, call, () => handle(service, call, isNew)));
  if (taken === 'resent') calls.noteResent(call.copy.id);
}

/** Makes attempts until one is committed, and then gives back what the call has held. */
async function handle(service: WorkerContext, call: Call, isNew: boolean): Promise<Ending> {
  const { early, suspects } = service.workers;
  try {
    if (!call.compensation) call.begun = await early.take(call.receiptId);
    return await untilCommitted(service, call, async (again) => {
      // A worker that replaces a handler reads the inbox before its call, since only the commit after the call would meet the row.
      const mayAssume = isNew && !again && !(call.inbox && (await isInInbox(service, call.inbox)));
      let ending = await attempt(service, call, mayAssume ? (call.begun ?? NO_RECEIPT) : undefined);
      while (ending === 'outdated') ending = await attempt(service, call, undefined);
      return ending;
    });
  } finally {
    rollBackUnanswered(call);
    // An early beginning that was recorded during this attempt must not let a later delivery skip the receipt.
    if (!call.compensation) early.forget(call.receiptId);
    await suspects.release(call);
  }
}

/**
 * If the worker has been called already, and its commit has conflicted, steps 3 to 5 only take the result that is kept.
 * @returns `outdated` if the receipt must be read again
 */
async function attempt(
  service: WorkerContext,
  call: Call,
  assumed: StoredReceipt | undefined,
): Promise<Ending | 'outdated'> {
  // 2. Consult the receipt. A repeated command ends here.
  const found = await consultReceipt(service, call, assumed);
  if (found.type !== 'execute') return found;
  // 3. Judge a command that may have killed processes: see suspects.ts. If it is set aside, its dead letter stands for this copy,
  // and its compensation waits for the redrive.
  const stored = call.executed ? found.stored : await service.workers.suspects.screen(call, found.stored);
  if (!stored) return HANDLED;
  // 4. Ask whether the call may begin now. If not, the command waits in its backlog, where a newer one may replace it.
  if (isReplaced(call, stored.receipt)) return commit(service, await toRecordedStep(service, call, stored, REPLACED));
  if (!call.executed) await admitCall(service, call, stored.receipt);
  // 5. Call. The call is noted in the receipt before it begins. For a repeated command that note conflicts, so no call is made.
  const isOutdated = watchReceipts(service);
  const called = await callWorker(
    service,
    call,
    call.executed ? stored : await admitBesideSuspects(service, call, stored),
  );
  if (isOutdated()) return 'outdated';
  // 6. Commit the answer with the receipt. After a conflict, step 2 begins again.
  try {
    const ending = await commit(service, toExecutedStep(service, call, called.stored, called.execution));
    wakeCompensation(service, called.stored.receipt);
    return ending;
  } catch (error) {
    throw await explainFailedCommit(service, call, called.stored, error);
  }
}

/** @throws as `Suspects.admit`. A call that was recorded early, and does not begin, must not look like a death. */
async function admitBesideSuspects(service: WorkerContext, call: Call, stored: StoredReceipt): Promise<StoredReceipt> {
  try {
    return await service.workers.suspects.admit(call, stored);
  } catch (error) {
    if (stored === call.begun)
      await service.receipts.save(call.receiptId, stored, {}).catch(() => recordEnd(service, call.receiptId));
    throw error;
  }
}
