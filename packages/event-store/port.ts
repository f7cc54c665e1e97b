import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import type { NewEvent, Envelope } from '@tradewind/messages/envelope.ts';
import { errorCatalogue } from '@tradewind/messages/errors.ts';
import type { Backlogs } from './backlog.ts';

/** Number of events in a stream, and so the position of its last event; 0 if it has none. */
export type Version = number;

/** The port to one service's event store: its streams, and the effects that commit together with them. */
export interface EventStore extends Backlogs, Partial<Removing>, Partial<StoreClock> {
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

  /**
   * Loads streams in one round trip, each with its events after `after`, or since its newest snapshot of
   * `snapshotSchema`.
   */
  load(wanted: StreamRead[]): Promise<LoadedStream[]>;

  /** Returns the id of the event at each stream and version, or undefined where there is none. */
  findEventIds(places: { stream: string; version: Version }[]): Promise<(string | undefined)[]>;

  /** Returns those of these messages for which a consumer has an inbox row. */
  findHandled?(consumer: string, messageIds: string[]): Promise<string[]>;

  /**
   * Returns a number that changes when the database is restarted or restored. Caches of the store must then be dropped.
   */
  epoch?(): number;

  /**
   * Recovers events that the log has and this store has lost, exactly as they were, together with the effects of their
   * original commits: all or none. The events are not published again.
   * @throws CodedError `stream-conflict` (an event does not follow its stream's last, or a level has another revision)
   *   · `event-invalid` · `store-unavailable`
   */
  takeBack(batch: Partial<RecoveredBatch>): Promise<void>;

  /** Saves a snapshot, so that a load need not read all events. Losing or repeating this write does no harm. */
  saveSnapshot(stream: string, snapshot: Snapshot): Promise<void>;

  /** Reads the current levels with these names. Levels that do not exist are left out. */
  findLevels(names: string[]): Promise<Level[]>;

  /**
   * Levels whose names start with `prefix` and follow `after`, in the order of names.
   * @param options with `isPaged`, large levels may end before `limit`: see `isFullPage`.
   */
  listLevels(prefix: string, after: string, limit: number, options?: { isPaged?: boolean }): Promise<Level[]>;

  /** Returns the response stored under an idempotency key, or else the recovered one, unless it has been pruned. */
  findResponse(scope: string, key: string): Promise<StoredResponse | undefined>;

  /**
   * Timers that are due at `now` (epoch ms), earliest first. They stay until an append clears them.
   * @param after leaves out the timers that were due at this time already
   * @param maxLength lets the list end with the timer that brings the JSON of their data to this many characters
   */
  dueTimers(now: number, limit: number, after?: number, maxLength?: number): Promise<Timer[]>;

  /** Timers whose ids follow `after`, in the order of ids. */
  listTimers(after: string, limit: number): Promise<Timer[]>;

  /** Groups all timers by the value at a path in their data, and counts each group. Timers without one are left out. */
  countTimers(places: TimerPaths): Promise<TimerCount[]>;

  /** Moves timers that are due after `latest` to `dueAt`: a clock that was ahead set them too late. */
  rescheduleTimersAfter(latest: number, dueAt: number): Promise<void>;

  /**
   * Reads a page of all events after a position, keeping each stream's order. It waits for open appends, and holds up none.
   * A page of large events may end before `limit`: see `isFullPage`.
   * @param options with `inBackground`, the read gives up sooner if an append stays open.
   */
  readAll(
    after: number,
    limit: number,
    options?: { inBackground?: boolean },
  ): Promise<{ position: number; event: Envelope }[]>;

  /**
   * Reads a page of the events that have one of these values anywhere in their stored data. Sealed values stay sealed.
   * @returns undefined if the store has no index that makes this cheaper than `readAll`.
   */
  findMentions?(
    values: (string | number)[],
    after: number,
    limit: number,
  ): Promise<{ position: number; event: Envelope }[] | undefined>;

  /** Streams whose names start with `prefix` and follow `after`, in the order of names. */
  listStreams(prefix: string, after: string, limit: number): Promise<{ stream: string; version: Version }[]>;

  /**
   * Streams whose names start with `prefix` and that began before a position of `readAll`, the newest first. The work is bounded,
   * so a page may be short or empty although `next` is set.
   */
  listNewestStreams(prefix: string, before: number, limit: number): Promise<NewestStreams>;

  /** Deletes inbox rows and responses that are older than these instants (epoch ms). */
  prune(before: { inbox: number; answers: number }): Promise<void>;

  /** Rejects with `store-unavailable` when the database does not answer. */
  ping(): Promise<void>;

  close(): Promise<void>;
}

export interface NewestStreams {
  /** Each stream with the position of its first event. */
  streams: { stream: string; position: number }[];
  /** The `before` of the next page. It is absent if no older stream is left. */
  next?: number | undefined;
}

/** What retention needs of a store. */
export interface Removing {
  /** Deletes all or nothing. @throws CodedError `stream-conflict` if a stream has a later event, or one that the log still reads */
  remove(removal: Removal): Promise<void>;
  /** Returns those of these streams that have expired. */
  findTombstones(streams: string[]): Promise<string[]>;
  /** Returns the highest position that one of these events has in `readAll`, or 0. */
  lastPositionOf(places: Removal['streams']): Promise<number>;
}

/** The clock of a store's database, in epoch milliseconds. What deletes by age asks it, since a process's clock may be wrong. */
export interface StoreClock {
  readClock(): Promise<number>;
  /** Returns when each event was stored; undefined if it is gone, or from a release that did not note the time. */
  findStoredTimes(places: Removal['streams']): Promise<(number | undefined)[]>;
}

export interface Removal {
  streams: { stream: string; version: Version }[];
  /** Whether each later append to these streams conflicts. */
  leavesTombstones?: boolean;
  levels?: string[];
  /** An event that begins a new stream in the same commit. */
  notice?: { stream: string; event: NewEvent };
}

export interface StreamWrite {
  stream: string;
  /** Version that the stream must have, or `'any'`. A version ahead of the stream is a conflict too. */
  expected: Version | 'any';
  /** The events to append; empty if the write only checks the version. */
  events: NewEvent[];
  /** How many of the events no step and no request waits for. If a commit has no others, they may be published a moment later. */
  unawaited?: number | undefined;
}

/** The effects that commit atomically with an append's events. */
export interface AppendEffects {
  /** The message being handled: a second append with the same pair fails with `already-handled`. */
  inbox?: { consumer: string; messageId: string };
  /** Commands and notifications to send after the commit, in this order. */
  tasks?: OutgoingTask[];
  /**
   * Response to keep under the request's idempotency key until it is pruned: a second one fails with `key-used`, also
   * if the first was recovered. The first event of the append gets the key's digest.
   */
  response?: StoredResponse;
  /** Timers to set (a timer replaces one of the same id) and to clear. */
  timers?: { set?: Timer[]; clear?: string[] };
  /**
   * The changes to levels, at most one for each. An append that would take more than there is fails with `level-short`.
   */
  levels?: LevelChange[];
  /** Set by `appendTogether`. A wrapper of `append` must pass it on. */
  joint?: JointCommit;
  /** The append is made in this transaction, and commits it. After a conflict the transaction is still open. */
  transaction?: CallerTransaction;
}

/** An open transaction with writes of the caller, in the store's database. */
export interface CallerTransaction {
  /** Absent for a store in memory, whose `commit` must take effect or throw at once. */
  readonly connection?: Connection;
  commit(): Promise<void> | void;
}

/** Where the adapters of several stores in one database meet, to make their appends in one commit. */
export interface JointCommit {
  /**
   * Adds a store's part. The last store to arrive commits the parts of all, and gets the versions of each, in their order.
   * @throws CodedError `stream-conflict` if another part was refused, or what `commit` throws
   */
  join<Part>(part: Part, commit: (parts: Part[]) => Promise<Version[][]>): Promise<Version[]>;
}

/** Events that were recovered from the log, with their effects, for `takeBack` to commit together. */
export interface RecoveredBatch {
  /** Events with their `subject` and `streamversion`, in the order in which `readAll` is to give them. */
  events: Envelope[];
  /** The new values of levels. `expected` is the revision that a level must have before the write. */
  levels: (Level & { expected: Version })[];
  /** Inbox rows and stored responses to add. Those that exist already are not overwritten. */
  inbox: NonNullable<AppendEffects['inbox']>[];
  responses: StoredResponse[];
  /** Timers to set, at most one for each id. */
  timers: Timer[];
  tasks: OutgoingTask[];
  /** The ids of outbox rows whose tasks must not be sent again. */
  sentTasks: number[];
}

/**
 * A quantity, such as a product's stock, that is updated in the same commit as the events that change it. Many appends
 * may change a level concurrently without a conflict, as long as there is enough.
 */
export interface Level extends LevelAmounts {
  name: string;
  /** The number of changes to the level so far. After two billion, it begins again at 1. */
  revision: Version;
  /** Arbitrary JSON that is stored with the level. */
  data: unknown;
}

/** The three amounts of a level. None is ever negative. */
export interface LevelAmounts {
  /** The amount that is available. */
  free: number;
  /** The amount that is reserved. */
  held: number;
  /** The amount that is used up. */
  spent: number;
}

/** The amounts to add to a level, or to take from it. A change without amounts and data only checks the level. */
export interface LevelChange extends Partial<LevelAmounts> {
  name: string;
  /** The revision that the level must have, or `'any'`. With 0 and `data`, the change creates the level. */
  expected: Version | 'any';
  /** The append conflicts unless the free amount is below this number, whatever else has changed. */
  below?: number;
  /** JSON that replaces the level's data. */
  data?: unknown;
}

export interface OutgoingTask {
  exchange: string;
  routingKey: string;
  envelope: Envelope;
  /** Marks a command that the engine hands to a worker of this process. A store never gets such a command. */
  isHandedOver?: true;
}

export interface StoredResponse {
  scope: string;
  key: string;
  /** A hash of the request, to detect a different request under the same key. */
  fingerprint: string;
  /**
   * The unencrypted fingerprint, set by a layer that encrypts `fingerprint`. The event's `keydigest` is computed from
   * it. It is not stored.
   */
  clearFingerprint?: string;
  /**
   * Set only on a response that was recovered from the log, whose `fingerprint` is a digest with this salt: see
   * key-digest.ts.
   */
  salt?: string;
  status: number;
  headers: Record<string, string>;
  /** The response body, as a JSON value. */
  body: unknown;
  /** When the response was stored, in epoch milliseconds. */
  at: number;
}

export interface Timer {
  id: string;
  /** When the timer is due, in epoch milliseconds. */ dueAt: number;
  data: unknown;
}

/**
 * Paths into a timer's data for `countTimers`, each a list of keys and indexes. Timers are grouped by the value at
 * `text`.
 */
export interface TimerPaths {
  text: string[];
  /** The path of a timestamp in epoch milliseconds. For a timer that has none there, `dueAt` is used. Without the path, a count takes half as long. */
  since?: string[];
}

export interface TimerCount {
  text: string;
  timers: number;
  /** The earliest timestamp at the path `TimerPaths.since` among this group's timers, in epoch milliseconds. */
  since: number;
}

export interface StreamRead {
  stream: string;
  /** Loads only events after this version, and no snapshot, since the caller has the state up to it. */
  after?: Version;
  /** The schema name of the snapshots that the caller accepts. */
  snapshotSchema?: string;
  /** Lets the events end before the stream's version, where they are many or large. `loadPages` reads on from there. */
  isPaged?: boolean;
}

export interface LoadedStream {
  stream: string;
  version: Version;
  snapshot?: Snapshot;
  events: Envelope[];
  /** Set if retention has deleted the stream, and left its tombstone. */
  hasExpired?: true;
}

export interface Snapshot {
  version: Version;
  /** Names the shape of `state`; a snapshot of another shape is ignored. */
  schema: string;
  /** The aggregate's state, as a JSON value. */
  state: unknown;
}

export const storeErrors = errorCatalogue('event-store', {
  'stream-conflict': { title: 'The stream has got new events since it was loaded', canRetry: true },
  'level-short': { title: 'The level has less than the amount that was to be taken', canRetry: false },
  'already-handled': { title: 'This message has been handled before', canRetry: false },
  'key-used': { title: 'The idempotency key has an answer already', canRetry: false },
  'event-invalid': { title: 'The data cannot be stored', canRetry: false },
  'store-unavailable': { title: 'The event store does not answer', canRetry: true },
  'store-behind-log': { title: 'The database lacks events that the log has; run tradewind recover', canRetry: true },
  'log-behind-store': { title: 'The log has lost events that the database has; run tradewind recover', canRetry: true },
  'store-unchecked': {
    title: 'The database may have been replaced, and is not compared with the log yet',
    canRetry: true,
  },
});
