import { notificationsQueue, topics } from '@tradewind/contracts/topology.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import type { LedgerSources, StoreRow, StoreSource } from '@tradewind/ledger/sources.ts';
import type { ShopReaders } from '../sources/readers.ts';
import { SAMPLE_TIME, storeNames, type SampleRun, type StoreName } from './sample-run.ts';

/** Presents a sample run as the ledger's sources, without any adapter. */
export function sampleSources(run: SampleRun): LedgerSources {
  const readers: ShopReaders = {
    provider: { entries: () => list(run.book), partRefunds: () => list([]) },
    orderHistory: {
      positions: () => Promise.resolve([{ partition: 0, next: run.folded }]),
      rows: () => list(run.history),
    },
    notifications: { rows: () => list(run.notifications) },
  };
  return {
    store: (name) => storeOf(run, name as StoreName),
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
    open: <Reader>() => readers as Reader,
  };
}

function storeOf(run: SampleRun, name: StoreName): StoreSource {
  const heads = new Map(run.stores[name].events.map(({ subject, streamversion = 0 }) => [subject, streamversion]));
  const streams = [...heads].map(([stream, version]) => ({ stream, version }));
  return {
    read(_, progress) {
      const { events } = run.stores[name];
      progress?.reached({ mark: events.length, ahead: [] });
      return list(rowsOf(run, name).slice(progress?.from?.mark));
    },
    streams: (prefix) => list(streams.filter(({ stream }) => stream.startsWith(prefix))),
  };
}

/** Lists a store's rows, the events first. */
function rowsOf(run: SampleRun, name: StoreName): StoreRow[] {
  const { events, unpublished, unsent, acknowledged } = run.stores[name];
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
  const name = storeNames.find((each) => topics[each] === topic) ?? 'orders';
  return run.log[name].map((envelope, offset) => ({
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
