import { noGenerations, type Generations } from '../rebuild/generations.ts';

/** A copy that no process has used for this long is made again, since the log may drop the events that follow it. */
export const COPY_FRESH_MS = 3_600_000;

/**
 * Whether the earlier read model is to be copied. That ends for good once any version of the view has run, or a recovery
 * has dropped the copy, whose positions may then be those of a lost log.
 */
export function isTakeoverDue(all: ReadonlyMap<number, Generations>, version: number, now: number): boolean {
  if ([...all.values()].some(({ usedAt }) => usedAt > 0)) return false;
  const { begun, copiedAt } = all.get(version) ?? noGenerations;
  return begun === 0 || (copiedAt !== undefined && now - copiedAt > COPY_FRESH_MS);
}

/** Begins a copy in a new candidate. An earlier copy stays live meanwhile, and an unfinished one is dropped. */
export function beginCopy(is: Generations, prefix: string): Generations {
  if (is.usedAt > 0) return is;
  const garbage = is.candidate === undefined ? is.garbage : [...is.garbage, is.candidate];
  return { ...is, garbage, candidate: `${prefix}.${is.begun + 1}`, begun: is.begun + 1, copiedAt: is.copiedAt ?? 0 };
}

/** Makes a finished copy live, unless a process has begun to use the earlier copy meanwhile. */
export function finishCopy(is: Generations, copy: string, now: number): Generations {
  if (is.candidate !== copy) return is;
  if (is.usedAt > 0) return { ...is, candidate: undefined, garbage: [...is.garbage, copy] };
  return {
    ...is,
    garbage: is.live === undefined ? is.garbage : [...is.garbage, is.live],
    live: copy,
    candidate: undefined,
    copiedAt: now,
    firstBuiltAt: now,
    spelled: true,
    lacksEvents: { [copy]: false },
  };
}
