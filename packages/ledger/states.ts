/** States by key. A state is JSON, since it may leave memory at any time and come back as a copy. */
export interface StateTable<State> {
  /** Returns a key's state. A change to it counts only once it is `set`. */
  get(key: string): State | undefined;
  set(key: string, state: State): void;
  /** Lists the entries in the order in which the keys were first set. Do not `set` in this table meanwhile. */
  entries(): Iterable<[key: string, state: State]>;
}

/** Keeps the states of one table that do not fit into memory, as JSON text. */
export interface SpilledTable {
  get(key: string): string | undefined;
  /** Stores states. A key that exists already keeps its position in `entries`. */
  put(entries: [key: string, json: string][]): void;
  entries(): Iterable<[key: string, json: string]>;
}

/** The storage for states that do not fit into memory. */
export interface Spill {
  createTable(): SpilledTable;
}

export interface StateLimit {
  /** The most states that all tables together hold in memory. */
  maxStates: number;
  spill: Spill;
}

/** The tables of one check. Beyond the limit, the older half of the fullest table is spilled. */
export class States {
  /** The most states that were in memory at one time. */
  peak = 0;
  #held = 0;
  readonly #tables: Table<unknown>[] = [];
  readonly #limit: StateLimit | undefined;

  constructor(limit?: StateLimit) {
    this.#limit = limit;
  }

  table<State>(): StateTable<State> {
    const table = new Table<State>(() => this.#makeRoom());
    this.#tables.push(table);
    return table;
  }

  /** Makes room in memory before a table loads one more state. */
  #makeRoom(): void {
    if (this.#limit && this.#held >= this.#limit.maxStates) {
      const fullest = this.#tables.reduce((most, each) => (each.held > most.held ? each : most));
      this.#held -= fullest.spillHalf(this.#limit.spill);
    }
    this.#held += 1;
    this.peak = Math.max(this.peak, this.#held);
  }
}

class Table<State> implements StateTable<State> {
  readonly #memory = new Map<string, State>();
  #spilled: SpilledTable | undefined;
  readonly #makeRoom: () => void;

  constructor(makeRoom: () => void) {
    this.#makeRoom = makeRoom;
  }

  get held(): number {
    return this.#memory.size;
  }

  get(key: string): State | undefined {
    const held = this.#memory.get(key);
    if (held !== undefined) return held;
    const json = this.#spilled?.get(key);
    return json === undefined ? undefined : (JSON.parse(json) as State);
  }

  set(key: string, state: State): void {
    if (!this.#memory.has(key)) this.#makeRoom();
    this.#memory.set(key, state);
  }

  *entries(): Iterable<[string, State]> {
    // Another table may make this one spill while it is listed, so the list must not depend on what memory holds later.
    if (!this.#spilled) return yield* [...this.#memory];
    this.#spilled.put([...this.#memory].map(([key, state]) => [key, JSON.stringify(state)]));
    for (const [key, json] of this.#spilled.entries()) yield [key, JSON.parse(json) as State];
  }

  /**
   * Moves the older half of the table's states out of memory.
   * @returns how many were moved
   */
  spillHalf(spill: Spill): number {
    const half = Math.ceil(this.#memory.size / 2);
    const oldest: [string, string][] = [];
    for (const [key, state] of this.#memory) if (oldest.push([key, JSON.stringify(state)]) === half) break;
    (this.#spilled ??= spill.createTable()).put(oldest);
    for (const [key] of oldest) this.#memory.delete(key);
    return half;
  }
}
