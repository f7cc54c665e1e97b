import type { Delivered, DispatchContext } from '../commands/delivered.ts';
import type { Receipt } from '../commands/receipt.ts';
import { backoffFor, checkWaitIsOver, postponedFor } from './retries.ts';

/**
 * Holds a worker's call back for the wait after a failure, for another call of its command, for its limits, and for its gate.
 * @returns `waited` if time has passed, so that the receipt must be read again.
 * @throws OutcomeError that sends the command back to its queue
 */
export async function admitCall(
  { context, calls }: DispatchContext,
  delivered: Delivered,
  receipt: Receipt,
): Promise<'admitted' | 'waited'> {
  const { executor, lineage, limit, time } = delivered;
  const { clock, random } = context.runtime;
  const backoff = backoffFor(receipt.backoff, time);
  if (backoff) checkWaitIsOver(backoff, clock.now());
  if (limit && (await limit.admit(receipt)) === 'waited') return 'waited';
  if (receipt.runners && mayBeCopy(delivered) && (await calls.isCalledElsewhere(receipt.runners, receipt.backoff?.at)))
    throw postponedFor('its call in another process', clock.now() - Date.parse(time), random);
  await executor.gate?.admit({ id: lineage.causationid, time }, backoff !== undefined);
  return 'admitted';
}

/** A limit and a compensation have waited for the other calls already, and a queue redelivers only what a dead process has had. */
function mayBeCopy({ limit, compensation, isBeingUndone, copy }: Delivered): boolean {
  return !limit && !compensation && !isBeingUndone && !copy.redelivered;
}
