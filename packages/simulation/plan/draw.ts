import type { Random } from '@tradewind/chassis/random.ts';

/** Returns a whole number from `least` to `most`, both included. */
export function between(random: Random, least: number, most: number): number {
  return least + Math.floor(random.next() * (most - least + 1));
}

export function oneOf<T>(random: Random, all: readonly T[]): T {
  const chosen = all[Math.floor(random.next() * all.length)];
  if (chosen === undefined) throw new RangeError('nothing to choose from');
  return chosen;
}

export function shuffle<T>(random: Random, all: readonly T[]): T[] {
  return all
    .map((each) => ({ each, by: random.next() }))
    .sort((a, b) => a.by - b.by)
    .map(({ each }) => each);
}

export function chance(random: Random, probability: number): boolean {
  return random.next() < probability;
}

/** Picks a name at random, with a probability proportional to its weight. */
export function weighted<Name extends string>(random: Random, weights: Record<Name, number>): Name {
  const all = Object.entries(weights) as [Name, number][];
  let at = random.next() * all.reduce((sum, [, weight]) => sum + weight, 0);
  for (const [name, weight] of all) {
    if (at < weight) return name;
    at -= weight;
  }
  return oneOf(random, all)[0];
}

/**
 * Varies weights for one seed, as swarm testing does: about half of the names are switched off, and the others are skewed.
 * A bug that needs much of one thing, or none of another, hardly ever meets an even mix. One seed in four keeps the mix.
 */
export function swarm<Name extends string>(random: Random, weights: Record<Name, number>): Record<Name, number> {
  if (chance(random, 0.25)) return weights;
  const kept = weighted(random, weights);
  const varied = (Object.entries(weights) as [Name, number][]).map(([name, weight]) => [
    name,
    chance(random, 0.5) || name === kept ? weight * 4 ** random.next() : 0,
  ]);
  return Object.fromEntries(varied) as Record<Name, number>;
}

/** All steps begin within this time after the set-up. */
const WORKLOAD_MS = 6_000;
/** Half of all steps and faults come just after one of these times, so that they overlap. */
export const BURSTS_AT_MS = [500, 2_000, 4_000];

/** Draws the random start time of a step. */
export function drawInstant(random: Random): number {
  return chance(random, 0.5) ? between(random, 0, WORKLOAD_MS) : oneOf(random, BURSTS_AT_MS) + between(random, 0, 60);
}
