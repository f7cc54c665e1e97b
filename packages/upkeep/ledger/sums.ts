import type { Counts } from './tables.ts';

/** The stored form of one key's counts. An index stands for each count's name, since most keys use the same names. */
type Pairs = [index: number, count: number][];

/** The totals of the counts, such as `judged`, that all keys of a saved table got in their latest verdicts. */
export class Sums {
  readonly #indexes = new Map<string, number>();
  readonly #sums: number[] = [];

  /** @param text what `toText` has returned. */
  constructor(text: string) {
    for (const [name, sum] of JSON.parse(text) as [string, number][]) this.#sums[this.#indexOf(name)] = sum;
  }

  /**
   * Takes a key's former counts out of the sums, and adds its new ones.
   * @param before what this method has returned for the key last time, or `[]`.
   */
  replace(before: string, counts: Counts): string {
    const pairs: Pairs = Object.entries(counts).map(([name, count = 0]) => [this.#indexOf(name), count]);
    for (const [index, count] of JSON.parse(before) as Pairs) this.#sums[index] = (this.#sums[index] ?? 0) - count;
    for (const [index, count] of pairs) this.#sums[index] = (this.#sums[index] ?? 0) + count;
    return JSON.stringify(pairs);
  }

  byName(): Counts {
    return Object.fromEntries(this.#entries());
  }

  toText(): string {
    return JSON.stringify(this.#entries());
  }

  clear(): void {
    this.#sums.fill(0);
  }

  #entries(): [name: string, sum: number][] {
    return [...this.#indexes].map(([name, index]) => [name, this.#sums[index] ?? 0]);
  }

  #indexOf(name: string): number {
    const index = this.#indexes.get(name) ?? this.#indexes.size;
    this.#indexes.set(name, index);
    return index;
  }
}
