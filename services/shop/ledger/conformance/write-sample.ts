import type { Outbox } from '@tradewind/event-store/outbox.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import type { NewEvent, Envelope } from '@tradewind/messages/envelope.ts';
import { PARTITIONS, topicOf } from '@tradewind/messages/names.ts';
import type { Log } from '@tradewind/log/port.ts';
import type { ChargeStore } from '@tradewind/payments/simulated-provider/charge-store.ts';
import { SAMPLE_TIME, type SampleRun } from './sample-run.ts';
import { logIn, storeIn, writtenStores, type WrittenStore } from './sample-notifications.ts';

/** Writes a run's events, levels, responses and outbox rows to a store. */
export async function writeStore(run: SampleRun, name: WrittenStore, store: EventStore & Outbox): Promise<void> {
  const { events, acknowledged, unsent, unpublished } = storeIn(run, name);
  for (const event of events) {
    const { subject: stream, streamversion: version = 0, ...draft } = event;
    await store.append([{ stream, expected: version - 1, events: [draft as NewEvent] }]);
  }
  if (name === 'inventory')
    await store.append([], { levels: Object.values(run.levels).map((level) => ({ ...level, expected: 0 })) });
  if (name === 'orders')
    await store.append([], { timers: { set: run.timers.map((id) => ({ id, dueAt: SAMPLE_TIME, data: {} })) } });
  for (const orderId of acknowledged)
    await store.append([], {
      response: {
        scope: 'customer:c-1 placeOrder',
        key: orderId,
        fingerprint: 'f',
        status: 202,
        headers: {},
        body: { orderId },
        at: SAMPLE_TIME,
      },
    });
  if (unsent.length > 0)
    await store.append([], { tasks: unsent.map((envelope) => ({ exchange: 'e', routingKey: 'k', envelope })) });
  const epoch = (await store.acquireLease('log', 'test', 60_000)) ?? 0;
  for (const row of await store.scan('log', 0, 100_000))
    if (!unpublished.has(row.envelope.id)) await store.removePublished('log', epoch, [row.id]);
}

/** Publishes the records of the run's log. */
export async function writeLog(run: SampleRun, log: Log): Promise<void> {
  await log.ensureTopics(writtenStores.map((name) => ({ name: topicOf(name), partitions: PARTITIONS })));
  for (const name of writtenStores)
    await log.publish(
      topicOf(name),
      logIn(run, name).map((envelope: Envelope) => ({ key: envelope.partitionkey, envelope })),
    );
}

export async function writeBook(run: SampleRun, book: ChargeStore): Promise<void> {
  for (const { orderId, amount, refunds, at } of run.book) {
    await book.record({
      key: `payment-${orderId}`,
      orderId,
      amount,
      paymentMethod: 'card',
      status: 'taken',
      reference: 'ref',
      at,
    });
    if (refunds > 0) await book.refund(`payment-${orderId}`, at);
  }
}
