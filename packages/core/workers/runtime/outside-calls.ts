import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import type { Execution, ExecutionContext } from '../../commands/execution.ts';
import type { Delivered, DispatchContext } from '../../commands/runtime/delivered.ts';
import type { StoredReceipt } from '../../commands/runtime/receipt-store.ts';
import { recordBegun, withoutRunner, type Receipt } from '../../commands/runtime/receipt.ts';
import { recordIfSlow } from '../../commands/runtime/slow-undos.ts';
import type { WorkerCalls } from './calls.ts';
import { isAfterEffect, workerErrors } from './errors.ts';
import { afterFailure, backoffFor } from './retries.ts';

/**
 * Calls a worker, and records in the receipt when the call begins and when it has ended.
 * @returns the result, and the receipt as it is stored now
 */
export async function callWorker(service: DispatchContext, delivered: Delivered, found: StoredReceipt, fresh: boolean) {
  const { command, executor, lineage, receiptId, compensation, executed, begun } = delivered;
  const context = { lineage, undoes: compensation && receiptId, fresh };
  // A hand-written executor may have no effect outside, and then needs no such record.
  if (!executor.actsOutside) return { stored: found, execution: await executor.execute(command, context) };
  const stored = compensation || executed || found === begun ? found : await begin(service, delivered, found);
  const execution = await (executed
    ? reuse(executed)
    : (compensation ? runUndo : run)(service, delivered, stored.receipt, context));
  if (execution.refusal && !compensation) await checkRefusalIsFinal(service, delivered, stored);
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
  service: DispatchContext,
  { receiptId }: Delivered,
  { receipt }: StoredReceipt,
): Promise<void> {
  if (receipt.confined || !(await service.calls.mayBeRunning(receiptId, receipt.runners))) return;
  await recordEnd(service, receiptId);
  throw workerErrors.error('worker-unavailable', `${receiptId} was refused while an earlier call for it still runs`);
}

/** Records that this process is about to act outside, before it does. */
function begin(
  service: DispatchContext,
  { receiptId, wire, executor, handling: by }: Delivered,
  stored: StoredReceipt,
): Promise<StoredReceipt> {
  const { calls, context } = service;
  const runner = { process: calls.process, at: context.runtime.clock.now(), isConfined: executor.isConfined?.(), by };
  return service.receipts.save(receiptId, stored, recordBegun(stored.receipt, wire, runner));
}

/** The answer of a compensation takes its process off the receipt, and so must its failure. */
async function runUndo(...given: Parameters<typeof run>): Promise<Execution> {
  const [service, { receiptId }] = given;
  const end = recordIfSlow(service, receiptId);
  try {
    return await run(...given).finally(end);
  } catch (error) {
    if (await end()) await recordEnd(service, receiptId);
    throw error;
  }
}

async function run(
  service: DispatchContext,
  delivered: Delivered,
  { backoff, confined }: Receipt,
  context: ExecutionContext,
): Promise<Execution> {
  const { command, executor, compensation, receiptId, limit, lineage, time } = delivered;
  const copy = { id: lineage.causationid, time, tenant: lineage.tenant };
  const onEnd = async () => void (compensation ?? (await recordEnd(service, receiptId)));
  delivered.confined = confined;
  delivered.watch.wasCalled = true;
  try {
    const execute = () => executor.execute(command, { ...context, confined, onLateEnd: () => void onEnd() });
    const call = () => executor.gate?.watch(copy, execute) ?? execute();
    return (delivered.executed = await (limit ? limit.run(call) : call()));
  } catch (error) {
    if (delivered.isBeingUndone && isAfterEffect(error)) return (delivered.executed = {});
    const { clock, random } = service.context.runtime;
    const { retry: policy, isPatient } = executor;
    const next = afterFailure(error, backoffFor(backoff, time) ?? {}, {
      policy,
      isPatient,
      copy,
      now: clock.now(),
      random,
    });
    await (next ? recordEnd(service, receiptId, { backoff: next.backoff }) : onEnd());
    throw next?.error ?? error;
  }
}

export function hasActedOutside({ executed, confined }: Delivered): boolean {
  return executed !== undefined && !confined;
}

/** Rolls back a worker's writes that no answer has committed. Its result is void with them. */
export function rollBackUnanswered(delivered: Delivered): void {
  if (!delivered.executed?.transaction) return;
  void delivered.executed.transaction.end();
  delete delivered.executed;
}

/**
 * Records that this process runs no call for a command any more, and the wait before the next call. If that fails, the
 * command's compensation only waits longer, and the attempt is not counted.
 */
export async function recordEnd(
  { context, receipts, calls }: DispatchContext,
  receiptId: string,
  next?: Pick<Receipt, 'backoff'>,
): Promise<void> {
  await retryOnConflict(context.runtime, async () => {
    const stored = await receipts.find(receiptId);
    const receipt = withoutEndedCalls(calls, receiptId, next ? { ...stored.receipt, ...next } : stored.receipt);
    if (receipt !== stored.receipt) await receipts.save(receiptId, stored, receipt);
  }).catch(() => undefined);
}

/** Takes this process off a receipt's runners, unless it still runs a call for that command. */
export function withoutEndedCalls(calls: WorkerCalls, receiptId: string, receipt: Receipt): Receipt {
  return receipt.runners && !calls.isRunning(receiptId) ? withoutRunner(receipt, calls.process) : receipt;
}
