import type { Execution } from '../../commands/execution.ts';
import { mayCall, waitFor } from '../../commands/runtime/backlog/turn.ts';
import { workerErrors } from '../../commands/runtime/errors.ts';
import type { StoredReceipt } from '../../commands/runtime/receipt-store.ts';
import { recordBegun, recordNoEffect, type Receipt } from '../../commands/runtime/receipt.ts';
import { recordEnd } from '../../commands/runtime/runners.ts';
import type { Call } from './call.ts';
import { isAfterEffect, toUnusableAnswer } from './errors.ts';
import type { WorkerContext } from './pool.ts';
import { afterFailure, backoffFor, hadNoEffect } from './retries.ts';
import { recordIfSlow } from './slow-undos.ts';

/** A call begins this soon after its note in the receipt, or not at all. Its first heartbeat then comes while an undo still waits. */
const BEGIN_WITHIN_MS = 10_000;

/**
 * Calls a worker, and records in the receipt when the call begins and when it has ended.
 * @returns the result, and the receipt as it is stored now
 */
export async function callWorker(service: WorkerContext, call: Call, found: StoredReceipt) {
  const { compensation, executed, begun } = call;
  const stored = compensation || executed || found === begun ? found : await begin(service, call, found);
  call.isOnlyCall = found === begun || !found.receipt.begun;
  const execution = await (executed ? reuse(executed) : (compensation ? runUndo : run)(service, call, stored.receipt));
  if (execution.refusal && !compensation) await checkRefusalIsFinal(service, call, stored);
  return { stored, execution };
}

/** The commit of a call's result has conflicted, perhaps because the aggregate that it reports to has changed. */
async function reuse(executed: Execution): Promise<Execution> {
  return executed.decideAgain?.() ?? executed;
}

/**
 * A rejected step is not undone, so a worker's refusal does not count while an earlier call may still take effect.
 * @throws CodedError `worker-unavailable`
 */
async function checkRefusalIsFinal(
  service: WorkerContext,
  { receiptId }: Call,
  { receipt }: StoredReceipt,
): Promise<void> {
  if (receipt.confined || !(await service.workers.calls.mayBeRunning(receiptId, receipt.runners))) return;
  await recordEnd(service, receiptId);
  throw workerErrors.error('worker-unavailable', `${receiptId} was refused while an earlier call for it still runs`);
}

/** Records that this process is about to act outside, before it does. */
function begin(
  service: WorkerContext,
  { receiptId, wire, worker, handling: by }: Call,
  stored: StoredReceipt,
): Promise<StoredReceipt> {
  const { workers, context } = service;
  const runner = {
    process: workers.calls.process,
    at: context.runtime.clock.now(),
    isConfined: worker.isConfined(),
    by,
  };
  return service.receipts.save(receiptId, stored, recordBegun(stored.receipt, wire, runner));
}

/** The answer of a compensation takes its process off the receipt, and so must its failure. */
async function runUndo(service: WorkerContext, call: Call, receipt: Receipt): Promise<Execution> {
  const end = recordIfSlow(service, call.receiptId);
  try {
    return await run(service, call, receipt).finally(end);
  } catch (error) {
    if (await end()) await recordEnd(service, call.receiptId);
    throw error;
  }
}

async function run(service: WorkerContext, call: Call, receipt: Receipt): Promise<Execution> {
  const { command, worker, compensation, receiptId, lineage, turn, isLate = false } = call;
  const { confined, awaitedBy } = receipt;
  const onLateEnd = () => void (compensation ?? recordEnd(service, receiptId));
  const checkLease = () => {
    if (!mayCall(turn)) throw workerErrors.error('worker-lease-lost');
  };
  call.confined = confined;
  try {
    checkLease();
    checkBeginIsFresh(service, call, receipt);
    call.watch.wasCalled = true;
    turn.onLost = () => service.workers.calls.abortLost(lineage.causationid);
    turn.begin();
    const undoes = compensation && receiptId;
    const context = { lineage, undoes, confined, isLate, fencingToken: turn.fencingToken, checkLease, onLateEnd };
    return (call.executed = await worker.run(command, context));
  } catch (error) {
    if (awaitedBy && isAfterEffect(error)) return (call.executed = {});
    throw await endWithoutAnswer(service, call, receipt, error);
  }
}

/**
 * A command without a row has no lease. Others wait for its call because of the note in its receipt, and only for so long.
 * @throws CodedError `worker-lease-lost` if this process has stood still since it made that note
 */
function checkBeginIsFresh({ context, workers }: WorkerContext, call: Call, { runners }: Receipt): void {
  const notedAt = runners?.[workers.calls.process];
  if (call.turn.type !== 'direct' || call.compensation || notedAt === undefined) return;
  if (context.runtime.clock.now() - notedAt >= BEGIN_WITHIN_MS) throw workerErrors.error('worker-lease-lost');
}

/** Only a call that has returned, and whose command is still this process's, has failed. @returns the error to throw */
async function endWithoutAnswer(service: WorkerContext, call: Call, before: Receipt, error: unknown): Promise<unknown> {
  const { calls } = service.workers;
  const { causationid } = call.lineage;
  if (calls.isRunning(causationid)) {
    call.turn.runsOn = calls.untilEnded(causationid);
    return error;
  }
  if (!workerErrors.is(error, 'worker-lease-lost')) return recordFailure(service, call, before, error);
  if (!call.compensation) await recordEnd(service, call.receiptId);
  return waitFor('turn');
}

/** @returns the error that says what becomes of the command */
async function recordFailure(service: WorkerContext, call: Call, before: Receipt, error: unknown): Promise<unknown> {
  const { worker, compensation, receiptId, lineage, time } = call;
  const { clock, random } = service.context.runtime;
  const [{ retry: policy, hasNoAttemptLimit }, copy, now] = [worker, { id: lineage.causationid, time }, clock.now()];
  const next = afterFailure(error, backoffFor(before.backoff, time) ?? {}, {
    policy,
    hasNoAttemptLimit,
    holdsOthers: call.turn.holdsOthers,
    copy,
    now,
    random,
  });
  if (!next) {
    if (!compensation) await recordEnd(service, receiptId);
    return error;
  }
  await recordEnd(service, receiptId, (receipt) => {
    // Another process has made a call meanwhile if it is among the runners, or has left a backoff.
    const wasAlone = Object.keys(receipt.runners ?? {}).length === 1 && receipt.backoff?.at === before.backoff?.at;
    const isUntouched = !compensation && call.isOnlyCall && wasAlone && hadNoEffect(error) && !receipt.answer;
    return { ...(isUntouched ? recordNoEffect(receipt, now) : receipt), backoff: next.backoff };
  });
  return next.error;
}

/** Notes in the receipt if a commit has failed for its answer, so that no copy of the command gets another call. @returns the error to throw */
export async function explainFailedCommit(
  service: WorkerContext,
  call: Call,
  { receipt }: StoredReceipt,
  error: unknown,
): Promise<unknown> {
  const failure = toUnusableAnswer(error);
  return failure ? recordFailure(service, call, receipt, failure) : error;
}

/** Rolls back a worker's writes that no answer has committed. Its result is void with them. */
export function rollBackUnanswered(call: Call): void {
  if (!call.executed?.transaction) return;
  void call.executed.transaction.end();
  delete call.executed;
}
