import type { Notification } from '../domain/notification.ts';
import type { NotificationPage } from './port.ts';

/** Builds a page of notifications. `found` has `limit` + 1 items if there is another page. */
export function toPage(found: Notification[], limit: number): NotificationPage {
  const notifications = found.slice(0, limit);
  const last = notifications.at(-1);
  return {
    notifications,
    ...(last && found.length > limit && { next: { at: last.at, orderId: last.orderId, kind: last.kind } }),
  };
}
