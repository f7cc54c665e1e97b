import type { CodeHistory } from '../../parts/code/history.ts';
import type { Fold } from '../fold/step.ts';
import type { Position } from '../store/port.ts';
import { rebuildErrors } from './errors.ts';
import { isPending, neverRebuilt, recordDiscard, requestRebuild, type RebuildState } from './state.ts';

/**
 * The generations of one version of a view, and the state of its last rebuild. It is stored as a whole, so each function
 * here is one atomic step. Times are epoch milliseconds.
 */
export interface Generations {
  /** `live` is read, `candidate` is being built or waits for a decision, `retired` was live before. */
  live?: string | undefined;
  candidate?: string | undefined;
  retired?: string | undefined;
  /** For the generation that was retired last: the first record of each partition that it has skipped, since that was parked. */
  skipped?: { generation: string; from: Position[] } | undefined;
  /** Generations whose rows are still to be deleted. */
  garbage: string[];
  /** How many generations were ever begun. It makes their names unique. */
  begun: number;
  /** The fields that the generations have an index for. */
  by: string[];
  /** The names of their further indexes, if they have any. */
  indexes?: string[] | undefined;
  /** Set once a view that appends has run. The generations may then have packs, which no other view can read. */
  packed?: true | undefined;
  /** Set once the rows of the live generation have got the terms of `spellingsOf`. */
  spelled?: true | undefined;
  /** A catalogue that was stored with this field may have got rows without those terms after `spelled` was set. */
  respelled?: object | undefined;
  /** The code that has written the generations. A catalogue that was stored without it gets it at the next start. */
  code?: CodeHistory | undefined;
  /** Whether the live and the retired generation were built after events had gone, by their names, if that is known. */
  lacksEvents?: Record<string, boolean> | undefined;
  /** Set once this version has asked for an SQL view, so that a version without one knows to drop it. */
  published?: true | undefined;
  rebuild: RebuildState;
  /**
   * The process that holds the build lease. While `sealed` is true, the live generation takes no writes, so
   * that it can be switched, and consumers wait.
   */
  builder?: { holder: string; until: number; sealed: boolean } | undefined;
  /** When the first build was requested. No generation has read the log before that. */
  firstBuiltAt?: number | undefined;
  /** When the rows of a replaced read model were last copied; 0 while the first copy is being made. */
  copiedAt?: number | undefined;
  /** When a process of this version was last seen. */
  usedAt: number;
}

export const noGenerations: Generations = { garbage: [], begun: 0, by: [], rebuild: neverRebuilt, usedAt: 0 };

/** How long the lease of a builder lasts without being renewed. */
const LEASE_MS = 10_000;
const USE_NOTED_EVERY_MS = 60_000;
/** A version that has not been seen for this long counts as having no process left. */
export const UNUSED_AFTER_MS = 3 * USE_NOTED_EVERY_MS;

export function writableOf({ live, candidate, builder }: Generations): string[] {
  return [builder?.sealed ? undefined : live, candidate].filter((each) => each !== undefined);
}

export function existingOf({ candidate, retired }: Generations): { candidate: boolean; retired: boolean } {
  return { candidate: candidate !== undefined, retired: retired !== undefined };
}

export function isEmpty({ live, candidate, retired }: Generations): boolean {
  return live === undefined && candidate === undefined && retired === undefined;
}

/**
 * Whether a builder has work to do. That includes taking over a leftover lease, which may be blocking writes to the
 * live generation.
 */
export function hasWork({ rebuild, builder }: Generations): boolean {
  return isPending(rebuild) || builder !== undefined;
}

/** Records that this version is running. A version without a live generation requests its first build. */
export function noteUse(is: Generations, now: number): Generations {
  if (is.live === undefined && !hasWork(is)) {
    const rebuild = requestRebuild(is.rebuild, { from: 'scratch' }, existingOf(is), now);
    return { ...is, rebuild, firstBuiltAt: now, usedAt: now };
  }
  return Math.abs(now - is.usedAt) < USE_NOTED_EVERY_MS ? is : { ...is, usedAt: now };
}

/** Records that the generations may get packs, if the view appends. */
export function notePacking(is: Generations, { appendsTo }: Pick<Fold, 'appendsTo'>): Generations {
  return appendsTo === undefined || is.packed ? is : { ...is, packed: true };
}

/**
 * Takes the lease to build, unless another process has it. A lease that ends too far ahead comes from a wrong clock.
 */
export function claim(is: Generations, holder: string, now: number): Generations {
  const left = (is.builder?.until ?? now) - now;
  if (!hasWork(is) || (left > 0 && left <= 2 * LEASE_MS)) return is;
  return { ...is, builder: { holder, until: now + LEASE_MS, sealed: false } };
}

/** Thrown when a build cannot continue as planned. The stored state says what comes next. */
export class BuildInterrupted extends Error {
  override readonly name = 'BuildInterrupted';
}

/** Renews the lease, as each change by its holder does. @throws BuildInterrupted if another process has taken the lease */
export function renew(is: Generations, holder: string, now: number): Generations {
  if (is.builder?.holder !== holder) throw new BuildInterrupted();
  return { ...is, usedAt: now, builder: { ...is.builder, until: now + LEASE_MS } };
}

export function release(is: Generations, holder: string): Generations {
  return is.builder?.holder === holder ? { ...is, builder: undefined } : is;
}

/**
 * Makes the candidate that the rebuild asks for.
 * @param prefix of the name of a new generation.
 * @throws CodedError `nothing-retired`
 */
export function prepareCandidate(is: Generations, prefix: string): Generations {
  const { from } = is.rebuild;
  if (from === 'candidate' && is.candidate !== undefined) return is;
  const prepared: Generations = { ...withGarbage(is, is.candidate), rebuild: { ...is.rebuild, from: 'candidate' } };
  if (from !== 'retired') return { ...prepared, candidate: `${prefix}.${is.begun + 1}`, begun: is.begun + 1 };
  if (is.retired === undefined) throw rebuildErrors.error('nothing-retired');
  return { ...prepared, candidate: is.retired, retired: undefined };
}

/**
 * Switches generations: the candidate becomes live, the live one is retired, and the previously retired one is dropped.
 */
export function switchOver(is: Generations, rebuild: RebuildState): Generations {
  const { candidate: live, live: retired } = is;
  return { ...withGarbage(is, is.retired), live, retired, candidate: undefined, builder: undefined, rebuild };
}

/**
 * Notes whether the candidate lacks events, before it becomes live.
 * @param lacks is undefined if the candidate equals the live generation.
 */
export function noteLack(is: Generations, lacks: boolean | undefined): Generations {
  const { live = '', candidate = '', lacksEvents: before = {} } = is;
  const notes = { [live]: before[live], [candidate]: lacks ?? before[live] };
  const known = Object.entries(notes).flatMap(([name, note]) => (note === undefined ? [] : [[name, note] as const]));
  return { ...is, lacksEvents: Object.fromEntries(known) };
}

export function discardCandidate(is: Generations, now: number): Generations {
  if (is.rebuild.state !== 'discarding') return is;
  return { ...withGarbage(is, is.candidate), candidate: undefined, rebuild: recordDiscard(is.rebuild, now) };
}

export function dropRetired(is: Generations): Generations {
  return is.retired === undefined ? is : { ...withGarbage(is, is.retired), retired: undefined };
}

/** Drops all generations of a version that was last seen before `time`. If it runs again, it is built again. */
export function dropIfUnusedSince(is: Generations, time: number): Generations {
  if (isEmpty(is) || is.usedAt >= time) return is;
  const { garbage, begun, usedAt } = withGarbage(is, is.live, is.candidate, is.retired);
  return { ...noGenerations, garbage, begun, usedAt };
}

export function forgetGarbage(is: Generations, purged: string): Generations {
  return is.garbage.includes(purged) ? { ...is, garbage: is.garbage.filter((each) => each !== purged) } : is;
}

function withGarbage(is: Generations, ...dropped: (string | undefined)[]): Generations {
  return { ...is, garbage: [...is.garbage, ...dropped.filter((each) => each !== undefined)] };
}
