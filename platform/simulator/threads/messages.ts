import type { Breach } from '@tradewind/simulation/checks/breach.ts';
import type { ScenarioName, SeedOutcome } from '@tradewind/simulation/scenario.ts';
import type { StoryLine } from '@tradewind/simulation/story/story.ts';
import type { Patch } from '../mutants/mutant.ts';
import type { Escape } from './real-world.ts';

/** What a thread is started with. */
export interface ThreadSetup {
  /** Of the system. */
  file: string;
  /** What it plays of each seed. */
  scenarios: readonly ScenarioName[];
  /** Applied to the sources before they are loaded. */
  patches?: readonly Patch[];
}

/** What a thread gives for each scenario of a seed. */
export interface ScenarioResult {
  scenario: ScenarioName;
  outcome: SeedOutcome;
  cpuMs: number;
}

/** One scenario of a seed, played twice with its trace. */
export interface Examined {
  scenario: ScenarioName;
  outcome: SeedOutcome;
  /** The first lines of their stories in which the two runs differ. */
  differs?: [string, string];
  /** Of the first breach, if that was asked for. */
  shrunk?: Shrunk;
}

export interface Shrunk {
  breach: Breach;
  /** How many runs it took. */
  tried: number;
  /** The smallest plan, a line for each of its parts. */
  plan: string[];
  /** Empty for a scenario that has none: `trace` stands for it. */
  story: StoryLine[];
  trace: string[];
}

/** By the name of each job, what it is given and what it gives. */
export interface Jobs {
  play(seed: number): Promise<ScenarioResult[]>;
  examine(request: { seed: number; shrinks: boolean }): Promise<Examined[]>;
}

export type JobRequest = { [Name in keyof Jobs]: { job: Name; input: Parameters<Jobs[Name]>[0] } }[keyof Jobs];

export type ThreadMessage =
  | { type: 'done'; output: unknown; escapes: Escape[] }
  | { type: 'shrinking'; tried: number }
  /** The system cannot be loaded. */
  | { type: 'refused'; message: string };
