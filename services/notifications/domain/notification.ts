import type { CommandOf } from '@tradewind/contracts/catalogue.ts';

export type NotifyCustomer = CommandOf<'NotifyCustomer'>['data'];
export type NotificationKind = NotifyCustomer['kind'];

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
