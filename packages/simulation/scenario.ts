import type { Breach } from './checks/breach.ts';
import type { Moment } from './story/moment.ts';

/** What a seed decides in advance. Steps and faults can be left out one by one. */
export interface SeedPlan {
  readonly seed: number;
  readonly steps: readonly object[];
  readonly faults: readonly object[];
}

/** What a run of one plan gave. */
export interface SeedOutcome {
  seed: number;
  breaches: Breach[];
  /** Hash of the trace: equal runs have equal hashes. */
  hash: string;
  /** How much happened, by what it is. */
  counts: Record<string, number>;
  /** How often each kind of fault took effect. */
  faults: Record<string, number>;
  /** Virtual time of the whole run. */
  simulatedMs: number;
  /** Virtual time from the end of the last fault until nothing was in flight. */
  drainedMs?: number;
  /** The trace, when it was asked for. */
  lines?: string[];
  moments?: ({ atMs: number } & Moment)[];
  /** How often each answer was given and each event was stored, as `POST /rooms 200` and `rooms.Added`. */
  seen?: Record<string, number>;
  /** For each fault of the plan, the operations that it hit. */
  hits?: string[][];
  /** The names of the requests that a plan may leave out. */
  optional?: string[];
}

/** Plays a plan. @returns its outcome if that still has the breach, and there are runs left */
export type Trial<P extends SeedPlan> = (plan: P) => Promise<SeedOutcome | undefined>;

/** Something that every seed plays. */
export interface Scenario<P extends SeedPlan = SeedPlan> {
  createPlan(seed: number): P;
  run(plan: P, options?: { traced?: boolean }): Promise<SeedOutcome>;
  /** Makes a plan smaller from which no step and no fault can simply be left out. */
  shrinkRest?(plan: P, trial: Trial<P>, breach: Breach): Promise<P>;
  /** What a plan has besides steps and faults. */
  describe(plan: P): string;
}

export const scenarioNames = ['platform', 'calls'] as const;
export type ScenarioName = (typeof scenarioNames)[number];
