import type { Log } from '@tradewind/log/port.ts';
import type { Attempt } from '@tradewind/views/rebuild/attempt.ts';
import { rebuildErrors } from '@tradewind/views/rebuild/errors.ts';
import type { Rebuildable } from '@tradewind/views/rebuild/port.ts';
import { isPending, recordDiscard } from '@tradewind/views/rebuild/state.ts';
import type { Comparison, RebuildState } from '../read-model/comparison.ts';
import { readModelErrors } from '../read-model/errors.ts';
import type { CandidateBuild, GenerationName, Generations } from '../read-model/generations.ts';
import { createFollower, type CatchUpOptions } from './catch-up.ts';

/** How often the switch is tried before the rebuild fails because live consumers are always ahead. */
const MAX_ROUNDS = 50;
/** The most attempts to update the stored state, which other processes may change at the same time. */
const MAX_ATTEMPTS = 20;

/** Fits the generations of the read model to the port of the toolkit's `RebuildWorker`. */
export function rebuildable(generations: Generations, log: Log, options: CatchUpOptions = {}): Rebuildable<Comparison> {
  return {
    change: (to) =>
      changeState(generations, async (is) => {
        const list = await generations.list();
        const has = (name: GenerationName) => list.some((each) => each.name === name);
        return to(is, { candidate: has('candidate'), retired: has('retired') });
      }),
    dropRetired: () => generations.dropRetired(),
    async reconcile(work) {
      if (isPending((await generations.loadState()).state)) await work();
      return 'watchful';
    },
    async claim() {
      const build = await generations.claim();
      if (!build) return undefined;
      const stored = await generations.loadState().catch(async (error: unknown) => {
        await build.release();
        throw error;
      });
      return {
        state: stored.state.state,
        change: (to) => changeState(generations, to),
        build: (attempt) => buildAndSwitch(build, attempt, log, options),
        discard: (now) => build.discard((is) => recordDiscard(is, now)),
        release: () => build.release(),
      };
    },
  };
}

/** Catches up with the live generation, which goes on meanwhile. Its writers wait only for the last records. */
async function buildAndSwitch(
  build: CandidateBuild,
  attempt: Attempt<Comparison>,
  log: Log,
  options: CatchUpOptions,
): Promise<RebuildState> {
  await build.prepare();
  const { candidate, live } = await build.positions();
  const follower = createFollower(build, candidate, log, options);
  await attempt.follow(follower, live);
  for (let round = 0; round < MAX_ROUNDS; round += 1) {
    await build.compare();
    await attempt.follow(follower, (await build.positions()).live);
    const ended = await build.switchOver(
      (last) => attempt.follow(follower, last, { silent: true }).then(() => attempt.checkNoRedrive()),
      (is, comparison) => attempt.judge(is, comparison, 'orders'),
    );
    if (ended) return ended;
  }
  throw readModelErrors.error('position-moved', 'Live consumers are always too far ahead.');
}

async function changeState(
  generations: Generations,
  to: (is: RebuildState) => RebuildState | Promise<RebuildState>,
): Promise<RebuildState> {
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
    const { revision, state } = await generations.loadState();
    const next = await to(state);
    if (next === state || (await generations.saveState(next, revision))) return next;
  }
  throw rebuildErrors.error('rebuild-running', 'Its state changes faster than it can be asked for.');
}
