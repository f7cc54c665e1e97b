/** States by key. A state is JSON, since it may leave memory at any time and come back as a copy. */
export interface StateTable<State> {
  /** Returns a key's state. A change to it counts only once it is `set`. */
  get(key: string): State | undefined;
  set(key: string, state: State): void;
  /** Lists the entries in the order in which the keys were first set. Do not `set` in this table meanwhile. */
  entries(): Iterable<[key: string, state: State]>;
}

/**
 * A table that is saved for the next check to continue from. A key is "due", and so must be judged, if this check has
 * set it, or if the last check's verdict on it was `open`. In a full check every key is due.
 */
export interface KeptTable<State> extends StateTable<State> {
  /** Lists the entries that are due. Meanwhile you may `set` the keys that were listed already. */
  due(): AsyncIterable<[key: string, state: State]>;
  /**
   * Judges each key that is due. Call it once in a check.
   * @returns the sums of the latest counts of all keys, also of those that were not due.
   */
  review(judge: (state: State, key: string) => Verdict): Promise<Counts>;
  clear(): void;
}

export type Counts = Partial<Record<string, number>>;

export interface Verdict {
  /** What the key adds to the sums of its table, such as `{ judged: 1 }`. */
  counts: Counts;
  /** Whether the next check must judge the key again, even if it has not changed: it is in flight, or a breach. */
  open: boolean;
}

/** The storage for states that do not fit into memory. */
export interface Spill {
  createTable(): SpilledTable;
}

/** Keeps the states of one table outside of memory, as JSON text. */
export interface SpilledTable {
  get(key: string): string | undefined;
  /** Stores states. A key that exists already keeps its position in `entries`. */
  put(entries: [key: string, json: string][]): void;
  entries(): Iterable<[key: string, json: string]>;
  clear(): void;
}

/** The storage in which a check leaves its kept tables for the next one. */
export interface StateFile {
  /** Returns what the last check gave to `commit`, if there was one. */
  checkpoint(): string | undefined;
  /** Deletes everything at once. It must be called before any table is opened. */
  reset(): void;
  openTable(name: string): SavedTable;
  /** Saves all changes or none. */
  commit(checkpoint: string): void;
}

/** A table of a state file. `put` makes keys due. */
export interface SavedTable extends SpilledTable {
  /** Lists the entries that are due. `record` replaces the verdict that the entry had. */
  due(): Iterable<{ key: string; json: string; record(verdict: Verdict): void }>;
  sums(): Counts;
}
