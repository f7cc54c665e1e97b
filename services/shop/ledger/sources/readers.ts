import type { Money } from '@tradewind/messages/money.ts';

/** Readers for the data that the shop keeps outside of its event stores. */
export interface ShopReaders {
  provider: BookSource;
  notifications: NotificationsSource;
}

/**
 * The rows that a check needs when it continues from a checkpoint: those of some orders, or those since a time in epoch
 * milliseconds. A reader may return more.
 */
export type Selection = { orderIds: string[] } | { since: number };

/** The payment provider's own records. */
export interface BookSource {
  entries: (selection?: Selection) => AsyncIterable<BookEntry>;
  partRefunds: (selection?: Selection) => AsyncIterable<PartRefundEntry>;
}
/** The amount refunded under a refund's idempotency key, in minor units; 0 if it was refused. */
export interface PartRefundEntry {
  key: string;
  amount: number;
  /** When the refund was recorded, in epoch milliseconds. */
  at: number;
}
/** The provider's record for one idempotency key. Without a charge, no money moved. */
export interface BookEntry {
  orderId: string;
  amount: Money;
  /** How often the amount was charged, and refunded. */
  charges: number;
  refunds: number;
  /** When the entry was recorded, in epoch milliseconds. */
  at: number;
}

export interface NotificationsSource {
  rows: (selection?: Selection) => AsyncIterable<NotificationRow>;
}
export interface NotificationRow {
  orderId: string;
  /** `order-confirmed`, `order-cancelled`, or `order-refunded~N` for the refund with that number. */
  kind: string;
  /** When the notification was stored, in epoch milliseconds. */
  at: number;
}
