/** The value of a text under each of two formats, such as decimal point and decimal comma; undefined where invalid. */
export type Readings<Way extends string, Value> = { [way in Way]?: Value | undefined };

/** An ambiguous text, which has a different value under each way of reading it. */
export interface Ambiguity {
  line: number;
  text: string;
}

/** Detects which of two formats a column uses, such as day first or month first, from the cells that fit only one. */
export class ColumnReading<Way extends string> {
  readonly #ways: readonly [Way, Way];
  readonly #seen = new Set<Way>();
  #ambiguity: Ambiguity | undefined;

  constructor(ways: readonly [Way, Way]) {
    this.#ways = ways;
  }

  add(readings: Readings<Way, number>, text: string, line: number): void {
    const [one, other] = this.#ways;
    if (readings[one] === readings[other]) return;
    if (readings[one] === undefined) this.#seen.add(other);
    else if (readings[other] === undefined) this.#seen.add(one);
    else this.#ambiguity ??= { line, text };
  }

  /** Whether a cell fits only this way. */
  hasSeen(way: Way): boolean {
    return this.#seen.has(way);
  }

  /**
   * Returns the column's format if its cells point to exactly one. Otherwise it returns the first ambiguous cell, or
   * undefined if no cell is ambiguous.
   */
  decide(): Way | undefined | Ambiguity {
    const [way] = this.#seen;
    return this.#seen.size === 1 ? way : this.#ambiguity;
  }
}

/** Returns a text's value under the chosen way of reading. */
export function resolve<Way extends string, Value>(
  readings: Readings<Way, Value>,
  way: Way | undefined,
): Value | undefined {
  const values = way === undefined ? Object.values<Value | undefined>(readings) : [readings[way]];
  return values.find((value) => value !== undefined);
}
