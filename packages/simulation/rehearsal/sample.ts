import { hash } from 'node:crypto';

export interface SampleOptions {
  percent: number;
  /** Another seed chooses other aggregates and rows. */
  seed: number;
}

/** The first ids of each part are always taken, so that a small part is not missed. */
const ALWAYS_TAKEN = 100;

/** Chooses aggregates and rows by their ids. The same id gets the same answer in both versions, and in each run. */
export class Sample {
  readonly #options: SampleOptions | undefined;
  readonly #first = new Map<string, Set<string>>();

  /** @param options undefined to take everything */
  constructor(options: SampleOptions | undefined) {
    this.#options = options;
  }

  has(part: string, id: string): boolean {
    if (!this.#options) return true;
    const first = this.#first.get(part) ?? new Set();
    if (first.size < ALWAYS_TAKEN) this.#first.set(part, first.add(id));
    if (first.has(id)) return true;
    const { percent, seed } = this.#options;
    return Number.parseInt(hash('sha1', `${seed} ${id}`).slice(0, 8), 16) < (percent / 100) * 2 ** 32;
  }
}
