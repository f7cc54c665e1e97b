import { decodeEvent, decodeEventName } from '@tradewind/contracts/codec.ts';
import { streamName } from '@tradewind/contracts/ids.ts';
import { notifications } from '@tradewind/contracts/notifications.ts';
import { part, type Envelope, type PartContext, type Review } from 'tradewind';
import { Decoder } from 'tradewind/messages/codec.ts';
import { keyOf, streamOf, type Notification } from './domain/notification.ts';
import { renderOutcome, renderRefund } from './domain/templates.ts';
import { toUnsentWrites } from './unsent-writes.ts';

/** Most notifications are stored within this time after their event. */
const MARGIN_MS = 3_600_000;
/** A recovery that compares everything looks this far back for notifications whose events are lost. */
const RECENT_MS = 30 * 24 * MARGIN_MS;

const decoder = new Decoder([notifications.CustomerNotified]);

/**
 * Compares the notifications with the events of orders, in a recovery. No saga sends a notification again, so one that a restore
 * has lost is stored here, unsent. One whose event is lost is reported: it may be the only trace of its order.
 */
export const lostNotifications = part({
  create: (context) => ({ recovery: { review: (review) => compare(context, review) } }),
});

async function compare(context: PartContext, review: Review): Promise<void> {
  const { since, settledBefore } = review;
  const recentSince = since ?? settledBefore - RECENT_MS;
  const recent = new Set<string>();
  let count = 0;
  for await (const page of review.events('orders', since && since - MARGIN_MS)) {
    const due = page.flatMap((event) => dueAfter(event) ?? []);
    for (const each of due) if (Date.parse(each.at) >= recentSince - MARGIN_MS) recent.add(keyOf(each));
    const settled = due.filter(({ at }) => Date.parse(at) < settledBefore);
    const missing = await findMissing(context, settled);
    if (missing.length > 0 && !review.dryRun) await context.store.append(toUnsentWrites(context, missing));
    count += missing.length;
  }
  review.rebuilt('notifications', count);
  await reportUntrue(review, recentSince, recent);
}

async function findMissing({ store }: PartContext, due: Notification[]): Promise<Notification[]> {
  if (due.length === 0) return [];
  const streams = await store.load([...new Set(due.map(streamOf))].map((stream) => ({ stream })));
  const stored = new Set(streams.flatMap(({ events }) => readNotifications(events)).map(keyOf));
  return due.filter((each) => !stored.has(keyOf(each)));
}

async function reportUntrue(review: Review, since: number, due: Set<string>): Promise<void> {
  const isJudged = ({ at }: Notification) => Date.parse(at) >= since && Date.parse(at) <= review.settledBefore;
  const doubted = new Map<string, Notification>();
  for await (const page of review.events('notifications', since))
    for (const each of readNotifications(page).filter(isJudged))
      if (!due.has(keyOf(each))) doubted.set(keyOf(each), each);
  // A notification that has waited, as behind a pause, may be of an event of any age.
  for await (const page of doubted.size > 0 ? review.events('orders') : [])
    for (const each of page.flatMap((event) => dueAfter(event) ?? [])) doubted.delete(keyOf(each));
  for (const { orderId, kind } of doubted.values())
    review.disagrees(streamName.order(orderId), `The customer was told ${kind}, but that event is lost.`);
}

function readNotifications(events: Envelope[]): Notification[] {
  return events.flatMap((each) => (decoder.find(each) ? (decoder.decode(each).data as Notification) : []));
}

/** Returns the notification that follows an event of orders, if one does. */
function dueAfter(envelope: Envelope): Notification | undefined {
  const name = decodeEventName(envelope);
  if (name !== 'OrderConfirmed' && name !== 'OrderCancelled' && name !== 'OrderRefunded') return undefined;
  const { type, data } = decodeEvent<typeof name>(envelope);
  const at = new Date(envelope.time).toISOString();
  if (type === 'OrderRefunded') return { ...renderRefund(data), at };
  if (type === 'OrderConfirmed') return { ...renderOutcome({ ...data, kind: 'order-confirmed' }), at };
  // The event has this reason also if the shop has cancelled the order.
  const reason = data.reason === 'requested-by-customer' ? undefined : data.reason;
  return { ...renderOutcome({ ...data, kind: 'order-cancelled', reason }), at };
}
