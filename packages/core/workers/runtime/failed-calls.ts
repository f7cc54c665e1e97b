import type { Begun } from '../../commands/runtime/life-cycle.ts';
import { recordNoEffect } from '../../commands/runtime/receipt.ts';
import { recordEnd } from '../../commands/runtime/runners.ts';
import type { Call } from './call.ts';
import type { WorkerContext } from './pool.ts';
import { afterFailure, backoffFor, hadNoEffect } from './retries.ts';

/**
 * Records in the receipt that a call has failed, and how long the next one must wait.
 * @returns the error that says what becomes of the command
 */
export async function recordFailure(
  service: WorkerContext,
  { worker, compensation, receiptId, lineage, time, turn }: Call,
  { stored: { receipt: before }, isOnlyCall }: Pick<Begun, 'stored' | 'isOnlyCall'>,
  error: unknown,
): Promise<unknown> {
  const { clock, random } = service.context.runtime;
  const now = clock.now();
  const next = afterFailure(error, backoffFor(before.backoff, time) ?? {}, {
    policy: worker.retry,
    hasNoAttemptLimit: worker.hasNoAttemptLimit,
    holdsOthers: turn.holdsOthers,
    copy: { id: lineage.causationid, time },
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
    const isUntouched = !compensation && isOnlyCall && wasAlone && hadNoEffect(error) && !receipt.answer;
    return { ...(isUntouched ? recordNoEffect(receipt, now) : receipt), backoff: next.backoff };
  });
  return next.error;
}
