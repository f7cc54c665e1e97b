import type { Receipt } from '../../commands/runtime/receipt.ts';
import type { Call } from './call.ts';
import type { WorkerContext } from './pool.ts';
import { backoffFor, checkWaitIsOver, postponedFor, type Backoff } from './retries.ts';

/**
 * Holds a worker's call back for the wait after a failure, for another call of its command, for its limits, and for its gate.
 * @returns `waited` if time has passed, so that the receipt must be read again.
 * @throws OutcomeError that sends the command back to its queue
 */
export async function admitCall(
  { context, workers: { calls } }: WorkerContext,
  call: Call,
  receipt: Receipt,
): Promise<'admitted' | 'waited'> {
  const { worker, lineage, limit, time } = call;
  const { clock, random } = context.runtime;
  const backoff = backoffFor(receipt.backoff, time);
  if (backoff) checkWaitIsOver(backoff, clock.now());
  if (limit && (await limit.admit(receipt)) === 'waited') return 'waited';
  if (receipt.runners && mayBeCopy(call) && (await calls.isCalledElsewhere(receipt.runners, receipt.backoff?.at)))
    throw postponedFor('its call in another process', clock.now() - Date.parse(time), random);
  await worker.gate.admit({ id: lineage.causationid, time }, hasFailed(call, backoff));
  return 'admitted';
}

/** A wait that the provider has asked for is no failure, unless the gate has taken it for one. */
function hasFailed({ worker, lineage }: Call, backoff: Backoff | undefined): boolean {
  if (!backoff) return false;
  return backoff.failed + (backoff.outages ?? 0) > 0 || worker.gate.hasFailed(lineage.causationid);
}

/** A limit and a compensation have waited for the other calls already, and a queue redelivers only what a dead process has had. */
function mayBeCopy({ limit, compensation, isBeingUndone, copy }: Call): boolean {
  return !limit && !compensation && !isBeingUndone && !copy.redelivered;
}
