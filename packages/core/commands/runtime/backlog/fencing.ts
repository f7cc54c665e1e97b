import type { WorkerState } from './state.ts';

/** A worker could make this many claims in a millisecond before its tokens ran ahead of the store's clock. */
const TOKENS_PER_MS = 1_000;

/**
 * Returns the last fencing token of a claim of `count` rows. A claim counts only if the state is unchanged, so tokens grow
 * whatever the clock does. They also keep up with the clock, so that they grow after a restore has taken the state back.
 */
export function lastTokenOf({ lastToken = 0 }: WorkerState, now: number, count: number): number {
  return Math.max(lastToken, Math.floor(now) * TOKENS_PER_MS) + count;
}

/** Returns the fencing token of one of the rows of a claim; undefined if the claim has drawn none. */
export function tokenOf({ ids, state }: { ids: string[]; state?: WorkerState }, id: string): number | undefined {
  return state?.lastToken === undefined ? undefined : state.lastToken - ids.length + 1 + ids.indexOf(id);
}
