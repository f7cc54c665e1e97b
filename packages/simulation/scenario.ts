import type { LogRecord } from '@tradewind/log/port.ts';
import type { Breach } from './checks/breach.ts';
import type { Moment } from './story/moment.ts';

/** The steps and faults that a seed generates before a run. Shrinking can leave them out one by one. */
export interface SeedPlan {
  readonly seed: number;
  readonly steps: readonly object[];
  readonly faults: readonly object[];
}

/** The result of running one plan. */
export interface SeedOutcome {
  seed: number;
  breaches: Breach[];
  /** What is no breach, but probably a mistake of the system's author. */
  warnings?: string[];
  /** The code that the run has left out, since it needs a database. */
  unplayed?: string[];
  /** The external services whose place a stand-in has taken. */
  stoodInFor?: readonly string[] | undefined;
  /** With the trace: the log at the end of the run. */
  log?: LogRecord[];
  /** Hash of the trace: equal runs have equal hashes. */
  hash: string;
  /** The run's statistics, keyed by what they count. */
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
  /** How often each thing happened that must happen in some seed, by its sentence. */
  sometimes?: Record<string, number>;
  /** For each fault of the plan, the operations that it hit. */
  hits?: string[][];
  /** The names of the requests that a plan may leave out. */
  optional?: string[];
}

/**
 * Runs a smaller plan during shrinking.
 * @returns the outcome; undefined if the breach is gone, or shrinking has used up its runs
 */
export type Trial<P extends SeedPlan> = (plan: P) => Promise<SeedOutcome | undefined>;

/** A simulation that can be run for any seed: it generates a plan and plays it. */
export interface Scenario<P extends SeedPlan = SeedPlan> {
  createPlan(seed: number): P;
  run(plan: P, options?: { traced?: boolean }): Promise<SeedOutcome>;
  /** Shrinks a plan further, once no single step or fault can be left out. */
  shrinkRest?(plan: P, trial: Trial<P>, breach: Breach): Promise<P>;
  /** Describes the parts of a plan other than its steps and faults. */
  describe(plan: P): string;
}
