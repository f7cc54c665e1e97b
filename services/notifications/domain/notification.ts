import type { CommandOf } from '@tradewind/contracts/catalogue.ts';

export type NotifyCustomer = CommandOf<'NotifyCustomer'>['data'];
export type NotifyRefund = CommandOf<'NotifyRefund'>['data'];
/** The kind of a notification. Each refund of an order is a separate kind, by its number. */
export type NotificationKind = NotifyCustomer['kind'] | `order-refunded~${number}`;

/** A notification to a customer. An order has at most one of each kind. */
export interface Notification {
  orderId: string;
  customerId: string;
  kind: NotificationKind;
  subject: string;
  text: string;
  /** When the notification was stored, in epoch milliseconds. */
  at: number;
}
