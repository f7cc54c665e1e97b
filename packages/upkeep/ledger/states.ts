import { findRepeated, refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import type { Counts, KeptTable, SavedTable, Spill, SpilledTable, StateFile, StateTable, Verdict } from './tables.ts';

export interface StateLimit {
  /** The most states (table entries) that all tables together hold in memory. */
  maxStates?: number;
  /** About how many bytes those states may have as JSON, with their keys. */
  maxBytes?: number;
  spill: Spill;
  /** Where kept tables are saved. Without it, they end with the check. */
  file?: StateFile | undefined;
  /** Called now and then in a long pass over a table, so that the process can do its other work. */
  pause?(): Promise<void>;
}

/** Only every nth state is measured for its size, and the limit on bytes is checked at the same interval. */
const SAMPLE_EVERY = 16;
/** What an entry takes in memory besides its text. */
const ENTRY_BYTES = 50;
const PAUSE_EVERY = 1_000;

/** The tables of one check. When they exceed the memory limit, the older half of the largest is spilled to disk. */
export class States {
  /** The most states that were in memory at one time. */
  peak = 0;
  readonly file: StateFile | undefined;
  readonly #tables: Table<unknown>[] = [];
  readonly #names: string[] = [];
  readonly #limit: StateLimit | undefined;
  readonly #room: Room;
  #held = 0;

  constructor(limit?: StateLimit) {
    this.#limit = limit;
    this.file = limit?.file;
    this.#room = { limit, take: () => this.#take(), free: (count) => (this.#held -= count) };
  }

  table<State>(): StateTable<State> {
    return this.#add(undefined);
  }

  /** @throws CodedError `declaration-invalid` if the name is in use. */
  keep<State>(name: string): KeptTable<State> {
    this.#names.push(name);
    if (findRepeated(this.#names)) refuseDeclaration(`the table ${name} is kept twice: give each a name of its own`);
    return this.#add(this.file?.openTable(name));
  }

  /** Saves the kept tables in the file, together with a checkpoint. */
  commit(checkpoint: string): void {
    for (const table of this.#tables) table.save();
    this.file?.commit(checkpoint);
  }

  #add<State>(saved: SavedTable | undefined): Table<State> {
    const table = new Table<State>(this.#room, saved);
    this.#tables.push(table);
    return table;
  }

  /** Makes room in memory before a table takes one more state. */
  #take(): void {
    while (this.#isFull()) this.#tables.reduce((most, each) => (each.bytes > most.bytes ? each : most)).spillHalf();
    this.#held += 1;
    this.peak = Math.max(this.peak, this.#held);
  }

  #isFull(): boolean {
    const { maxStates = Infinity, maxBytes } = this.#limit ?? {};
    if (this.#held >= maxStates) return true;
    if (maxBytes === undefined || this.#held % SAMPLE_EVERY !== 0) return false;
    return this.#tables.reduce((sum, { bytes }) => sum + bytes, 0) > maxBytes;
  }
}

/** The memory that the tables of a check share. */
interface Room {
  limit: StateLimit | undefined;
  take(): void;
  free(count: number): void;
}

class Table<State> implements KeptTable<State> {
  readonly #memory = new Map<string, State>();
  readonly #room: Room;
  readonly #saved: SavedTable | undefined;
  #spilled: SpilledTable | undefined;
  #sets = 0;
  #meanBytes = 0;

  constructor(room: Room, saved: SavedTable | undefined) {
    this.#room = room;
    this.#spilled = this.#saved = saved;
  }

  /** An estimate of what the table holds in memory. */
  get bytes(): number {
    return this.#memory.size * (this.#meanBytes + ENTRY_BYTES);
  }

  get(key: string): State | undefined {
    const held = this.#memory.get(key);
    if (held !== undefined) return held;
    const json = this.#spilled?.get(key);
    return json === undefined ? undefined : (JSON.parse(json) as State);
  }

  set(key: string, state: State): void {
    if (!this.#memory.has(key)) this.#room.take();
    this.#memory.set(key, state);
    if (this.#room.limit?.maxBytes === undefined || this.#sets++ % SAMPLE_EVERY !== 0) return;
    const bytes = key.length + (JSON.stringify(state)?.length ?? 0);
    this.#meanBytes += (bytes - this.#meanBytes) / (this.#meanBytes === 0 ? 1 : SAMPLE_EVERY);
  }

  *entries(): Iterable<[string, State]> {
    // Another table may make this one spill while it is listed, so the list must not depend on what memory holds later.
    if (!this.#spilled) return yield* [...this.#memory];
    this.#spill(this.#memory.size);
    for (const [key, json] of this.#spilled.entries()) yield [key, JSON.parse(json) as State];
  }

  async *due(): AsyncIterable<[string, State]> {
    let listed = 0;
    for (const { key, state } of this.#listDue()) {
      yield [key, state];
      if ((listed += 1) % PAUSE_EVERY === 0) await this.#room.limit?.pause?.();
    }
  }

  async review(judge: (state: State, key: string) => Verdict): Promise<Counts> {
    const sums: Counts = {};
    const add = ({ counts }: Verdict): void => {
      for (const name in counts) sums[name] = (sums[name] ?? 0) + (counts[name] ?? 0);
    };
    let listed = 0;
    for (const { key, state, record = add } of this.#listDue()) {
      record(judge(state, key));
      if ((listed += 1) % PAUSE_EVERY === 0) await this.#room.limit?.pause?.();
    }
    return this.#saved?.sums() ?? sums;
  }

  clear(): void {
    this.#room.free(this.#memory.size);
    this.#memory.clear();
    this.#spilled?.clear();
  }

  spillHalf(): void {
    this.#spill(Math.ceil(this.#memory.size / 2));
  }

  /** Writes what is in memory to the state file, if the table is kept in one. */
  save(): void {
    if (this.#saved) this.#spill(this.#memory.size);
  }

  *#listDue(): Iterable<{ key: string; state: State; record?: (verdict: Verdict) => void }> {
    this.save();
    if (!this.#saved) for (const [key, state] of this.entries()) yield { key, state };
    else for (const { key, json, record } of this.#saved.due()) yield { key, state: JSON.parse(json) as State, record };
  }

  /** Moves the oldest states out of memory. */
  #spill(count: number): void {
    if (count === 0) return;
    const oldest: [string, string][] = [];
    for (const [key, state] of this.#memory) if (oldest.push([key, JSON.stringify(state)]) === count) break;
    (this.#spilled ??= this.#room.limit?.spill.createTable())?.put(oldest);
    for (const [key] of oldest) this.#memory.delete(key);
    this.#room.free(count);
  }
}
