import { notifications } from '@tradewind/contracts/notifications.ts';
import { encode } from '@tradewind/messages/codec.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { PARTITIONS, topicOf } from '@tradewind/messages/names.ts';
import { streamOf, type Notification } from '@tradewind/notifications/domain/notification.ts';
import { inbox } from '@tradewind/notifications/inbox.ts';
import { foldIntents, intentOf } from '@tradewind/views/fold/changes.ts';
import type { ViewStore } from '@tradewind/views/store/port.ts';
import { storeNames, type SampleRun } from './sample-run.ts';

/** The stores of a run, and that of notifications, which follows from the run's list of them. */
export const writtenStores = [...storeNames, 'notifications'] as const;
export type WrittenStore = (typeof writtenStores)[number];

export function storeIn(run: SampleRun, name: WrittenStore): SampleRun['stores']['orders'] {
  return name === 'notifications' ? notificationsStore(run) : run.stores[name];
}

export function logIn(run: SampleRun, name: WrittenStore): Envelope[] {
  return name === 'notifications' ? notificationsStore(run).events : run.log[name];
}

/** Returns the store of notifications that fits a run's list of them. All its events are published. */
function notificationsStore(run: SampleRun): SampleRun['stores']['orders'] {
  const events: Envelope[] = [];
  for (const { orderId, kind, at } of run.notifications) {
    const told = { orderId, customerId: 'c-1', kind: kind as Notification['kind'], subject: 's', text: 't' };
    const subject = streamOf(told);
    const streamversion = events.filter((each) => each.subject === subject).length + 1;
    const lineage = { partitionkey: orderId, correlationid: orderId, causationid: 'cause' };
    const attributes = { ...lineage, id: `${subject}:${streamversion}`, source: '/tradewind/notifications', now: at };
    const data = { ...told, at: new Date(at).toISOString() };
    events.push({ ...encode(notifications.CustomerNotified.definition, data, attributes), subject, streamversion });
  }
  return { events, unpublished: new Set(), unsent: [], acknowledged: [] };
}

/** Writes the view of notifications as the fold of their events, with positions past the end of the log. */
export async function writeInbox(run: SampleRun, store: ViewStore): Promise<void> {
  const [{ storedAs: view, version, fold }, topic] = [inbox, topicOf('notifications')];
  const intents = notificationsStore(run).events.map((envelope) => intentOf(fold, { topic, envelope }));
  const rows = foldIntents(intents, { rows: new Map(), streams: new Map() }).rows.map((row) => ({ ...row, terms: [] }));
  const positions = Array.from({ length: PARTITIONS }, (_, partition) => ({ topic, partition, from: 0, next: 1_000 }));
  await store.saveCatalogue({ view, version }, { live: view, writable: [view], notes: {} }, 0);
  await store.commit({ view, version, generation: view, isLive: true }, { positions, streams: [], rows });
}
