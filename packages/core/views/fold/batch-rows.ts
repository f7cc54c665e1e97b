import { KeptEvents, type Kept, type KeptChange, type StepOfEvent } from './kept-events.ts';
import { openRow, type OpenRow } from './open-row.ts';
import type { Step } from './step.ts';

/** From this length on, a row that gets a second event in a batch stays parsed. */
const LARGE_ROW = 2_000;

/** The stored rows by their scoped keys, and what is known of the events that are kept under those. */
export interface StoredRows {
  rows: Map<string, string>;
  kept?: ReadonlyMap<string, Kept> | undefined;
}

interface RowChanges {
  rows: { key: string; before: string | undefined; after: string | undefined }[];
  kept: KeptChange[];
}

type Row = string | OpenRow | undefined;

/** The rows that a batch changes, and the events that are kept under their keys. */
export class BatchRows {
  /** Whether a handler has had a row that it may change in place. */
  hasOpened = false;
  readonly #known: StoredRows;
  readonly #opens: boolean;
  readonly #rows = new Map<string, Row>();
  readonly #kept = new Map<string, KeptEvents>();

  /** @param opens whether large rows may stay parsed. */
  constructor(known: StoredRows, opens: boolean) {
    this.#known = known;
    this.#opens = opens;
  }

  /** Applies an event to its row. If that throws, only an open row may have changed. */
  apply(event: StepOfEvent & { step: Step }): void {
    const { key } = event.step;
    const isKept = this.#kept.has(key) || this.#known.kept?.has(key);
    const refolded = isKept && this.#keptOf(key).refold(event);
    if (refolded) return void this.#rows.set(key, refolded.row);
    const hadRow = this.#rowOf(key) !== undefined;
    const row = this.#applyStep(event.step);
    this.#rows.set(key, row);
    if (isKept || (!hadRow && row === undefined)) this.#keptOf(key).note(event, { hadRow, hasRow: row !== undefined });
  }

  remove(key: string): void {
    this.#rows.set(key, undefined);
    this.#keptOf(key).clear();
  }

  toChanges(): RowChanges {
    return {
      rows: [...this.#rows]
        .map(([key, after]) => ({ key, before: this.#known.rows.get(key), after: toText(after) }))
        .filter(({ before, after }) => before !== after),
      kept: [...this.#kept].flatMap(([key, kept]) => kept.toChange(this.#rowOf(key) === undefined) ?? []),
    };
  }

  #applyStep({ key, apply, applyOpen }: Step): Row {
    if (!this.#rows.has(key)) return apply(this.#known.rows.get(key));
    const row = this.#rows.get(key);
    if (!this.#opens || !applyOpen || !isLarge(row)) return apply(toText(row));
    this.hasOpened = true;
    return applyOpen(typeof row === 'string' ? openRow(row) : row);
  }

  #rowOf(key: string): Row {
    return this.#rows.has(key) ? this.#rows.get(key) : this.#known.rows.get(key);
  }

  #keptOf(key: string): KeptEvents {
    return this.#kept.getOrInsertComputed(key, () => new KeptEvents(key, this.#known.kept?.get(key)));
  }
}

function isLarge(row: Row): row is string | OpenRow {
  return typeof row === 'string' ? row.length >= LARGE_ROW : row !== undefined;
}

function toText(row: Row): string | undefined {
  return typeof row === 'object' ? JSON.stringify(row.value) : row;
}
