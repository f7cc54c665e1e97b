import { toDetail } from '@tradewind/contracts/fields.ts';
import { cancelReason } from '@tradewind/contracts/saga-events.ts';

/** Why an order will not be fulfilled. */
export type CancelReason = (typeof cancelReason.options)[number];

/**
 * The `detail` of a cancellation that somebody other than the customer asked for. The reason is still
 * `requested-by-customer`, since the released message format has no other reason for a cancellation on request.
 */
export const BY_THE_SHOP = 'by the shop';

/**
 * Maps a cancellation's reason to the fixed set that the released message format allows. An operator's request is
 * reported as the shop's, a lost saga as `step-timed-out`, and any other unlisted reason as `payment-declined`. `detail`
 * then names the real reason.
 */
export function toReleasedReason({ reason, detail }: { reason: string; detail?: string }): {
  reason: CancelReason;
  detail?: string;
} {
  const released = cancelReason.options.find((each) => each === reason);
  if (released) return { reason: released, ...(detail !== undefined && { detail }) };
  if (reason === 'requested') return { reason: 'requested-by-customer', detail: BY_THE_SHOP };
  const named = detail === undefined ? reason : `${reason}: ${detail}`;
  return { reason: reason === 'saga-lost' ? 'step-timed-out' : 'payment-declined', detail: toDetail(named) };
}
