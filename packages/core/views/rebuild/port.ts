import type { Attempt } from './attempt.ts';
import type { ExistingGenerations, RebuildState, Verdict } from './state.ts';

/**
 * How soon the worker reconciles again: `busy` in half a second, `watchful` in five seconds, and `settled` in five
 * seconds or, while the process rests, later.
 */
export type Pace = 'busy' | 'watchful' | 'settled';

/**
 * The port to the generations of a read model: `live` is read, `candidate` is being built, `retired` was live before.
 * Declared views implement it, and so can a read model with tables of its own. `C` is the result of its comparison.
 */
export interface Rebuildable<C extends Verdict> {
  /** Replaces the stored state of the rebuild in one atomic step. `to` may be called several times. */
  change(to: (is: RebuildState<C>, there: ExistingGenerations) => RebuildState<C>): Promise<RebuildState<C>>;
  dropRetired(): Promise<void>;
  /** Looks after the generations once, and calls `work` if the stored state has something for a builder to do. */
  reconcile(work: () => Promise<void>, signal: AbortSignal): Promise<Pace>;
  /**
   * Claims the right to build, until it is released or its holder dies.
   * @returns undefined while another process has the lease
   */
  claim(): Promise<RebuildLease<C> | undefined>;
}

/** The operations of the one process that may build the candidate. */
export interface RebuildLease<C extends Verdict> {
  /** The state of the rebuild when it was claimed. */
  state: RebuildState['state'];
  /** Set if no generation is live yet. Such a build waits for no redrive, and no error ends it. */
  isFirst?: boolean;
  /** Replaces the stored state of the rebuild, and renews the lease if it can expire. */
  change(to: (is: RebuildState<C>) => RebuildState<C>): Promise<unknown>;
  /**
   * Prepares the candidate that the stored state asks for, lets it follow the live generation, compares the two, and
   * switches if `attempt.judge` says `done`. After an error both generations stay, and the next attempt continues.
   * @returns the stored state: `done` or `differs`
   */
  build(attempt: Attempt<C>): Promise<RebuildState<C>>;
  /** Drops the candidate, and records that in the same step. */
  discard(now: number): Promise<unknown>;
  release(): Promise<unknown>;
}
