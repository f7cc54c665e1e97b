import { cancelReason } from '@tradewind/contracts/saga-events.ts';
import { SAGA_LOST, toDetail } from '@tradewind/declaration/commands/engine-events.ts';
import type { CancelReason } from './order.ts';

/**
 * The detail of a cancellation that somebody other than the customer asked for. Its reason is `requested-by-customer` all
 * the same, since released messages have no other for a request.
 */
export const BY_THE_SHOP = 'by the shop';

/**
 * Maps a cancellation's reason to the closed list in released messages. A lost saga is reported as one that timed
 * out, and any other reason as a declined payment. The detail then names the reason.
 */
export function toReleasedReason({ reason, detail }: { reason: string; detail?: string }): {
  reason: CancelReason;
  detail?: string;
} {
  const released = cancelReason.options.find((each) => each === reason);
  if (released) return { reason: released, ...(detail !== undefined && { detail }) };
  const named = detail === undefined ? reason : `${reason}: ${detail}`;
  return { reason: reason === SAGA_LOST ? 'step-timed-out' : 'payment-declined', detail: toDetail(named) };
}
