import { Badge, type Tone } from 'tradewind/console';
import type { Money } from './money.ts';

export interface Order {
  orderId: string;
  customerId: string;
  status: string;
  saga?: string;
  reason?: string;
  total: Money;
  lines: unknown[];
  placedAt: string;
}

const TONES: Record<string, Tone> = { confirmed: 'good', cancelled: 'quiet' };

export function OrderState({ order: { status, saga, reason } }: { order: Order }) {
  return (
    <Badge tone={TONES[status] ?? 'busy'}>
      {status === 'placed' ? (saga ?? status) : status}
      {reason === undefined ? '' : `: ${nameReason(reason)}`}
    </Badge>
  );
}

/**
 * Returns the label of a cancellation reason. `requested-by-customer` is shown as "on request", since cancellations by
 * shop staff have that reason too.
 */
function nameReason(reason: string): string {
  return reason === 'requested-by-customer' ? 'on request' : reason;
}
