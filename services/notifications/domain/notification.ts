import type { CommandOf } from '@tradewind/contracts/catalogue.ts';

export type NotifyCustomer = CommandOf<'NotifyCustomer'>['data'];
export type NotifyRefund = CommandOf<'NotifyRefund'>['data'];
/** Each refund is a kind of its own, by its number in the order. */
export type NotificationKind = NotifyCustomer['kind'] | `order-refunded~${number}`;

/** A notification to a customer. An order has at most one of each kind. */
export interface Notification {
  orderId: string;
  customerId: string;
  kind: NotificationKind;
  subject: string;
  text: string;
  /** Epoch milliseconds. */
  at: number;
}
