import type { OutlastedOutage } from '@tradewind/core/sagas/outages.ts';
import type { Breach } from '@tradewind/simulation/checks/breach.ts';
import type { ReleaseRules } from '@tradewind/simulation/releases/plan.ts';
import type { SeedOutcome } from '@tradewind/simulation/scenario.ts';
import type { StoryLine } from '@tradewind/simulation/story/story.ts';
import type { OldVersion } from '../old-version.ts';
import type { Escape } from './real-world.ts';

/** An upgrade from an old version, which each seed plays. */
export interface Release extends ReleaseRules {
  old: OldVersion;
}

/** A scenario of the declared system, or one that needs no system: the export `scenario` of the module at `url`. */
export type ScenarioChoice = 'platform' | 'restores' | { name: string; url: string };

/** A module whose export `preload` a thread calls with `data`, before the thread loads its scenarios. */
export interface Preload {
  url: string;
  data: unknown;
}

/** The data that a simulation thread is started with. */
export interface ThreadSetup {
  /** The file that declares the system. */
  file: string;
  /** The scenarios that the thread plays for each seed. */
  scenarios: readonly ScenarioChoice[];
  preload?: Preload | undefined;
  release?: Release | undefined;
}

/** A thread's result for one scenario of a seed. */
export interface ScenarioResult {
  scenario: string;
  outcome: SeedOutcome;
  cpuMs: number;
  /** False for a scenario that needs no system. */
  playsSystem: boolean;
}

/** One scenario of a seed, played twice with its trace. */
export interface Examined {
  scenario: string;
  outcome: SeedOutcome;
  /** The first line at which the two runs' stories differ, as each run has it. */
  differs?: [string, string];
  /** The shrunk form of the first breach, if shrinking was asked for. */
  shrunk?: Shrunk;
  /** How long an outage each saga of the system outlasts. */
  outages?: OutlastedOutage[];
}

export interface Shrunk {
  breach: Breach;
  /** The number of runs that shrinking took. */
  tried: number;
  /** The smallest plan that still causes the breach, as lines of text. */
  plan: string[];
  /** The failure report. It is empty for a scenario without one, where `trace` is shown instead. */
  story: StoryLine[];
  /** The sagas and aggregates that the story leaves out, since they have no part in the breach. */
  leftOut: string[];
  trace: string[];
}

/** The jobs that a simulation thread accepts, each with its input and result. */
export interface Jobs {
  play(seed: number): Promise<ScenarioResult[]>;
  examine(request: { seed: number; shrinks: boolean }): Promise<Examined[]>;
}

export type JobRequest = { [Name in keyof Jobs]: { job: Name; input: Parameters<Jobs[Name]>[0] } }[keyof Jobs];

export type ThreadMessage =
  | { type: 'done'; output: unknown; escapes: Escape[] }
  /** This breach is about to be shrunk. */
  | { type: 'breach'; breach: Breach }
  | { type: 'shrinking'; tried: number }
  /** The system cannot be loaded. */
  | { type: 'refused'; message: string };
