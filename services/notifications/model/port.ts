import type { Notification, NotificationKind } from '../domain/notification.ts';

/** The port to the stored notifications of customers. */
export interface NotificationModel {
  /**
   * Stores a notification unless the order has one of the same kind.
   * @returns whether it was stored.
   * @throws CodedError `store-unavailable` (canRetry; outcome unknown, store it again)
   */
  keep(notification: Notification): Promise<boolean>;

  /** Lists the notifications of one customer or of all, after `cursor`, newest first by (at, orderId, kind). */
  list(
    filter: { customerId?: string },
    cursor: NotificationCursor | undefined,
    limit: number,
  ): Promise<NotificationPage>;

  /** Rejects with `store-unavailable` when the database does not answer. */
  ping(): Promise<void>;
  close(): Promise<void>;
}

/** A pagination cursor, which identifies the last notification of a page. */
export interface NotificationCursor {
  at: number;
  orderId: string;
  kind: NotificationKind;
}

/** One page of notifications. `next` is missing on the last page. */
export interface NotificationPage {
  notifications: Notification[];
  next?: NotificationCursor;
}
