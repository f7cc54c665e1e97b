import { cancelReason } from '@tradewind/contracts/saga-events.ts';
import type { CancelReason } from './order.ts';

const MAX_DETAIL_LENGTH = 500;

/** Released messages have a closed list of reasons. Any other is told as a declined payment, and named in the detail. */
export function toReleasedReason({ reason, detail }: { reason: string; detail?: string }): {
  reason: CancelReason;
  detail?: string;
} {
  const released = cancelReason.options.find((each) => each === reason);
  if (released) return { reason: released, ...(detail !== undefined && { detail }) };
  const named = detail === undefined ? reason : `${reason}: ${detail}`;
  return { reason: 'payment-declined', detail: named.slice(0, MAX_DETAIL_LENGTH).toWellFormed() };
}
