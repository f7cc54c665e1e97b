import type { NewEvent, Envelope } from '@tradewind/messages/envelope.ts';
import { errorCatalogue } from '@tradewind/messages/errors.ts';

/** Number of events in a stream, and so the position of its last event; 0 if it has none. */
export type Version = number;

/** The database of one service: its streams, and what commits together with them. */
export interface EventStore {
  /**
   * Appends events to streams, with effects that commit with them: all or none, in one round trip.
   * Each event then waits in the outbox for the topic of this store.
   * Appends that one process makes at the same time share a statement and a commit; one that
   * conflicts fails alone. `writes` may be empty if only the effects matter.
   * @returns version of each stream after the append, in the order of `writes`.
   * @throws CodedError `stream-conflict` (canRetry: load again) · `level-short` · `already-handled` (the inbox row
   *   exists) · `key-used` (the idempotency key exists) · `event-invalid` (it cannot be stored: NUL or
   *   half a surrogate pair in a string, an event or task over the log's size limit, a name over 256 characters) ·
   *   `store-unavailable` (canRetry; outcome unknown). `key-used` takes precedence over `stream-conflict`.
   */
  append(writes: StreamWrite[], effects?: AppendEffects): Promise<Version[]>;

  /** Streams with their events after `after`, or since the newest snapshot of `snapshotSchema`. One round trip. */
  load(wanted: StreamRead[]): Promise<LoadedStream[]>;

  /** Saves a state, so that a load need not read all events. Safe to lose, safe to repeat. */
  saveSnapshot(stream: string, snapshot: Snapshot): Promise<void>;

  /** Levels by name, as they are now. Those that there are not are left out. */
  findLevels(names: string[]): Promise<Level[]>;

  /** Levels whose names start with `prefix` and follow `after`, in the order of names. */
  listLevels(prefix: string, after: string, limit: number): Promise<Level[]>;

  /** The first response under an idempotency key, while it is kept. */
  findResponse(scope: string, key: string): Promise<StoredResponse | undefined>;

  /** Timers that are due at `now` (epoch ms), earliest first. They stay until an append clears them. */
  dueTimers(now: number, limit: number): Promise<Timer[]>;

  /** Counts all timers by the text that each has at a place of its data. Those without one are left out. */
  countTimers(places: TimerPlaces): Promise<TimerCount[]>;

  /** Moves timers that are due after `latest` to `dueAt`: a clock that was ahead set them too late. */
  rescheduleTimersAfter(latest: number, dueAt: number): Promise<void>;

  /** All events after `after`, in pages, in an order that keeps the order of each stream: for audits and rebuilds. */
  readAll(after: number, limit: number): Promise<{ position: number; event: Envelope }[]>;

  /** Streams whose names start with `prefix` and follow `after`, in the order of names. */
  listStreams(prefix: string, after: string, limit: number): Promise<{ stream: string; version: Version }[]>;

  /** Deletes inbox rows and responses that are older than these instants (epoch ms). */
  prune(before: { inbox: number; answers: number }): Promise<void>;

  /** Rejects with `store-unavailable` when the database does not answer. */
  ping(): Promise<void>;

  close(): Promise<void>;
}

export interface StreamWrite {
  stream: string;
  /** Version that the stream must have, or `'any'`. A version ahead of the stream is a conflict too. */
  expected: Version | 'any';
  /** Empty if the write only checks the version. */
  events: NewEvent[];
}

/** What commits with the events, or not at all. */
export interface AppendEffects {
  /** The message being handled: a second append with the same pair fails with `already-handled`. */
  inbox?: { consumer: string; messageId: string };
  /** Commands and notifications to send after the commit, in this order. */
  tasks?: OutgoingTask[];
  /** Response to keep under the request's idempotency key until it is pruned: a second one fails with `key-used`. */
  response?: StoredResponse;
  /** Timers to set (a timer replaces one of the same id) and to clear. */
  timers?: { set?: Timer[]; clear?: string[] };
  /** What the events change in levels, at most once each. An append that would take more than there is fails with `level-short`. */
  levels?: LevelChange[];
}

/**
 * How much there is of something: a projection that is committed with the events that change it. Many may change a level at
 * the same time without a conflict, as long as there is enough.
 */
export interface Level extends LevelAmounts {
  name: string;
  /** Number of changes so far. */
  revision: Version;
  /** JSON. */
  data: unknown;
}

/** None is ever negative. */
export interface LevelAmounts {
  /** What may be taken. */
  free: number;
  /** What is set aside. */
  held: number;
  /** What is gone. */
  spent: number;
}

/** What is added to a level, or taken from it. One without amounts and data only checks the level. */
export interface LevelChange extends Partial<LevelAmounts> {
  name: string;
  /** Revision that the level must have, or `'any'`. With 0 and `data`, the change makes it. */
  expected: Version | 'any';
  /** The append conflicts unless less than this is free, whatever else has changed. */
  below?: number;
  /** JSON that replaces what it had. */
  data?: unknown;
}

export interface OutgoingTask {
  exchange: string;
  routingKey: string;
  envelope: Envelope;
}

export interface StoredResponse {
  scope: string;
  key: string;
  /** A second key to keep it under. Both must be free. What `findResponse` gives has none. */
  alias?: string;
  /** Hash of the request. */
  fingerprint: string;
  status: number;
  headers: Record<string, string>;
  /** JSON. */
  body: unknown;
  /** Epoch milliseconds. */
  at: number;
}

export interface Timer {
  id: string;
  /** Epoch milliseconds. */ dueAt: number;
  data: unknown;
}

/** Places in the data of timers, as the keys and indexes that lead there. */
export interface TimerPlaces {
  text: string[];
  /** An instant in epoch milliseconds. Where there is none, the one at which the timer is due counts. */
  since: string[];
}

export interface TimerCount {
  text: string;
  timers: number;
  /** The earliest of them, in epoch milliseconds. */
  since: number;
}

export interface StreamRead {
  stream: string;
  /** Only events after this version, without a snapshot: the caller has the state up to it. */
  after?: Version;
  /** Accept a snapshot of this schema. */
  snapshotSchema?: string;
}

export interface LoadedStream {
  stream: string;
  version: Version;
  snapshot?: Snapshot;
  events: Envelope[];
}

export interface Snapshot {
  version: Version;
  /** Names the shape of `state`; a snapshot of another shape is ignored. */
  schema: string;
  /** JSON. */
  state: unknown;
}

export const storeErrors = errorCatalogue('event-store', {
  'stream-conflict': { title: 'The stream moved on since it was loaded', canRetry: true },
  'level-short': { title: 'Less is there than was to be taken', canRetry: false },
  'already-handled': { title: 'This message has been handled before', canRetry: false },
  'key-used': { title: 'The idempotency key has an answer already', canRetry: false },
  'event-invalid': { title: 'What was to be stored cannot be', canRetry: false },
  'store-unavailable': { title: 'The event store does not answer', canRetry: true },
});
