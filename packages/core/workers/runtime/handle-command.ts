import { toExecutedStep } from '../../commands/runtime/answers.ts';
import type { Delivered, Executor } from '../../commands/runtime/delivered.ts';
import { watchReceipts } from '../../commands/runtime/find-receipt.ts';
import {
  afterItsCommand,
  commit,
  consultReceipt,
  HANDLED,
  isLikelyNew,
  untilCommitted,
  type Ending,
} from '../../commands/runtime/receipt-protocol.ts';
import { NO_RECEIPT, type StoredReceipt } from '../../commands/runtime/receipt-store.ts';
import { recordEnd } from '../../commands/runtime/runners.ts';
import { isInInbox } from '../../commands/runtime/takeover.ts';
import { admitCall } from './admit-call.ts';
import type { Call, RunningWorker } from './call.ts';
import { LimitedCall } from './limited-call.ts';
import { callWorker, rollBackUnanswered } from './outside-calls.ts';
import type { WorkerContext } from './pool.ts';

// This file is the way of a worker's command from its queue to its answer, from top to bottom.

export function createExecutor(service: WorkerContext, worker: RunningWorker): Executor {
  const { calls, slots } = service.workers;
  const toCall = (delivered: Delivered): Call => {
    const limit = worker.limited && new LimitedCall(worker.limited, delivered, calls, service.context.runtime);
    return { ...delivered, worker, watch: {}, limit };
  };
  return {
    actsOutside: true,
    isConfined: worker.isConfined,
    handle: (delivered) => takeSlot(service, toCall(delivered)),
    finish: (begun) =>
      slots.lend(
        begun.copy.queue,
        begun.receiptId,
        async () => (await handle(service, toCall(begun), false)).type === 'handled',
      ),
  };
}

/** 1. Take a slot, so that copies of a slow command do not crowd out other commands. */
async function takeSlot(service: WorkerContext, call: Call): Promise<void> {
  const { slots, calls } = service.workers;
  // A worker with limits reads the receipt first, so that a repeated command does not wait for them.
  const isNew = isLikelyNew(call) && !call.limit;
  const taken = await slots.take(call.copy, () => afterItsCommand(service, call, () => handle(service, call, isNew)));
  if (taken === 'handled') return;
  // The first copy may only be waiting for a limit, so this one is no sign of a slow call. It stays in the queue.
  if (call.limit) throw call.limit.postponed();
  calls.noteResent(call.copy.id);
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
    call.limit?.release();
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
  if (!stored) return call.isBeingUndone ? { type: 'running' } : HANDLED;
  // 4. Wait for the pause after a failure, and for the limits. Meanwhile a compensation may have come, with nothing to undo.
  if (!call.executed && (await admitCall(service, call, stored.receipt)) === 'waited') return 'outdated';
  // 5. Call. The call is noted in the receipt before it begins. For a repeated command that note conflicts, so no call is made.
  const isOutdated = watchReceipts(service);
  const called = await callWorker(
    service,
    call,
    call.executed ? stored : await admitBesideSuspects(service, call, stored),
  );
  if (isOutdated()) return 'outdated';
  // 6. Commit the answer with the receipt. After a conflict, step 2 begins again.
  return commit(service, toExecutedStep(service, call, called.stored, called.execution));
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
