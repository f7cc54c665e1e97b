import type { Outbox } from '@tradewind/event-store/outbox.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { topics } from '@tradewind/contracts/topology.ts';
import type { ParkingLot } from '@tradewind/log/parking/port.ts';
import type {
  BookEntry,
  BookSource,
  NotificationRow,
  NotificationsSource,
  OrderHistoryRow,
  OrderHistorySource,
  ParkedOrder,
  ParkedSource,
  StoreRow,
  StoreSource,
} from '../ledger-sources.ts';

const PAGE = 1_000;

/**
 * Reads a store through its ports, as of the time of its last page.
 * @param acknowledged orders that have a stored 202: no port lists these
 */
export function storeSource(store: EventStore & Outbox, acknowledged: () => Iterable<string> = () => []): StoreSource {
  return {
    async *read(): AsyncIterable<StoreRow> {
      for (const orderId of acknowledged()) yield { type: 'acknowledged', orderId };
      yield* events(store);
      for await (const { envelope } of outbox(store, 'log'))
        yield { type: 'unpublished', stream: envelope.subject, version: envelope.streamversion ?? 0 };
      yield* levels(store);
      for await (const { envelope } of outbox(store, 'tasks')) yield { type: 'unsent', message: envelope };
    },
  };
}

async function* events(store: EventStore): AsyncIterable<StoreRow> {
  let after = 0;
  for (;;) {
    const page = await store.readAll(after, PAGE);
    for (const { event } of page) yield { type: 'event', envelope: event };
    const last = page.at(-1);
    if (!last || page.length < PAGE) return;
    after = last.position;
  }
}

async function* levels(store: EventStore): AsyncIterable<StoreRow> {
  let page = await store.listLevels('', '', PAGE);
  for (let last = page.at(-1); last; last = page.at(-1)) {
    for (const level of page) yield { type: 'level', level };
    page = await store.listLevels('', last.name, PAGE);
  }
}

async function* outbox(store: Outbox, lane: 'log' | 'tasks') {
  let floor = 0;
  for (;;) {
    const page = await store.scan(lane, floor, PAGE);
    yield* page;
    const last = page.at(-1);
    if (!last || page.length < PAGE) return;
    floor = last.id;
  }
}

/** The part of the simulated payment provider that the ledger reads. */
interface PagedBook {
  list(after: string, limit: number): Promise<(BookEntry & { key: string })[]>;
}

export function bookSource(book: PagedBook): BookSource {
  return {
    async *entries(): AsyncIterable<BookEntry> {
      let page = await book.list('', PAGE);
      for (let last = page.at(-1); last; last = page.at(-1)) {
        yield* page;
        page = await book.list(last.key, PAGE);
      }
    },
  };
}

/** The part of order-history's read model that the ledger reads. */
interface PagedOrders<Cursor> {
  positions(): Promise<{ topic: string; partition: number; next: number }[]>;
  list(
    filter: object,
    cursor: Cursor | undefined,
    limit: number,
  ): Promise<{ orders: OrderHistoryRow[]; next?: Cursor }>;
}

export function orderHistorySource<Cursor>(model: PagedOrders<Cursor>): OrderHistorySource {
  return {
    positions: async () => (await model.positions()).filter(({ topic }) => topic === topics.orders),
    rows: () =>
      pages<Cursor, OrderHistoryRow>(async (cursor) => {
        const { orders: rows, next } = await model.list({}, cursor, PAGE);
        return { rows, next };
      }),
  };
}

/** @param lots by consumer group */
export function parkedSource(lots: Record<string, Pick<ParkingLot, 'aside'>>): ParkedSource {
  return {
    async *orders(): AsyncIterable<ParkedOrder> {
      for (const [group, lot] of Object.entries(lots)) {
        const records = new Map<string, number>();
        for (const { key, state } of await lot.aside(group))
          if (state === 'parked') records.set(key, (records.get(key) ?? 0) + 1);
        for (const [orderId, count] of records) yield { group, orderId, records: count };
      }
    },
  };
}

/** The part of the notifications' read model that the ledger reads. */
interface PagedNotifications<Cursor> {
  list(
    filter: object,
    cursor: Cursor | undefined,
    limit: number,
  ): Promise<{ notifications: NotificationRow[]; next?: Cursor }>;
}

export function notificationsSource<Cursor>(model: PagedNotifications<Cursor>): NotificationsSource {
  return {
    rows: () =>
      pages<Cursor, NotificationRow>(async (cursor) => {
        const { notifications: rows, next } = await model.list({}, cursor, PAGE);
        return { rows, next };
      }),
  };
}

async function* pages<Cursor, Row>(
  page: (cursor: Cursor | undefined) => Promise<{ rows: Row[]; next?: Cursor }>,
): AsyncIterable<Row> {
  let cursor: Cursor | undefined;
  do {
    const { rows, next } = await page(cursor);
    yield* rows;
    cursor = next;
  } while (cursor !== undefined);
}
