import type { Mark, SetAside } from '@tradewind/event-store/continuity/checkpoint.ts';
import { markEnds } from '@tradewind/event-store/continuity/compare.ts';
import { changeCheckpoint } from '@tradewind/event-store/continuity/recovery.ts';
import { markLevel } from '../mark.ts';
import { findNewReplacements, noteReplacements } from '../system/replacements.ts';
import type { DiagnosedStore } from './diagnose.ts';

/**
 * Makes a service refuse work, and leave its groups and queues. Its processes keep running. One that has not noticed yet
 * does no harm: each write of a recovery expects a version, as that of a replica does, and no group moves while it has members.
 * @returns the last records of the service's topic. Any later one is left to the service's own check.
 */
export async function hold(diagnosed: DiagnosedStore, now: number): Promise<Mark[]> {
  const aside = toAside(diagnosed, 'held', now);
  await changeCheckpoint(diagnosed.store, (checkpoint) => ({ marks: [], ...checkpoint, recovering: true, aside }));
  return markEnds(diagnosed);
}

/** Lets a service work again. Until `conclude`, the next recovery would repeat all that this one does. */
export async function release(diagnosed: DiagnosedStore, marks: Mark[], now: number): Promise<void> {
  const { store, database, start } = diagnosed;
  await changeCheckpoint(store, ({ replacedAt, releasedAt = 0 }) => ({
    marks,
    identity: database?.identity,
    run: database?.run,
    replacedAt,
    releasedAt: Math.max(now, releasedAt + 1),
    bookmark: start.bookmark,
    aside: toAside(diagnosed, 'replaced', now),
  }));
}

/** Ends the recovery of a service. @param state says for what its old bookmark is still kept, if at all. */
export async function conclude(
  diagnosed: DiagnosedStore,
  state: SetAside['state'] | undefined,
  now: number,
): Promise<void> {
  const { store, continuity, database } = diagnosed;
  // A database that has been replaced once more needs its own recovery.
  if ((await continuity?.identify())?.identity !== database?.identity) return;
  const { revision, data: mark } = await markLevel.read(store);
  if (mark.underway) await markLevel.write(store, revision, { ...mark, underway: undefined });
  await noteReplacements([diagnosed], await findNewReplacements([diagnosed]));
  await changeCheckpoint(store, (checkpoint) => ({ ...checkpoint, aside: state && toAside(diagnosed, state, now) }));
}

/** Without a bookmark, one is made that has only the time, since the store's newest event will no longer tell it. */
function toAside({ start }: DiagnosedStore, state: SetAside['state'], at: number): SetAside {
  return { state, marks: start.marks, bookmark: start.bookmark ?? { at: start.at, offsets: {} }, at };
}
