import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { summarize } from '../statistics.ts';
import type { Measured } from './compare.ts';
import { entriesOf, type Counts, type Sample } from './counts.ts';
import { estimate, totalOf } from './estimate.ts';
import type { Load } from './loads/load.ts';
import type { Site } from './site.ts';

const ROUNDS = 3;

export interface Measurement extends Measured {
  /** The work of one call in the last round, by its origin. */
  call: Sample;
}

/** Counts the work of a feature until one round is enough. If none of three is, each count is their median. */
export async function measure(site: Site, load: Load, isEnough: (round: Measured) => boolean): Promise<Measurement> {
  const { things = 1 } = load;
  const rounds: Counts[] = [];
  for (;;) {
    const call = await playRound(site, load);
    const counts = totalOf(call, things);
    if (isEnough({ counts, things })) return { counts, things, call };
    rounds.push(counts);
    if (rounds.length === ROUNDS) return { counts: medianOf(rounds), things, call };
  }
}

function medianOf(rounds: Counts[]): Counts {
  const counts: Counts = {};
  for (const [column] of rounds.flatMap((round) => entriesOf(round)))
    counts[column] ??= summarize(rounds.map((round) => round[column] ?? 0)).median;
  return counts;
}

/** Calls a feature at its steady pace. @returns the work of one call */
async function playRound(site: Site, load: Load): Promise<Sample> {
  const { counted = 16, warmUps = Math.ceil(counted / 4) } = load;
  const ids = Array.from({ length: warmUps + counted }, () => randomUUID());
  const samples: Sample[] = [];
  await site.settled;
  await site.vacuum();
  await site.sample();
  let dueAt = performance.now();
  for (const id of ids) {
    await load.call(id);
    dueAt = Math.max(dueAt + load.slotMs, performance.now());
    await sleep(Math.max(0, dueAt - performance.now()));
    samples.push(await site.sample(load.services));
  }
  await load.verify?.(ids);
  return estimate(samples.slice(warmUps));
}
