import { splitRefundId } from '@tradewind/contracts/ids.ts';
import type { notifications } from '@tradewind/contracts/notifications.ts';
import type { DataOf } from 'tradewind';

/** What a customer was told, and when. */
export type Notification = DataOf<typeof notifications.CustomerNotified>;

/** Names a notification. An order has one of each outcome, and one for each of its refunds. */
export function keyOf({ orderId, kind, refundId }: Pick<Notification, 'orderId' | 'kind' | 'refundId'>): string {
  return refundId === undefined ? `${orderId}:${kind}` : `${orderId}:${kind}~${splitRefundId(refundId).number}`;
}

/** Returns the stream in which the worker for this kind of notification stores those of an order. */
export function streamOf({ orderId, kind }: Pick<Notification, 'orderId' | 'kind'>): string {
  return `${kind === 'order-refunded' ? 'notify-refund' : 'notify-customer'}:${orderId}`;
}
