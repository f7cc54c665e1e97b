import type { Money } from '@tradewind/messages/money.ts';
import type { NotificationKind } from '@tradewind/notifications/domain/notification.ts';

/** What the shop keeps outside of its event stores. */
export interface ShopReaders {
  provider: BookSource;
  orderHistory: OrderHistorySource;
  notifications: NotificationsSource;
}

/** The payment provider's own records. */
export interface BookSource {
  entries(): AsyncIterable<BookEntry>;
  partRefunds(): AsyncIterable<PartRefundEntry>;
}
/** What went back under the key of a refund, in minor units; 0 if it was refused. */
export interface PartRefundEntry {
  key: string;
  amount: number;
  /** Epoch milliseconds. */
  at: number;
}
/** What happened under one idempotency key. Without a charge, no money moved. */
export interface BookEntry {
  orderId: string;
  amount: Money;
  /** How often the amount was charged, and refunded. */
  charges: number;
  refunds: number;
  /** Epoch milliseconds. */
  at: number;
}

export interface OrderHistorySource {
  /** Next offset the read model will fold, by partition of `tradewind.orders`. */
  positions(): Promise<{ partition: number; next: number }[]>;
  rows(): AsyncIterable<OrderHistoryRow>;
}
export interface OrderHistoryRow {
  orderId: string;
  status: 'placed' | 'confirmed' | 'cancelled';
  version: number;
  total: Money;
  /** Epoch milliseconds. */
  placedAt: number;
}

export interface NotificationsSource {
  rows(): AsyncIterable<NotificationRow>;
}
export interface NotificationRow {
  orderId: string;
  kind: NotificationKind;
  /** Epoch milliseconds. */
  at: number;
}
