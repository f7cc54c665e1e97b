import type { Comparison } from './compare.ts';
import { rebuildErrors } from './errors.ts';

/**
 * What a rebuild starts from. `candidate`: the existing candidate, or an empty generation if there is none. `scratch`:
 * always an empty generation. `retired`: the generation that was live before.
 */
export const candidateSources = ['candidate', 'scratch', 'retired'] as const;
export type CandidateSource = (typeof candidateSources)[number];

export const rebuildStates = ['never', 'running', 'differs', 'failed', 'done', 'discarding', 'discarded'] as const;

/**
 * The state of the last rebuild, stored with the read model, so that every process can report and continue it. Times
 * are epoch milliseconds. Only `running` and `discarding` are work in progress.
 */
export interface RebuildState {
  state: (typeof rebuildStates)[number];
  /** The source from which the candidate is still to be created. */
  from: CandidateSource;
  /** Whether to switch even if the generations differ. */
  acceptDifferences: boolean;
  /**
   * The number of records that had been redriven from the parking lot when the candidate was started. Any redriven
   * later is in the live generation, but not in the candidate.
   */
  departed?: number;
  /** Records that the candidate has folded, of `total` that the live generation has. */
  records: number;
  total: number;
  startedAt?: number;
  endedAt?: number;
  /** Why the rebuild failed or did not switch; while it runs, the outage that it waits for. */
  error?: { code: string; detail: string };
  /** The last comparison of live and candidate, at the same positions. */
  comparison?: Comparison;
}

export const neverRebuilt: RebuildState = {
  state: 'never',
  from: 'candidate',
  acceptDifferences: false,
  records: 0,
  total: 0,
};

/** Whether the state asks a builder to do something. */
export function isPending({ state }: RebuildState): boolean {
  return state === 'running' || state === 'discarding';
}

/** Returns the part of the log that a running rebuild has folded, from 0 to 1, and 0 for any other. */
export function progressOf({ state, records, total }: RebuildState): number {
  return state === 'running' ? records / Math.max(1, total) : 0;
}

/** A person's request for a rebuild. */
export interface RebuildRequest {
  from?: CandidateSource;
  acceptDifferences?: boolean;
}

/** Which generations exist beside the live one. */
interface ExistingGenerations {
  candidate: boolean;
  retired: boolean;
}

/**
 * Returns the rebuild's state after a request. Asking again for a running rebuild changes nothing.
 * @throws CodedError `rebuild-running` · `rebuild-waits` · `nothing-retired`
 */
export function requestRebuild(
  is: RebuildState,
  { from = 'candidate', acceptDifferences = false }: RebuildRequest,
  there: ExistingGenerations,
  now: number,
): RebuildState {
  if (is.state === 'discarding') throw rebuildErrors.error('rebuild-running', 'The last one is being discarded.');
  if (is.state === 'running') return joinRebuild(is, { from, acceptDifferences });
  if (from === 'retired' && there.candidate) throw rebuildErrors.error('rebuild-waits');
  if (from === 'retired' && !there.retired) throw rebuildErrors.error('nothing-retired');
  return {
    ...neverRebuilt,
    ...(from === 'candidate' && copyDeparted(is)),
    state: 'running',
    from,
    acceptDifferences,
    startedAt: now,
  };
}

function joinRebuild(is: RebuildState, { from, acceptDifferences }: Required<RebuildRequest>): RebuildState {
  if (from !== 'candidate') throw rebuildErrors.error('rebuild-running');
  return acceptDifferences ? { ...is, acceptDifferences } : is;
}

/** Records a rebuild's progress, and clears its error, since progress means that an outage is over. */
export function recordProgress(is: RebuildState, { records, total }: { records: number; total: number }): RebuildState {
  const { state, from, acceptDifferences, startedAt } = is;
  return {
    state,
    from,
    acceptDifferences,
    records,
    total,
    ...(startedAt !== undefined && { startedAt }),
    ...copyDeparted(is),
  };
}

function copyDeparted({ departed }: RebuildState): Pick<RebuildState, 'departed'> {
  return departed === undefined ? {} : { departed };
}

/**
 * Starts the candidate from scratch if records were redriven from the parking lot after it was started: it lacks them.
 */
export function restartIfOutdated(is: RebuildState, departed: number): RebuildState {
  if (is.departed === departed) return is;
  return { ...is, departed, from: is.departed === undefined ? is.from : 'scratch' };
}

/** Records a request to discard the rebuild. It changes nothing if there is neither a rebuild nor a candidate. */
export function requestDiscard(is: RebuildState, { candidate }: ExistingGenerations): RebuildState {
  return is.state === 'running' || candidate ? { ...is, state: 'discarding' } : is;
}

/** Returns the rebuild's state after its candidate was dropped. */
export function recordDiscard({ startedAt }: RebuildState, now: number): RebuildState {
  return { ...neverRebuilt, state: 'discarded', ...(startedAt !== undefined && { startedAt }), endedAt: now };
}

/**
 * Records the result of a comparison; the state `done` asks for the switch. It changes nothing if a person has asked to
 * discard the rebuild.
 */
export function recordComparison(is: RebuildState, comparison: Comparison, now: number): RebuildState {
  if (is.state !== 'running') return is;
  const ended = { ...recordProgress(is, is), comparison, endedAt: now };
  if (comparison.equal || is.acceptDifferences) return { ...ended, state: 'done' };
  const { code, message: detail } = rebuildErrors.error('rebuild-differs', `${comparison.differing} rows differ`);
  return { ...ended, state: 'differs', error: { code, detail } };
}

/** Records an error. A rebuild continues after a transient one, and fails after any other. The candidate stays. */
export function recordFailure(
  is: RebuildState,
  error: { code: string; detail: string; canRetry: boolean },
  now: number,
): RebuildState {
  const { code, detail, canRetry } = error;
  if (is.state !== 'running') return is;
  return canRetry
    ? { ...is, error: { code, detail } }
    : { ...is, state: 'failed', error: { code, detail }, endedAt: now };
}
