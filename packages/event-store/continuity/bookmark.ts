import type { Log } from '@tradewind/log/port.ts';
import type { Bookmark, Checkpoint, SetAside } from './checkpoint.ts';
import type { DatabaseIdentity } from './port.ts';

const HOUR_MS = 3_600_000;

/** A bookmark that was set aside is dropped after this time, or each recovery would read all since the last failover. */
export const KEPT_ASIDE_MS: Record<SetAside['state'], number> = {
  suspect: HOUR_MS,
  replaced: 24 * HOUR_MS,
  draining: 24 * HOUR_MS,
  held: Infinity,
};

/** Sets the bookmark aside. An earlier one that still waits for its recovery stays in its place. */
export function setAside(checkpoint: Checkpoint, state: SetAside['state'], at: number, isFailover?: true): SetAside {
  const { marks, bookmark, aside } = checkpoint;
  if (aside && aside.state !== 'suspect')
    return state === 'suspect' ? aside : { ...aside, state, at, isFailover: aside.isFailover && isFailover };
  return aside && state === 'suspect' ? { ...aside, at } : { state, marks, bookmark, at, isFailover };
}

/** Tells a failover from a restore. Both give the database another identity. */
export function isFailoverOf({ identity, isSynchronous }: Checkpoint, { promotedFrom }: DatabaseIdentity) {
  return promotedFrom !== undefined && promotedFrom === identity ? isSynchronous : undefined;
}

export function unlessExpired(aside: SetAside | undefined, now: number): SetAside | undefined {
  return aside && now - aside.at < KEPT_ASIDE_MS[aside.state] ? aside : undefined;
}

/**
 * Reads the offsets of these groups. Other groups keep their entries, since another release may run them.
 * @returns `before` itself if it is recent and nothing has moved, so that an idle service hardly writes.
 */
export async function readBookmark(
  log: Pick<Log, 'lag'>,
  groups: Iterable<string>,
  before: Bookmark | undefined,
  now: () => number,
): Promise<Bookmark> {
  const offsets = { ...before?.offsets };
  for (const group of groups) {
    const topics: Bookmark['offsets'][string] = (offsets[group] = {});
    const all = (await log.lag(group)).toSorted((a, b) => (a.topic < b.topic ? -1 : 1));
    for (const { topic, partition, committed } of all) (topics[topic] ??= {})[partition] = committed;
  }
  const at = Math.ceil(now());
  const isRecent = before && Math.abs(at - before.at) < HOUR_MS;
  return isRecent && JSON.stringify(offsets) === JSON.stringify(before.offsets) ? before : { at, offsets };
}
