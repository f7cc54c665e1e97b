import type { StateTable } from './tables.ts';

const PAGE = 32;

/** The newest keys of one correlation id, and how many full pages of keys came before them. */
export interface KeyPage {
  keys: string[];
  pages: number;
}

/**
 * Maps each correlation id to the invariant's keys that its events touched. An id may have any number of keys, so they
 * are stored in pages.
 */
export class Correlations {
  readonly #table: StateTable<KeyPage>;

  constructor(table: StateTable<KeyPage>) {
    this.#table = table;
  }

  add(id: string, key: string): void {
    const { keys, pages } = this.#table.get(` ${id}`) ?? { keys: [], pages: 0 };
    if (keys.includes(key)) return;
    if (keys.length < PAGE) return this.#table.set(` ${id}`, { keys: [...keys, key], pages });
    this.#table.set(`${pages} ${id}`, { keys, pages });
    this.#table.set(` ${id}`, { keys: [key], pages: pages + 1 });
  }

  /** Lists the keys of an id. A key may come more than once. */
  *keysOf(id: string): Iterable<string> {
    const { keys = [], pages = 0 } = this.#table.get(` ${id}`) ?? {};
    yield* keys;
    for (let page = 0; page < pages; page += 1) yield* this.#table.get(`${page} ${id}`)?.keys ?? [];
  }
}
