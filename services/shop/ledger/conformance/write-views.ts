import type { SystemMemory } from '@tradewind/core/services/runtime/memory-ports.ts';
import { toEntryChanges } from '@tradewind/core/views/appending/terms.ts';
import { foldIntents, intentOf } from '@tradewind/core/views/fold/changes.ts';
import { viewStore } from '@tradewind/core/views/store/declared-port.ts';
import { DurableViews, memoryViewStore } from '@tradewind/core/views/store/memory/store.ts';
import type { ViewStore } from '@tradewind/core/views/store/port.ts';
import { PARTITIONS, topicOf } from '@tradewind/messages/names.ts';
import { inbox } from '@tradewind/notifications/inbox.ts';
import { auditTrail } from '@tradewind/order-history/views/audit-trail.ts';
import { orderView } from '@tradewind/order-history/views/orders.ts';
import { logIn, writtenStores } from './sample-notifications.ts';
import type { SampleRun } from './sample-run.ts';

const VIEWS = { 'order-history': [orderView, auditTrail], notifications: [inbox] };

/** Writes the views of a service as the fold of a run's log, with positions past the end of that log. */
export async function writeViews(run: SampleRun, service: keyof typeof VIEWS, store: ViewStore): Promise<void> {
  const records = writtenStores.flatMap((name) =>
    logIn(run, name).map((envelope) => ({ topic: topicOf(name), envelope })),
  );
  for (const { storedAs: view, version, fold } of VIEWS[service]) {
    const intents = records.filter(({ topic }) => fold.topics.includes(topic)).map((each) => intentOf(fold, each));
    const { rows, entries } = foldIntents(intents, { rows: new Map(), streams: new Map() });
    const positions = fold.topics.flatMap((topic) =>
      Array.from({ length: PARTITIONS }, (_, partition) => ({ topic, partition, from: 0, next: 1_000 })),
    );
    await store.saveCatalogue({ view, version }, { live: view, writable: [view], notes: {} }, 0);
    await store.commit(
      { view, version, generation: view, isLive: true },
      {
        positions,
        streams: [],
        rows: rows.map((row) => ({ ...row, terms: [] })),
        entries: entries && toEntryChanges(fold.appendsTo ?? '', entries),
      },
    );
  }
}

/** Works like `writeViews` for both services, on the shop's memory ports. */
export async function writeViewsInMemory(run: SampleRun, memory: SystemMemory): Promise<SystemMemory> {
  for (const service of ['order-history', 'notifications'] as const)
    await writeViews(run, service, memoryViewStore(memory.keptBy(service, viewStore, () => new DurableViews())));
  return memory;
}
