import { afterEach, beforeEach, expect } from '@jest/globals';
import type { NewEvent, Envelope } from '@tradewind/messages/envelope.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import type { OutboxLane, Outbox, OutboxRow } from '../outbox.ts';
import type { StoredResponse, EventStore, OutgoingTask, Version } from '../port.ts';

export const TOPIC = 'test.events';

/** A test fixture with an empty store, which further simulated processes can open too. */
export interface StoreFixture {
  store: EventStore & Outbox;
  /** Opens the same store as another process does. */
  openAnother(): Promise<EventStore & Outbox>;
  /** Advances the clock by which leases expire. */
  elapse(ms: number): Promise<void>;
  /** Closes all stores. */
  close(): Promise<void>;
}

export type OpenStore = () => Promise<StoreFixture>;

/** Gives each test of the current `describe` a new store. */
export function useStore(open: OpenStore): {
  readonly store: EventStore & Outbox;
  another(): Promise<EventStore & Outbox>;
  pass(ms: number): Promise<void>;
} {
  let opened: StoreFixture;
  beforeEach(async () => {
    opened = await open();
  });
  afterEach(() => opened.close());
  return {
    get store() {
      return opened.store;
    },
    another: () => opened.openAnother(),
    pass: (ms) => opened.elapse(ms),
  };
}

let made = 0;

/** Builds a test event that carries the number `data.n`. */
export function newEvent(n = 0, more: Partial<NewEvent> = {}): NewEvent {
  made += 1;
  return {
    specversion: '1.0',
    id: `event-${made}`,
    source: '/test',
    type: 'test.happened.v1',
    time: '2026-01-01T00:00:00.000Z',
    datacontenttype: 'application/json',
    partitionkey: 'key',
    correlationid: 'order',
    causationid: 'cause',
    data: { n },
    ...more,
  };
}

export function newEvents(count: number): NewEvent[] {
  return Array.from({ length: count }, (_, n) => newEvent(n + 1));
}

export function task(n: number): OutgoingTask {
  const envelope: Envelope = { ...newEvent(n), subject: 'target', type: 'test.do.v1' };
  return { exchange: 'commands', routingKey: `route-${n}`, envelope };
}

export function storedResponse(key: string, more: Partial<StoredResponse> = {}): StoredResponse {
  return {
    scope: 'POST /things',
    key,
    fingerprint: 'f',
    status: 202,
    headers: { location: '/things/1' },
    body: { id: 1 },
    at: 1_000,
    ...more,
  };
}

/** Reads all rows that wait in an outbox lane. */
export async function waiting(store: Outbox, lane: OutboxLane): Promise<OutboxRow[]> {
  return store.scan(lane, 0, 100_000);
}

/** Returns the versions of one stream's events, in their order in the outbox. */
export function order(rows: OutboxRow[], stream: string): (Version | undefined)[] {
  return rows.filter((row) => row.envelope.subject === stream).map((row) => row.envelope.streamversion);
}

/** Awaits an operation, and returns `ok` or the code of its error. */
export async function outcome(work: Promise<unknown>): Promise<string> {
  try {
    await work;
    return 'ok';
  } catch (error) {
    if (error instanceof CodedError) return error.code;
    throw error;
  }
}

/** Asserts on the events of one stream. */
export async function expectStream(store: EventStore, stream: string, numbers: number[]): Promise<void> {
  const [loaded] = await store.load([{ stream }]);
  expect(loaded?.events.map((event) => (event.data as { n: number }).n)).toEqual(numbers);
  expect(loaded?.events.map((event) => event.streamversion)).toEqual(numbers.map((_, at) => at + 1));
  expect(loaded?.version).toBe(numbers.length);
}
