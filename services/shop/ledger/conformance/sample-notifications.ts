import { notifications } from '@tradewind/contracts/notifications.ts';
import { encode } from '@tradewind/messages/codec.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { streamOf, type Notification } from '@tradewind/notifications/domain/notification.ts';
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
