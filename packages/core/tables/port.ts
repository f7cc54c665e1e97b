import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import type { OpenTransaction } from '../workers/transactional.ts';
import type { WaitingEvent } from './projection/kept-keys.ts';
import type { ProjectionState, StoredState } from './projection/state.ts';

/** A `step` writes too, and its code may answer a conflict with another transaction itself. */
export type Purpose = 'read' | 'write' | 'step';

/** A service's own tables in PostgreSQL. Each method may throw CodedError `tables-unavailable` (canRetry). */
export interface TableStore<Db = unknown> {
  readonly kind: 'database';
  /** Begins a transaction, which the caller must `end`. One that reads sees one snapshot. */
  begin(purpose: Purpose, first?: FirstCall): Promise<TableTransaction<Db>>;
  /** Runs the write of a request when its turn comes, and gives up at a deadline in epoch milliseconds. */
  inTurn(work: () => Promise<void>, deadline: number): Promise<void>;
  /** Runs `work` in a transaction, and commits unless it throws. */
  transact<Result>(
    purpose: Purpose,
    work: (transaction: TableTransaction<Db>) => Promise<Result>,
    first?: FirstCall,
  ): Promise<Result>;
  /** Returns the progress of a projection, as a transaction sees it, or else as it is committed. */
  progressOf(projection: string, transaction?: TableTransaction<Db>): Progress;
  /** Returns the tables as a whole, as a transaction sees them. */
  contentsIn(transaction: TableTransaction<Db>): Contents;
  /** Returns what was committed between a position and now. Without a position, or with one that is void, it has no `slots`. */
  readChanges(since: ChangePosition | undefined): Promise<TableChanges>;
  /** Calls `task` after each commit of this process that has marked a change. It replaces an earlier task. */
  onChange(task: () => void): void;
  /** Identifies the open transactions of all processes that may write the tables. */
  writers(): Promise<string[]>;
  ping(): Promise<void>;
  close(): Promise<void>;
}

/** Names the tenant of a transaction that will begin with `runFor`, which saves that call a round trip. */
export interface FirstCall {
  tenant: string | undefined;
}

export interface TableTransaction<Db = unknown> extends Required<OpenTransaction> {
  /**
   * Runs the user's code, which reaches the rows of this tenant only. Its deferred constraints are checked when it returns.
   * @param through wraps the connection on which the code's statements are sent.
   */
  runFor<Result>(
    tenant: string | undefined,
    work: (db: Db) => Result | PromiseLike<Result>,
    through?: (connection: Connection) => Connection,
  ): Promise<Result>;
  /** Begins to count the rows written to these tables. @returns a function that gives those of the last call of `runFor` */
  countWrites(tables: readonly string[]): Promise<() => RowWrites>;
  /** Marks a slot as changed when this transaction commits. Without a slot, anything may have changed. */
  markChanged(slot: number | undefined): void;
}

/** A moment in the history of a database. */
export interface ChangePosition {
  /** Identifies one run of the server. Snapshots of two runs cannot be compared, since a restore may lie between them. */
  run: string;
  snapshot: string;
  /** The revision of each projection. */
  revisions: Record<string, number>;
}

export interface TableChanges {
  position: ChangePosition;
  /** The slots that were marked. A negative one stands for a write that has named none. */
  slots: number[] | undefined;
}

export interface RowWrites {
  inserted: number;
  /** The rows that were updated or deleted. */
  changed: number;
}

/** Kept events are numbered in the order in which they were read. */
export type StoredWaiting = WaitingEvent & { number: number };

/** The events that a projection keeps because their handlers have found no row to write. */
export interface KeptStore {
  /** Returns those of these lanes that have kept events, and the highest `until` of all kept events. */
  survey(lanes: string[]): Promise<{ lanes: string[]; until: number }>;
  add(waiting: WaitingEvent): Promise<void>;
  /** Returns the first event after a number that has one of the keys, and whose `until` is not before `since`. */
  findNext(query: { keys: number[]; since: number; after: number }): Promise<StoredWaiting | undefined>;
  /** Stores an event's `keys` and `vain`. */
  change(waiting: StoredWaiting): Promise<void>;
  /**
   * Takes the keys of an event that has written from the earlier events of its lane.
   * @param number is given if that event was kept, and deletes it.
   */
  supersede(lane: string, keys: number[], number?: number): Promise<void>;
  hasBefore(time: number): Promise<boolean>;
  /** Deletes some or all events whose `until` is before a time. @returns whether to call it again */
  dropBefore(time: number): Promise<boolean>;
}

/** What is stored about one projection. */
export interface Progress {
  readonly kept: KeptStore;
  /** Reads the states of the service's other projections, and keeps the writers of all waiting until the transaction ends. */
  lockOthers(): Promise<{ name: string; state: ProjectionState }[]>;
  /** Stores the first state, unless there is one. */
  create(state: ProjectionState): Promise<void>;
  read(): Promise<StoredState | undefined>;
  /** Reads the state, and keeps all other writers of the projection waiting until the transaction ends. */
  lock(): Promise<StoredState>;
  /** Stores the state under the next revision, with the new versions of streams. The version 0 deletes a stream's row. */
  save(state: ProjectionState, streams?: ReadonlyMap<string, number>): Promise<void>;
  /** Returns the last folded version of each of these streams that has one. */
  versionsOf(streams: string[]): Promise<Map<string, number>>;
  /** Returns those of these people whose erasure has reached the projection. */
  erasedAmong(subjects: string[]): Promise<Set<string>>;
  addErasure(subject: string): Promise<void>;
  /** Records the columns in which an erased person's data has stayed, as `TABLE.COLUMN`. */
  noteRemnants(subject: string, columns: string[]): Promise<void>;
  /** Deletes the versions of streams, the kept events and the remnants. The erasures stay. */
  reset(): Promise<void>;
}

/** A column in which some of a person's values were found. */
export interface Remnant {
  table: string;
  column: string;
  rows: number;
  /** Whether those rows also have the person's id. Otherwise they may be a namesake's. */
  namesPerson: boolean;
}

export interface Contents {
  /** Says why a projection cannot fill these tables. @param adopted those of them that it has filled before. */
  findUnfit(tables: readonly string[], adopted: readonly string[]): Promise<string | undefined>;
  /** Deletes the rows of all tenants. */
  empty(tables: readonly string[]): Promise<void>;
  /** Counts the rows of all tenants. The count of a large table is the server's estimate. */
  count(tables: readonly string[]): Promise<number>;
  /** Lists the tables that the user's code has written to in this transaction. */
  written(): Promise<string[]>;
  /** Lists the tables that this transaction has read. One that was truncated or rewritten since its snapshot `isReplaced`. */
  read(): Promise<{ name: string; isReplaced: boolean }[]>;
  /** Searches all rows of a tenant for texts. */
  search(tenant: string | undefined, person: { id: string; texts: string[] }): Promise<Remnant[]>;
}
