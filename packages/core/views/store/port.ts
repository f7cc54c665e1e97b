import type { Change, Known } from '../fold/changes.ts';
import type { KeptChange, KeptEntry } from '../fold/kept-events.ts';
import type { Column } from '../indexes/kinds.ts';

/**
 * Keeps the views of one service. Each version of a view has a catalogue, which names its generations; a generation
 * has rows, an index, the versions of streams, and positions in the log. A method that takes a `Scope` is for that one:
 * the others take and give the scoped keys of all.
 * Every method may throw CodedError `view-unavailable` (canRetry).
 */
export interface ViewStore {
  /** The catalogues of all versions of a view, the highest version first. */
  catalogues(view: string): Promise<StoredCatalogue[]>;

  /**
   * Stores a catalogue if it is still at `revision`, which is 0 for a new one. Once this resolves, no commit changes a
   * generation that the catalogue does not list as writable.
   * @returns whether it was stored
   */
  saveCatalogue(of: ViewVersion, catalogue: Catalogue, revision: number): Promise<boolean>;

  /**
   * Loads the wanted rows, the heads of their kept events, and stream versions from one consistent snapshot. Missing ones are left out.
   * @param maxBytes further rows may be left out too, once the loaded ones have this size: see `bytesOfRows`.
   */
  load(generation: string, wanted: { keys: string[]; streams: string[] }, maxBytes?: number): Promise<Known>;

  /** Loads the kept events of each key in their order, from the last one on whose `until` is before the key's time. */
  loadKept(generation: string, since: ReadonlyMap<string, number>): Promise<(KeptEntry & { key: string })[]>;

  /** Whether an event is kept whose `until` is before a time. */
  hasKept(generation: string, before: number): Promise<boolean>;

  /** Deletes some or all of those events, the first ones of each key first. @returns whether to call it again */
  dropKept(generation: string, before: number): Promise<boolean>;

  /** Applies all changes or none. */
  commit(to: ViewVersion & Target, changes: Changes): Promise<CommitResult>;

  /**
   * Returns a generation's log positions, sorted by topic and partition. A partition that is not listed stands at 0.
   */
  positions(generation: string): Promise<Position[]>;

  /** A pack of entries counts as one row. @param upTo the count stops at this number. */
  countRows(generation: string, upTo?: number): Promise<number>;

  /**
   * Looks at a generation's next `limit` rows of all scopes, or fewer large ones, in an order of the store's, and finds those without a term.
   * @param after `last` of the call before.
   * @returns `last` is undefined once the generation has no further rows
   */
  findWithout(
    generation: string,
    page: { term: string; after: string | undefined; limit: number },
  ): Promise<{ rows: StoredRow[]; last: string | undefined }>;

  /** Deletes some or all of a generation that is no longer writable. @returns whether to call it again */
  purge(generation: string): Promise<boolean>;

  /**
   * Reads rows of one scope of the live generation, in the order of their keys.
   * @returns undefined if the version has no live generation
   */
  read(of: Scope, query: RowQuery): Promise<StoredRow[] | undefined>;

  /**
   * Reads rows of one scope of the live generation, in the order of their terms and then of their keys.
   * @returns undefined if the version has no live generation
   */
  scan(of: Scope, scan: Scan): Promise<(StoredRow & Entry)[] | undefined>;

  /**
   * Reads entries of one scope of the live generation of a view that appends. Those of a term come in the order of their commits.
   * @returns undefined if the version has no live generation
   */
  readEntries(of: Scope, query: EntryQuery): Promise<StoredEntry[] | undefined>;

  /** Counts the index entries in each range, and stops at `most`. */
  countEntries(of: Scope, ranges: TermRange[], most: number): Promise<number[]>;

  /**
   * Reads the totals of groups, in the order of their terms.
   * @returns undefined if the version has no live generation
   */
  totals(of: Scope, range: TermRange, limit: number): Promise<StoredTotal[] | undefined>;

  /** The last version of a stream that the live generation has folded; 0 if there is none. */
  streamVersion(of: ViewVersion, stream: string): Promise<number>;

  /** Opens a snapshot of a generation, which later commits do not change. */
  snapshot(generation: string): Promise<Snapshot>;

  /**
   * Makes a version's live rows readable by SQL under the view's name, or with `undefined` ends that. A store without SQL
   * does nothing.
   * @param first the tenant that owns the rows without a tenant.
   */
  publish(of: ViewVersion, columns: Column[] | undefined, first?: string): Promise<void>;

  ping(): Promise<void>;
  close(): Promise<void>;
}

export interface ViewVersion {
  view: string;
  version: number;
}

/** The data of one tenant in a view, or the data without a tenant. */
export interface Scope extends ViewVersion {
  tenant?: string | undefined;
}

/**
 * The generation that a commit is for, with the role that its writer assumes. A retired generation can come back in
 * another role.
 */
export interface Target {
  generation: string;
  isLive: boolean;
}

export interface Catalogue {
  /** The generation that serves reads. */
  live: string | undefined;
  /** The generations that take commits. */
  writable: string[];
  /** Opaque JSON that the store keeps with the catalogue. */
  notes: unknown;
}

export interface StoredCatalogue extends Catalogue {
  version: number;
  revision: number;
}

/** The next offset to fold in one partition. */
export interface Position {
  topic: string;
  partition: number;
  next: number;
}

export interface Changes {
  positions: (Position & { from: number })[];
  streams: Change<number>[];
  /** The changed rows. `terms` are a row's index terms after the change. */
  rows: (Change<string | undefined> & { terms: string[] })[];
  totals?: TotalChange[];
  /** A changed row that is not listed here must have no kept events. That is not checked if the list is absent. */
  kept?: KeptChange[];
  /** The changes of a view that appends. They come without rows, totals and kept events. */
  entries?: EntryChanges | undefined;
}

/** Entries are stored under scoped terms, as packs.ts describes. */
export interface EntryChanges {
  /** The terms whose entries are deleted, before any is added. */
  cleared: string[];
  /** Each term occurs once. */
  added: { term: string; entries: string[] }[];
}

/** Where an entry is stored: the key of its row, and a number from 1 on that rises within the row. */
export interface EntryPlace {
  key: string;
  place: number;
}

export interface StoredEntry extends StoredRow, EntryPlace {
  /** A place holds only within its generation. */
  generation: string;
}

/** The entries of one term, or all, after a place. */
export interface EntryQuery extends PageLimits {
  term: string | undefined;
  after: EntryPlace | undefined;
}

/** The totals of one group. A group without rows is not stored. */
export interface StoredTotal {
  term: string;
  /** The values that form the group, as JSON text. */
  fields: string;
  count: number;
  /** Whole numbers of any size, as text. */
  sums: string[];
}

/** What a commit adds to the totals of a group. `key` is the group's term as a scoped key. */
export type TotalChange = Omit<StoredTotal, 'term'> & { key: string };

/**
 * The result of a commit. `closed`: the generation is not writable, or has another role. `overtaken`: a position is not
 * at its `from`. `conflict`: a row, a stream or a key's kept events are not as they were `before`.
 */
export type CommitResult = 'committed' | 'closed' | 'overtaken' | 'conflict';

/** One row by its key, or the rows after a key that have all of the terms. The index of the first term is used. */
export type RowQuery = { key: string } | ({ terms: string[]; afterKey: string } & PageLimits);

export interface PageLimits {
  limit: number;
  /** Once the rows have this size, one more comes, and any further ones may be left out. */
  maxBytes?: number | undefined;
}

/** The terms from `from` on, and before `to`, in the order of `compareKeys`. */
export interface TermRange {
  from: string;
  to: string;
}

/** An entry of the index. */
export interface Entry {
  term: string;
  key: string;
}

/** A walk through a range of the index. A row with several terms in the range counts once, under the first. */
export interface Scan extends PageLimits {
  range: TermRange;
  /** Set if no row has several terms in the range, so that a store need not look for earlier ones. */
  isOneTermEach?: boolean;
  /** A row must also have a term in each of these ranges. */
  having: TermRange[];
  /** A term of `by` that the ranges imply, if there is one. It tells which changes can concern the result. */
  filter: string | undefined;
  descending: boolean;
  /** The entry of the range after which the walk begins. */
  after: Entry | undefined;
}

export interface StoredRow {
  key: string;
  /** The row as JSON text. */
  row: string;
}

export interface Snapshot {
  readonly generation: string;
  /** The rows are the fold of the log up to here, without the records that are parked or dropped. */
  readonly positions: Position[];
  /** All rows, or those with the given keys, in the order of `compareKeys`. They are fetched a page at a time. */
  rows(keys?: string[]): AsyncIterable<StoredRow>;
  /** All entries of a view that appends, or those of the given scoped terms. Each has its term as its key, and they come in that order. */
  entries(terms?: string[]): AsyncIterable<StoredRow>;
  /** Sums up the rows or the entries, a part at a time. Snapshots with the same content have the same total of their parts. */
  digests(of: 'rows' | 'entries'): AsyncIterable<Digest>;
  close(): Promise<void>;
}

/** A number of rows or entries, and the sum of their hashes. */
export interface Digest {
  count: number;
  sum: bigint;
}

/** Returns the size of rows, as a store counts it. */
export function bytesOfRows(rows: Iterable<string>): number {
  let bytes = 0;
  for (const row of rows) bytes += Buffer.byteLength(row);
  return bytes;
}

/** Compares row keys by their bytes in UTF-8. */
export function compareKeys(a: string, b: string): number {
  return a === b ? 0 : Buffer.compare(Buffer.from(a), Buffer.from(b));
}

export function isInRange(term: string, { from, to }: TermRange): boolean {
  return compareKeys(term, from) >= 0 && compareKeys(term, to) < 0;
}

export function partitionName({ topic, partition }: Pick<Position, 'topic' | 'partition'>): string {
  return `${topic}/${partition}`;
}
