import { seededRandom } from '@tradewind/chassis/random/seeded.ts';

export type Dice = ReturnType<typeof createDice>;

/** Creates the random choices of one seed. */
export function createDice(seed: string) {
  const random = seededRandom(seed);
  const between = (low: number, high: number) => low + Math.floor(random.next() * (high - low + 1));
  const chance = (share: number) => random.next() < share;
  return {
    between,
    chance,
    pick: <T>(among: readonly T[]): T => among[between(0, among.length - 1)]!,
    some: <T>(among: readonly T[]): T[] => among.filter(() => chance(0.5)),
    times: <T>(length: number, make: (at: number) => T): T[] => Array.from({ length }, (_, at) => make(at)),
  };
}
