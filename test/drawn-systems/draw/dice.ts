import { seededRandom } from '@tradewind/chassis/random/seeded.ts';

/** How often an option is present in a seed that has not switched it off. So an option is absent in four uses of five. */
const USUAL_CHANCE = 0.4;

/** The random choices of one seed. Each seed switches off half of all features, so that the rare ones meet (swarm testing). */
export class Dice {
  readonly #seed: string;
  readonly #random;
  readonly #features = new Map<string, boolean>();

  constructor(seed: string) {
    this.#seed = seed;
    this.#random = seededRandom(seed);
  }

  between(least: number, most: number): number {
    return least + Math.floor(this.#random.next() * (most - least + 1));
  }

  chance(share: number): boolean {
    return this.#random.next() < share;
  }

  /** @throws RangeError if there is nothing to pick */
  pick<const Item>(items: readonly Item[]): Item {
    if (items.length === 0) throw new RangeError('nothing to pick');
    return items[this.between(0, items.length - 1)]!;
  }

  shuffle<Item>(items: readonly Item[]): Item[] {
    const left = [...items];
    return items.map(() => left.splice(this.between(0, left.length - 1), 1)[0]!);
  }

  times<Item>(least: number, most: number, make: (index: number) => Item): Item[] {
    return Array.from({ length: this.between(least, most) }, (_, index) => make(index));
  }

  /** Whether this seed has a feature at all. */
  has(feature: string): boolean {
    return this.#features.getOrInsertComputed(feature, () => seededRandom(`${this.#seed}:${feature}`).next() < 0.5);
  }

  /** Draws an option that is either true or absent. */
  flag(feature: string, share = USUAL_CHANCE): true | undefined {
    return (this.has(feature) && this.chance(share)) || undefined;
  }

  /** Draws an option with a value. */
  maybe<Value>(feature: string, make: () => Value, share = USUAL_CHANCE): Value | undefined {
    return this.flag(feature, share) && make();
  }

  /** Draws an option that has one of these values, and is absent if there are none. */
  oneOf<const Value>(feature: string, values: readonly Value[], share = USUAL_CHANCE): Value | undefined {
    return values.length > 0 ? this.maybe(feature, () => this.pick(values), share) : undefined;
  }
}
