import { cancelReason } from '@tradewind/contracts/saga-events.ts';
import { toDetail } from '@tradewind/declaration/commands/engine-events.ts';
import type { CancelReason } from './order.ts';

/** Released messages have a closed list of reasons. Any other is told as a declined payment, and named in the detail. */
export function toReleasedReason({ reason, detail }: { reason: string; detail?: string }): {
  reason: CancelReason;
  detail?: string;
} {
  const released = cancelReason.options.find((each) => each === reason);
  if (released) return { reason: released, ...(detail !== undefined && { detail }) };
  const named = detail === undefined ? reason : `${reason}: ${detail}`;
  return { reason: 'payment-declined', detail: toDetail(named) };
}
