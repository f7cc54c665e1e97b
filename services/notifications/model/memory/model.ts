import type { Notification } from '../../domain/notification.ts';
import { toPage } from '../page.ts';
import type { NotificationCursor, NotificationModel } from '../port.ts';

/** The in-memory notifications by order and kind, which survive a simulated crash. */
export class DurableNotifications {
  readonly kept = new Map<string, Notification>();
}

/**
 * Creates an in-memory store of notifications.
 * @param durable shared by all replicas and restarts of one service.
 */
export function memoryNotifications({ kept } = new DurableNotifications()): NotificationModel {
  return {
    async keep(notification) {
      const key = `${notification.orderId} ${notification.kind}`;
      if (kept.has(key)) return false;
      kept.set(key, notification);
      return true;
    },
    async list({ customerId }, cursor, limit) {
      const found = [...kept.values()]
        .filter(
          (each) =>
            (customerId === undefined || each.customerId === customerId) && (!cursor || newestFirst(cursor, each) < 0),
        )
        .sort(newestFirst);
      return toPage(found.slice(0, limit + 1), limit);
    },
    ping: () => Promise.resolve(),
    close: () => Promise.resolve(),
  };
}

function newestFirst(a: NotificationCursor, b: NotificationCursor): number {
  return b.at - a.at || compare(b.orderId, a.orderId) || compare(b.kind, a.kind);
}

function compare(a: string, b: string): number {
  return a < b ? -1 : Number(a > b);
}
