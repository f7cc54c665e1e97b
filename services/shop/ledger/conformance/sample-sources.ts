import { notificationsQueue } from '@tradewind/contracts/topology.ts';
import { SystemMemory } from '@tradewind/core/services/runtime/memory-ports.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import type { LedgerSources, OwnSource, StoreRow, StoreSource } from '@tradewind/upkeep/ledger/sources.ts';
import type { ShopReaders } from '../sources/readers.ts';
import { shopSources } from '../sources/shop-sources.ts';
import { logIn, storeIn, writtenStores, type WrittenStore } from './sample-notifications.ts';
import { SAMPLE_TIME, type SampleRun } from './sample-run.ts';
import { writeViewsInMemory } from './write-views.ts';

/** Presents a sample run as the ledger's sources, without any adapter. */
export function sampleSources(run: SampleRun): LedgerSources {
  const readers: ShopReaders = {
    provider: { entries: () => list(run.book), partRefunds: () => list([]) },
    notifications: { rows: () => list(run.notifications) },
  };
  return {
    store: (name) => storeOf(run, name as WrittenStore),
    log: {
      lag: () => Promise.resolve([]),
      ends: (topic) => Promise.resolve([{ partition: 0, first: 0, next: recordsOf(run, topic).length }]),
      read: (topic, _, from, limit) => Promise.resolve(recordsOf(run, topic).slice(from, from + limit)),
    },
    tasks: {
      depths: () =>
        Promise.resolve([
          { queue: notificationsQueue, ready: run.waiting, unsettled: 0, retrying: 0, dead: run.dead.length },
        ]),
      deadLetters: () =>
        Promise.resolve(
          run.dead.map((envelope) => ({
            id: envelope.id,
            reason: '',
            attempts: 8,
            at: SAMPLE_TIME,
            exchange: '',
            routingKey: '',
            envelope,
          })),
        ),
    },
    setAside: () => list([]),
    open: <Reader>(source: OwnSource<Reader>) =>
      (source === shopSources
        ? readers
        : writeViewsInMemory(run, new SystemMemory()).then((memory) => source.memory(memory))) as Reader,
  };
}

function storeOf(run: SampleRun, name: WrittenStore): StoreSource {
  const heads = new Map(storeIn(run, name).events.map(({ subject, streamversion = 0 }) => [subject, streamversion]));
  const streams = [...heads].map(([stream, version]) => ({ stream, version }));
  return {
    read(_, progress) {
      const { events } = storeIn(run, name);
      progress?.reached({ mark: events.length, ahead: [] });
      return list(rowsOf(run, name).slice(progress?.from?.mark));
    },
    streams: (prefix) => list(streams.filter(({ stream }) => stream.startsWith(prefix))),
  };
}

/** Lists a store's rows, the events first. */
function rowsOf(run: SampleRun, name: WrittenStore): StoreRow[] {
  const { events, unpublished, unsent, acknowledged } = storeIn(run, name);
  return [
    ...events.map((event) => ({ type: 'event' as const, envelope: event })),
    ...events
      .filter(({ id }) => unpublished.has(id))
      .map((event) => ({ type: 'unpublished' as const, stream: event.subject, version: event.streamversion ?? 0 })),
    ...Object.values(name === 'inventory' ? run.levels : {}).map((level) => ({ type: 'level' as const, level })),
    ...(name === 'orders' ? run.timers : []).map((id) => ({ type: 'timer' as const, id })),
    ...unsent.map((message) => ({ type: 'unsent' as const, message })),
    ...acknowledged.map((orderId) => ({ type: 'response' as const, status: 202, body: { orderId }, at: SAMPLE_TIME })),
  ];
}

function recordsOf(run: SampleRun, topic: string): LogRecord[] {
  const name = writtenStores.find((each) => topicOf(each) === topic) ?? 'orders';
  return logIn(run, name).map((envelope, offset) => ({
    topic,
    partition: 0,
    offset,
    key: envelope.partitionkey,
    envelope,
    at: SAMPLE_TIME,
  }));
}

async function* list<T>(items: T[]): AsyncIterable<T> {
  yield* items;
}
