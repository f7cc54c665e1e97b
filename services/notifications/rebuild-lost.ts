import { BloomFilter } from '@tradewind/chassis/bloom-filter.ts';
import { decodeEvent, decodeEventName } from '@tradewind/contracts/codec.ts';
import { streamName } from '@tradewind/contracts/ids.ts';
import type { Review } from '@tradewind/declaration/recovery.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { Notification } from './domain/notification.ts';
import { renderNotification, renderRefund } from './domain/templates.ts';
import type { NotificationCursor, NotificationModel } from './model/port.ts';

const PAGE = 1_000;
/** A notification may be stored this long after its event. */
const MARGIN_MS = 3_600_000;

/**
 * Compares the stored notifications with the events of orders, in a recovery. A notification that is missing, because
 * its database was restored from a backup, is stored but not sent again, unless its message still waits in a queue. A
 * notification whose event is lost is reported: it may be the only trace of its order.
 */
export async function rebuildLost(model: NotificationModel, review: Review): Promise<void> {
  const [stored, due] = [new BloomFilter(), new BloomFilter()];
  const since = await findSince(model, review);
  for await (const each of listSince(model, since)) stored.add(keyOf(each));
  let count = 0;
  for await (const page of review.events('orders', since))
    for (const each of page.flatMap((event) => notificationOf(event) ?? [])) {
      due.add(keyOf(each));
      if (each.at < since + MARGIN_MS || each.at >= review.settledBefore || stored.has(keyOf(each))) continue;
      if (!review.dryRun) await model.keep(each);
      count += 1;
    }
  review.rebuilt('notifications', count);
  await reportUntrue(listSince(model, since + MARGIN_MS), due, review);
}

/** A gap that a recent restore has left begins after the last notification that is older than `review.since`. */
async function findSince(model: NotificationModel, { since }: Review): Promise<number> {
  if (since !== undefined)
    for await (const { at } of listSince(model, -Infinity)) if (at < since) return at - 2 * MARGIN_MS;
  return -Infinity;
}

async function reportUntrue(stored: AsyncIterable<Notification>, due: BloomFilter, review: Review): Promise<void> {
  for await (const each of stored)
    if (each.at <= review.settledBefore && !due.has(keyOf(each)))
      review.disagrees(streamName.order(each.orderId), `The customer was told ${each.kind}, but that event is lost.`);
}

async function* listSince(model: NotificationModel, since: number): AsyncIterable<Notification> {
  let cursor: NotificationCursor | undefined;
  do {
    const { notifications, next } = await model.list({}, cursor, PAGE);
    const recent = notifications.filter(({ at }) => at >= since);
    yield* recent;
    cursor = recent.length === notifications.length ? next : undefined;
  } while (cursor);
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
