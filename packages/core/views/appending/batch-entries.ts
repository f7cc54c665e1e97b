import type { Step } from '../fold/step.ts';

interface Entry {
  key: string;
  row: string;
}

/** What a batch does to a view that appends. The keys are scoped keys. */
export interface Appended {
  /** The keys whose stored entries are deleted, before any is added. */
  cleared: string[];
  added: Entry[];
}

/** The entries that a batch adds. No stored entry is needed to work them out. */
export class BatchEntries {
  readonly #cleared = new Set<string>();
  readonly #added = new Map<string, Entry[]>();

  /** Adds the entry of an event, if its handler returns one. If that throws, nothing has changed. */
  apply({ key, apply }: Step): void {
    const row = apply(undefined);
    if (row !== undefined) this.#added.getOrInsert(key, []).push({ key, row });
  }

  remove(key: string): void {
    this.#cleared.add(key);
    this.#added.delete(key);
  }

  /** @returns undefined if the batch neither adds nor deletes an entry */
  toChanges(): Appended | undefined {
    if (this.#cleared.size + this.#added.size === 0) return undefined;
    return { cleared: [...this.#cleared], added: [...this.#added.values()].flat() };
  }
}
