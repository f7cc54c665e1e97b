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
  { executor, lineage, limit, time, compensation, isBeingUndone, isRedelivered }: Delivered,
  receipt: Receipt,
): Promise<'admitted' | 'waited'> {
  const { clock, random } = context.runtime;
  const backoff = backoffFor(receipt.backoff, time);
  if (backoff) checkWaitIsOver(backoff, clock.now());
  if (limit && (await limit.admit(receipt)) === 'waited') return 'waited';
  // A compensation has waited for the calls already, and a queue redelivers only what a dead process has had.
  const mayBeCopy = receipt.runners && !(limit ?? compensation ?? isBeingUndone ?? isRedelivered);
  if (mayBeCopy && (await calls.isCalledElsewhere(receipt.runners, receipt.backoff?.at)))
    throw postponedFor('its call in another process', clock.now() - Date.parse(time), random);
  await executor.gate?.admit({ id: lineage.causationid, time }, backoff !== undefined);
  return 'admitted';
}
