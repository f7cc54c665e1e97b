import path from 'node:path';
import { locate } from '@tradewind/run/loader/faults/describe-fault.ts';
import type { Breach } from '@tradewind/simulation/checks/breach.ts';
import type { SeedOutcome, SeedPlan } from '@tradewind/simulation/scenario.ts';
import { shrink } from '@tradewind/simulation/shrink/shrink.ts';
import { keepRelevant } from '@tradewind/simulation/story/relevance.ts';
import { tellStory, type StoryLine } from '@tradewind/simulation/story/story.ts';
import { withNewPaths } from '../old-version.ts';
import type { LoadedScenario } from './load-scenario.ts';
import type { Examined, Shrunk } from './messages.ts';

const MAX_SHRINK_RUNS = 600;

export interface Examination {
  seed: number;
  /** Plays a plan of the scenario. */
  run(plan: SeedPlan, options?: { traced?: boolean }): Promise<SeedOutcome>;
  /** Whether to shrink a breach. It is called after the seed was played. */
  shrinks(): boolean;
  /** Is told of the breach before it is shrunk, which can take minutes. */
  onBreach(breach: Breach): void;
  onShrinking(tried: number): void;
}

/** Plays a seed twice to check that it is deterministic, and shrinks its first breach. */
export async function examine(loaded: LoadedScenario, examination: Examination): Promise<Examined> {
  const plan = loaded.scenario.createPlan(examination.seed);
  const first = await examination.run(plan, { traced: true });
  const second = await examination.run(plan, { traced: true });
  // `moments`, the raw material of the story, is dropped: it holds errors that the user's code threw, which may not be
  // cloneable for another thread.
  const outcome = { ...first, moments: [] };
  const examined = { scenario: loaded.name, outcome };
  const differs = findDifference(...([first, second].map((each) => linesOf(loaded, each)) as [string[], string[]]));
  if (differs) return { ...examined, differs };
  const [breach] = outcome.breaches;
  if (!breach || !examination.shrinks()) return examined;
  examination.onBreach(breach);
  return { ...examined, shrunk: await shrinkBreach(loaded, plan, breach, examination) };
}

async function shrinkBreach(
  loaded: LoadedScenario,
  broken: SeedPlan,
  breach: Breach,
  { run, onShrinking }: Examination,
): Promise<Shrunk> {
  const { scenario } = loaded;
  const most = breach.invariant === 'the-set-up-works' ? 0 : MAX_SHRINK_RUNS;
  const { plan, tried } = await shrink({ ...scenario, run }, broken, breach, { most, onRun: onShrinking });
  const again = await run(plan, { traced: true });
  const withReads = ['visits-succeed', 'no-internal-error', 'the-set-up-works'].includes(breach.invariant);
  const last = again.breaches.find(({ invariant }) => invariant === breach.invariant) ?? breach;
  const { kept, leftOut } = keepRelevant(again.moments ?? [], last);
  const whole = storyOf(loaded, again.moments, withReads);
  return {
    breach: last,
    tried,
    plan: [
      scenario.describe(plan),
      ...plan.faults.map((fault) => `fault ${JSON.stringify(fault)}`),
      ...plan.steps.map((step) => `step  ${JSON.stringify(step)}`),
    ],
    story: storyOf(loaded, kept, withReads),
    leftOut: leftOut.filter((id) => whole.some(({ text }) => text.startsWith(`${id}: `))),
    trace: again.lines ?? [],
  };
}

function storyOf(
  { system, old }: LoadedScenario,
  moments: SeedOutcome['moments'] = [],
  withReads: boolean,
): StoryLine[] {
  const locateIn = (error: unknown) => {
    const place = locate(error);
    return place && old ? withNewPaths(path.resolve(place), old) : place;
  };
  return system ? tellStory(system, moments, { withReads, locate: locateIn }) : [];
}

/**
 * Returns the lines by which two runs are compared: the trace's hash, and the story, which has data that the hash does
 * not cover.
 */
function linesOf(loaded: LoadedScenario, outcome: SeedOutcome): string[] {
  return [...storyOf(loaded, outcome.moments, true).map(({ who, text }) => `${who} ${text}`), `trace ${outcome.hash}`];
}

function findDifference(first: string[], second: string[]): [string, string] | undefined {
  const at = first.findIndex((line, index) => line !== second[index]);
  return at < 0 ? undefined : [first[at] ?? '', second[at] ?? ''];
}
