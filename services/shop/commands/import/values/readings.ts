/** What a text means by each of two ways to read it; undefined where it means nothing. */
export type Readings<Way extends string, Value> = { [way in Way]?: Value | undefined };

/** A text that means one thing the one way and another the other. */
export interface Doubt {
  line: number;
  text: string;
}

/** Finds out which way the texts of a column are to be read, by those that can be read one way only. */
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

  /** The way to read all of them; undefined where each can be told by itself; or the first that cannot be told. */
  decide(): Way | undefined | Doubt {
    const [way] = this.#seen;
    return this.#seen.size === 1 ? way : this.#doubt;
  }
}

/** What a text means, read as decided. */
export function resolve<Way extends string, Value>(
  readings: Readings<Way, Value>,
  way: Way | undefined,
): Value | undefined {
  const values = way === undefined ? Object.values<Value | undefined>(readings) : [readings[way]];
  return values.find((value) => value !== undefined);
}
