/** The value of a text under each of two ways to read it; undefined where it is invalid. */
export type Readings<Way extends string, Value> = { [way in Way]?: Value | undefined };

/** An ambiguous text, which has a different value under each way of reading it. */
export interface Doubt {
  line: number;
  text: string;
}

/** Finds out how a column's texts are to be read, from those that can be read in only one way. */
export class ColumnReading<Way extends string> {
  readonly #ways: readonly [Way, Way];
  readonly #seen = new Set<Way>();
  #doubt: Doubt | undefined;

  constructor(ways: readonly [Way, Way]) {
    this.#ways = ways;
  }

  add(readings: Readings<Way, number>, text: string, line: number): void {
    const [one, other] = this.#ways;
    if (readings[one] === readings[other]) return;
    if (readings[one] === undefined) this.#seen.add(other);
    else if (readings[other] === undefined) this.#seen.add(one);
    else this.#doubt ??= { line, text };
  }

  /**
   * Returns the way to read the whole column; undefined if each text is unambiguous by itself; or else the first
   * ambiguous text.
   */
  decide(): Way | undefined | Doubt {
    const [way] = this.#seen;
    return this.#seen.size === 1 ? way : this.#doubt;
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
