import { BloomFilter } from '@tradewind/chassis/bloom-filter.ts';
import { decodeEvent, decodeEventName } from '@tradewind/contracts/codec.ts';
import type { Review } from '@tradewind/declaration/recovery.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { Notification } from './domain/notification.ts';
import { renderNotification, renderRefund } from './domain/templates.ts';
import type { NotificationCursor, NotificationModel } from './model/port.ts';

const PAGE = 1_000;

/**
 * Stores the notifications that the events of orders call for, and the model lacks since its database went back. They
 * are not sent again. One whose message still waits in a queue is sent when that is handled.
 */
export async function rebuildLost(model: NotificationModel, review: Review): Promise<void> {
  const stored = await readStored(model);
  let count = 0;
  for await (const page of review.events('orders')) {
    const lost = page
      .flatMap((event) => notificationOf(event) ?? [])
      .filter((each) => each.at < review.settledBefore && !stored.has(keyOf(each)));
    if (!review.dryRun) for (const each of lost) await model.keep(each);
    count += lost.length;
  }
  review.rebuilt('notifications', count);
}

async function readStored(model: NotificationModel): Promise<BloomFilter> {
  const stored = new BloomFilter();
  let cursor: NotificationCursor | undefined;
  do {
    const { notifications, next } = await model.list({}, cursor, PAGE);
    for (const each of notifications) stored.add(keyOf(each));
    cursor = next;
  } while (cursor);
  return stored;
}

function keyOf({ orderId, kind }: Notification): string {
  return `${orderId} ${kind}`;
}

function notificationOf(envelope: Envelope): Notification | undefined {
  const name = decodeEventName(envelope);
  if (name !== 'OrderConfirmed' && name !== 'OrderCancelled' && name !== 'OrderRefunded') return undefined;
  const { type, data } = decodeEvent<typeof name>(envelope);
  const common = { orderId: data.orderId, customerId: data.customerId, at: Date.parse(envelope.time) };
  if (type === 'OrderRefunded') return { ...common, ...renderRefund(data) };
  const kind = type === 'OrderConfirmed' ? 'order-confirmed' : 'order-cancelled';
  return { ...common, kind, ...renderNotification({ ...data, kind }) };
}
