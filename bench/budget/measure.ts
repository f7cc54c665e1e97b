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

/** Counts the work of a feature. Unless the first round is enough, each count is the median of three. */
export async function measure(site: Site, load: Load, isEnough: (first: Measured) => boolean): Promise<Measurement> {
  const { things = 1 } = load;
  let call = await playRound(site, load);
  const first = totalOf(call, things);
  const rounds = [first];
  const wanted = isEnough({ counts: first, things }) ? 1 : ROUNDS;
  while (rounds.length < wanted) {
    call = await playRound(site, load);
    rounds.push(totalOf(call, things));
  }
  load.close?.();
  const counts: Counts = {};
  for (const [column] of entriesOf(first)) counts[column] = summarize(rounds.map((each) => each[column] ?? 0)).median;
  return { counts, things, call };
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
