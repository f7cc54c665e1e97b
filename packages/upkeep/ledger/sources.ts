import type { SystemMemory } from '@tradewind/core/services/runtime/memory-ports.ts';
import type { Horizon } from '@tradewind/event-store/horizon.ts';
import type { Level, StoredResponse, Removing, EventStore } from '@tradewind/event-store/port.ts';
import type { ExcludedRecord } from '@tradewind/log/parking/port.ts';
import type { Log } from '@tradewind/log/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { Tasks } from '@tradewind/tasks/port.ts';

/** The data that the ledger reads. It is all stored data, never a response of a service. */
export interface LedgerSources {
  store(service: string): StoreSource;
  log: Pick<Log, 'read' | 'ends' | 'lag'> & Partial<Pick<Log, 'groups'>>;
  tasks: Pick<Tasks, 'depths' | 'deadLetters'> & Partial<Pick<Tasks, 'features'>>;
  /** Lists the records that the consumer groups of all services have parked or dropped. */
  setAside(): AsyncIterable<ExcludedRecord & { group: string; eventId?: string | undefined }>;
  open<Reader>(source: OwnSource<Reader>): Reader;
  /** Returns a fingerprint of each database, which changes whenever the database may have been restored. */
  stamps?(): Promise<Record<string, string>>;
}

/** The event store of one service. */
export interface StoreSource {
  /**
   * Reads the whole store as of one instant. Events come in the order of their commits.
   * @param levels the name prefixes of the levels to read.
   * @param progress for a check with a state file: which events and responses to leave out.
   */
  read(levels?: readonly string[], progress?: StoreProgress): AsyncIterable<StoreRow>;
  /**
   * The streams whose names start with `prefix`, as of one instant.
   * @param after leaves out the streams that have no event above this cursor's mark.
   */
  streams(prefix: string, after?: StoreCursor): AsyncIterable<{ stream: string; version: number }>;
  /** Counts the commands that have left each queue for its backlog. */
  backlogs?(): AsyncIterable<{ queue: string; commands: number }>;
  /** What retention has left. */
  expiry?: Pick<Removing, 'findTombstones'> & {
    readHorizon(): Promise<Horizon | undefined>;
    /** Reads the events after a position that the log has dropped. */
    readHistory(after: number, limit: number): ReturnType<EventStore['readAll']>;
  };
  /** Whether the store still has this event at this position. */
  has?(event: NonNullable<StoreCursor['last']>): Promise<boolean>;
}

/** Which events of a store were read. */
export interface StoreCursor {
  /** The high-water mark: all events up to this position were read, and none will be committed below it. */
  mark: number;
  /** The positions of the events above the mark that were read too. */
  ahead: number[];
  /** The event with the highest position. The next check looks it up, to verify that the store was not restored. */
  last?: { position: number; id: string } | undefined;
}

export interface StoreProgress {
  /** The cursor of the last check; absent in a full one. */
  from?: StoreCursor | undefined;
  /** Responses from before this time, in epoch milliseconds, are left out. */
  responsesSince?: number | undefined;
  /** Called with the cursor after this reading, unless the store cannot give one. */
  reached(cursor: StoreCursor): void;
}

export type StoreRow =
  | { type: 'event'; envelope: Envelope }
  /** An event that waits in the outbox, so the log may not have it yet. */
  | { type: 'unpublished'; stream: string; version: number }
  /** A command that waits in the outbox. */
  | { type: 'unsent'; message: Envelope }
  | { type: 'level'; level: Level }
  | { type: 'timer'; id: string }
  /** A 2xx response that is stored under an idempotency key. `after` is the token of its write, if a header has that. */
  | ({ type: 'response'; after?: string | null | undefined } & Pick<StoredResponse, 'status' | 'body' | 'at'>);

/** Data outside of the event stores and the log, such as tables of your own, with a way to read it in each topology. */
export interface OwnSource<Reader> {
  /**
   * Opens the reader on PostgreSQL.
   * @param url gives a database's URL by its name. Its user may be read-only.
   */
  postgres(url: (database: string) => string): Reader;
  /** Opens the reader on memory ports. `memory.keptBy` gives the state of a port's simulated adapter. */
  memory(memory: SystemMemory): Reader;
}
