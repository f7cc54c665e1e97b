import type { LogRecord } from '@tradewind/log/port.ts';
import type { Folded, Known } from '../fold/changes.ts';

/** A batch that is folded, and not yet committed. */
export interface FoldedAhead<Batch> {
  batch: Batch;
  known: Known;
  folded: Folded;
  /** The batch is right only if the writer's last commit is this one. */
  follows: object;
}

/**
 * Lets the only writer of a generation fold a batch while the one before it is being committed. The store may or may not show that
 * commit yet, so its changes are laid over what is loaded. If it fails, the later batch is folded again.
 */
export class Lookahead<Batch extends { records: LogRecord[] }> {
  #lastCommit: object = {};
  #next: FoldedAhead<Batch> | undefined;
  #committing: Folded | undefined;

  /** Whether the changes of the running write are known, so that the next batch need not wait for it. */
  get isOpen(): boolean {
    return this.#committing?.kept.length === 0;
  }

  /** Folds a batch for `take`. Either `isOpen` holds, or no write is running. */
  async fold(batch: Batch, load: () => Promise<Known>, fold: (known: Known) => Promise<Folded>): Promise<void> {
    const committing = this.#committing;
    const follows = committing ?? this.#lastCommit;
    const known = await load();
    if (committing) layOver(known, committing);
    this.#next = { batch, known, folded: await fold(known), follows };
  }

  /** Returns the fold of exactly these records, if it is complete and still right. The caller commits it, and then calls `end`. */
  take(records: LogRecord[]): FoldedAhead<Batch> | undefined {
    const next = this.#next;
    this.#next = undefined;
    if (next?.batch.records !== records || next.follows !== this.#lastCommit) return undefined;
    if (next.folded.count < records.length) return undefined;
    this.#committing = next.folded;
    return next;
  }

  end(): void {
    this.#committing = undefined;
  }

  /** Notes each commit of the writer. */
  noteCommit(changes: object): void {
    this.#lastCommit = changes;
  }
}

function layOver(known: Known, { rows, streams }: Folded): void {
  for (const { key, after } of streams) known.streams.set(key, after);
  for (const { key, after } of rows) {
    if (after === undefined) known.rows.delete(key);
    else known.rows.set(key, after);
  }
}
