import type { Execution } from '../../commands/execution.ts';
import { workerErrors } from '../../commands/runtime/errors.ts';
import type { StoredReceipt } from '../../commands/runtime/receipt-store.ts';
import { recordBegun, type Receipt } from '../../commands/runtime/receipt.ts';
import { recordEnd } from '../../commands/runtime/runners.ts';
import type { Call } from './call.ts';
import { isAfterEffect } from './errors.ts';
import type { WorkerContext } from './pool.ts';
import { afterFailure, backoffFor } from './retries.ts';
import { recordIfSlow } from './slow-undos.ts';

/**
 * Calls a worker, and records in the receipt when the call begins and when it has ended.
 * @returns the result, and the receipt as it is stored now
 */
export async function callWorker(service: WorkerContext, call: Call, found: StoredReceipt) {
  const { compensation, executed, begun } = call;
  const stored = compensation || executed || found === begun ? found : await begin(service, call, found);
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

async function run(service: WorkerContext, call: Call, { backoff, confined }: Receipt): Promise<Execution> {
  const { command, worker, compensation, receiptId, limit, lineage, time } = call;
  const copy = { id: lineage.causationid, time, tenant: lineage.tenant };
  const onEnd = async () => void (compensation ?? (await recordEnd(service, receiptId)));
  call.confined = confined;
  call.watch.wasCalled = true;
  try {
    const context = { lineage, undoes: compensation && receiptId, confined, onLateEnd: () => void onEnd() };
    const watched = () => worker.gate.watch(copy, () => worker.run(command, context));
    return (call.executed = await (limit ? limit.run(watched) : watched()));
  } catch (error) {
    if (call.isBeingUndone && isAfterEffect(error)) return (call.executed = {});
    const { clock, random } = service.context.runtime;
    const { retry: policy, hasNoAttemptLimit } = worker;
    const next = afterFailure(error, backoffFor(backoff, time) ?? {}, {
      policy,
      hasNoAttemptLimit,
      copy,
      now: clock.now(),
      random,
    });
    await (next ? recordEnd(service, receiptId, { backoff: next.backoff }) : onEnd());
    throw next?.error ?? error;
  }
}

/** Rolls back a worker's writes that no answer has committed. Its result is void with them. */
export function rollBackUnanswered(call: Call): void {
  if (!call.executed?.transaction) return;
  void call.executed.transaction.end();
  delete call.executed;
}
