import type { Comparison, RebuildState } from './comparison.ts';
import type { Position, Projection } from './projection.ts';

/**
 * The generations of a read model: `live`, which is read; `candidate`, which is being built; `retired`, which was live
 * before. There is at most one of each.
 */
export interface Generations {
  /** The stored state of the last rebuild. */
  loadState(): Promise<StoredRebuildState>;

  /**
   * Stores `state` if it is still at `revision`.
   * @returns whether it was stored
   */
  saveState(state: RebuildState, revision: number): Promise<boolean>;

  /** The existing generations: how many orders each shows, and how many records of the log it has folded. */
  list(): Promise<GenerationSize[]>;

  /** Drops the retired generation, if there is one. */
  dropRetired(): Promise<void>;

  /** Empties the live generation, and drops the others with the state of their rebuild, all at once. */
  clear(): Promise<void>;

  /**
   * Claims the right to build the candidate, until it is released or its holder dies.
   * @returns undefined while another process has it
   */
  claim(): Promise<CandidateBuild | undefined>;
}

export interface StoredRebuildState {
  revision: number;
  state: RebuildState;
}
export type GenerationName = 'live' | 'candidate' | 'retired';
export interface GenerationSize {
  name: GenerationName;
  orders: number;
  records: number;
}

/**
 * The operations on the candidate, for the one process that has claimed it. If the process loses its claim, its calls
 * change nothing and reject with `store-unavailable`.
 */
export interface CandidateBuild extends Projection {
  /**
   * Prepares the candidate from the source that the stored rebuild state names in `from`, and records that it exists.
   * @throws CodedError `nothing-retired`
   */
  prepare(): Promise<void>;

  /** Positions of the candidate and of the live generation. */
  positions(): Promise<{ candidate: Position[]; live: Position[] }>;

  /** Compares in advance, while both generations go on, so that `switchOver` has little left to do. */
  compare(): Promise<void>;

  /**
   * Blocks writers of the live generation, lets the candidate catch up, compares the two, and stores what `judge`
   * decides. If that is `done`, the candidate becomes live, the live generation becomes retired, and the previous
   * retired one is dropped. All in one transaction.
   * @param catchUp folds the log into the candidate up to these positions.
   * @returns the new state; undefined if too much was left to catch up with: continue, and try again.
   */
  switchOver(
    catchUp: (live: Position[]) => Promise<void>,
    judge: (is: RebuildState, comparison: Comparison) => RebuildState,
  ): Promise<RebuildState | undefined>;

  /** Drops the candidate and stores the state that `ended` returns, in one transaction. */
  discard(ended: (is: RebuildState) => RebuildState): Promise<void>;

  release(): Promise<void>;
}
