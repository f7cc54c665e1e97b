// A process that plays and shrinks trials for a search. Printed systems stay loaded, so a search replaces it from time to time.
import { Session } from 'node:inspector/promises';
import type { Finding } from '../oracles/observed.ts';
import type { Outcome, Trial } from '../play/trial.ts';
import { toReach, type Reach } from './reach.ts';
import type { Shrunk } from './shrink.ts';

export interface Jobs {
  play(trial: Trial): Promise<Outcome & { cpuMs: number }>;
  shrink(input: { trial: Trial; finding: Finding }): Promise<Shrunk>;
  /** Says which functions of `packages/core` this process has called. */
  reach(nothing: null): Promise<Reach>;
}

export type PlayerMessage = { output: unknown } | { runs: number };

/** The project in which the package is installed, if the trials run under `serve`. */
const installed = process.argv[2];
const MOST_SHRINKING_RUNS = 700;

// Only functions that are compiled from here on are counted, so the product is imported afterwards.
const session = new Session();
session.connect();
await session.post('Profiler.enable');
await session.post('Profiler.startPreciseCoverage', { callCount: false, detailed: false });
const { playSimulated } = await import('../play/simulated/play.ts');
const { shrink } = await import('./shrink.ts');
const post = (message: PlayerMessage) => process.send!(message);

// A run makes thousands of errors, whose stacks are rarely read.
Error.stackTraceLimit = 3;

async function play(trial: Trial): Promise<Outcome> {
  if (installed) return (await import('../play/served/play.ts')).playServed(trial, installed);
  const { observed, ...outcome } = await playSimulated(trial);
  return outcome;
}

const jobs: Jobs = {
  async play(trial) {
    const before = process.cpuUsage();
    const outcome = await play(trial).catch((error: Error): Outcome => {
      const finding = { oracle: 'the-search-itself', part: '', detail: String(error.stack) };
      return { findings: [finding], counts: {}, used: [] };
    });
    const { user, system } = process.cpuUsage(before);
    return { ...outcome, cpuMs: (user + system) / 1_000 };
  },
  shrink: ({ trial, finding }) =>
    shrink(trial, finding, { play, mostRuns: MOST_SHRINKING_RUNS, onRun: (runs) => post({ runs }) }),
  reach: async () => toReach((await session.post('Profiler.takePreciseCoverage')).result),
};

process.on('message', async ({ job, input }: { job: keyof Jobs; input: never }) =>
  post({ output: await jobs[job](input) }),
);
post({ output: 'ready' });
