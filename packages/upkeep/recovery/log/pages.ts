import { isFullPage } from '@tradewind/chassis/bytes/page.ts';
import { findLastEvent } from '@tradewind/event-store/last-event.ts';
import type { Outbox, OutboxLane } from '@tradewind/event-store/outbox.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { logErrors, type Log, type LogRecord, type PartitionEnds } from '@tradewind/log/port.ts';

const PAGE_SIZE = 1_000;

export type StoredEvent = Awaited<ReturnType<EventStore['readAll']>>[number];

/** The abort signal and the progress callback of a long read. */
export interface Watch {
  signal?: AbortSignal | undefined;
  /** Called with the size of each page that was read. */
  onPage?: ((size: number) => void) | undefined;
}

/** Reads the events or tasks that wait in an outbox. */
export async function* outboxRows(outbox: Outbox, lane: OutboxLane) {
  for await (const page of outboxPages(outbox, lane)) yield* page;
}

export async function* outboxPages(outbox: Outbox, lane: OutboxLane, floor = 0) {
  for (let after: number | undefined = floor; after !== undefined;) {
    const page = await outbox.scan(lane, after, PAGE_SIZE);
    yield page;
    after = isFullPage(page, PAGE_SIZE) ? page.at(-1)?.id : undefined;
  }
}

/** Reads the events of a store whose positions are above `after` and at most `until`. */
export async function* storePages(
  store: Pick<EventStore, 'readAll'>,
  { after = 0, until = Infinity }: { after?: number; until?: number },
  { signal, onPage }: Watch,
): AsyncGenerator<StoredEvent[]> {
  for (let last: number | undefined = after; last !== undefined && last < until;) {
    signal?.throwIfAborted();
    const read: StoredEvent[] = await store.readAll(last, PAGE_SIZE);
    const page = read.filter(({ position }) => position <= until);
    if (page.length > 0) yield page;
    onPage?.(page.length);
    last = read.at(-1)?.position;
  }
}

/** Reads a partition from its first record up to the end that it had when `ends` was read. */
export async function* partitionPages(
  log: Pick<Log, 'read'>,
  topic: string,
  { partition, first, next }: PartitionEnds,
  { signal, onPage }: Watch,
): AsyncGenerator<LogRecord[]> {
  for (let from = first; from < next;) {
    signal?.throwIfAborted();
    const page = await log.read(topic, partition, from, Math.min(PAGE_SIZE, next - from));
    yield page;
    onPage?.(page.length);
    from = (page.at(-1)?.offset ?? next) + 1;
  }
}

/** Returns the ends of a topic's partitions; none if the topic does not exist. */
export function endsOf(log: Pick<Log, 'ends'>, topic: string): Promise<PartitionEnds[]> {
  return log.ends(topic).catch((error: unknown) => {
    if (logErrors.is(error, 'topic-unknown')) return [];
    throw error;
  });
}

/** Finds the position of a store's last event; 0 if it has none. */
export async function lastPosition(store: Pick<EventStore, 'readAll'>): Promise<number> {
  return (await findLastEvent(store))?.position ?? 0;
}
