import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Log } from '@tradewind/log/port.ts';
import type { Generations, CandidateBuild } from '../read-model/generations.ts';
import { readModelErrors } from '../read-model/errors.ts';
import type { Position } from '../read-model/projection.ts';
import { CatchUp, type CatchUpOptions } from './catch-up.ts';
import { recordProgress, recordDiscard, recordComparison, restartFromScratch } from '@tradewind/views/rebuild/state.ts';
import type { RebuildState } from '../read-model/comparison.ts';

/** How often the switch is tried before the rebuild fails because live consumers are always ahead. */
const MAX_ROUNDS = 50;
const PROGRESS_INTERVAL_MS = 500;

export interface RebuildParts {
  generations: Generations;
  build: CandidateBuild;
  log: Log;
  clock: Clock;
}

export interface RebuildOptions extends Omit<CatchUpOptions, 'onProgress'> {
  /** Whether a redrive gave the live generation events that the candidate lacks. Called while writers are blocked. */
  stale?: () => Promise<boolean>;
}

/** Thrown when the stored state no longer asks for this rebuild. */
export class RebuildAborted extends Error {
  override readonly name = 'RebuildAborted';
}

/**
 * Builds the candidate that the stored state asks for, or continues it: catches up with the live generation, which goes
 * on meanwhile, compares the two, and switches.
 * @returns the final state: `done` or `differs`.
 * @throws CodedError `log-too-short` · `message-from-the-future` · `nothing-retired` · what the ports throw · the
 *   signal's reason · RebuildAborted, also if the candidate is stale and must be built again. The live generation then
 *   stays, and so does the candidate: another call continues with it.
 */
export async function rebuild(parts: RebuildParts, options: RebuildOptions = {}): Promise<RebuildState> {
  const { build, log, clock } = parts;
  await build.prepare();
  const noted = createProgressRecorder(parts);
  const catchUp = new CatchUp(build, log, { ...options, onProgress: (records) => noted.progress(records) });
  const follow = async (live?: Position[]): Promise<void> => {
    const stands = await build.positions();
    noted.standing(stands);
    await catchUp.run(stands.candidate, live ?? stands.live);
  };
  await follow();
  for (let round = 0; round < MAX_ROUNDS; round += 1) {
    options.signal?.throwIfAborted();
    await build.compare();
    await follow();
    let stale = false;
    const followed = async (live: Position[]): Promise<void> => {
      await follow(live);
      stale = (await options.stale?.()) === true;
    };
    const ended = await noted.silently(() =>
      build.switchOver(followed, (is, comparison) =>
        stale
          ? restartFromScratch(is)
          : recordComparison({ ...is, ...noted.sums() }, comparison, clock.now(), 'orders'),
      ),
    );
    if (ended?.state === 'running' || ended?.state === 'discarding') throw new RebuildAborted();
    if (ended) return ended;
  }
  throw readModelErrors.error('position-moved', 'Live consumers are always too far ahead.');
}

/** Drops the candidate. */
export function discardCandidate({ build, clock }: Pick<RebuildParts, 'build' | 'clock'>): Promise<void> {
  return build.discard((is) => recordDiscard(is, clock.now()));
}

interface RebuildProgress {
  records: number;
  total: number;
}

/** Stores the progress from time to time, and notices when the rebuild is no longer wanted. */
function createProgressRecorder({ generations, clock }: RebuildParts) {
  let sums: RebuildProgress = { records: 0, total: 0 };
  let due = clock.elapsed();
  let silent = false;
  return {
    sums: () => sums,
    /** Runs `work` without storing progress, since during a switch the blocked writers may use every connection. */
    async silently<Result>(work: () => Promise<Result>): Promise<Result> {
      silent = true;
      return work().finally(() => {
        silent = false;
      });
    },
    standing({ candidate, live }: { candidate: Position[]; live: Position[] }) {
      sums = { records: sumPositions(candidate), total: Math.max(sumPositions(candidate), sumPositions(live)) };
    },
    async progress(records: number): Promise<void> {
      sums = { records: sums.records + records, total: Math.max(sums.total, sums.records + records) };
      if (silent || clock.elapsed() < due) return;
      due = clock.elapsed() + PROGRESS_INTERVAL_MS;
      const { revision, state } = await generations.loadState();
      if (state.state !== 'running') throw new RebuildAborted();
      await generations.saveState(recordProgress(state, sums), revision);
    },
  };
}

function sumPositions(positions: Position[]): number {
  return positions.reduce((all, { next }) => all + next, 0);
}
