import { refillLevel } from '@tradewind/core/feed/refill-mark.ts';
import { isFailoverOf, KEPT_ASIDE_MS, setAside, unlessExpired } from '@tradewind/event-store/continuity/bookmark.ts';
import { readCheckpoint, type Checkpoint, type SetAside } from '@tradewind/event-store/continuity/checkpoint.ts';
import { compare, findLostMarks } from '@tradewind/event-store/continuity/compare.ts';
import { suspicionOf } from '@tradewind/event-store/continuity/examine.ts';
import type { DatabaseIdentity } from '@tradewind/event-store/continuity/port.ts';
import { hasMissedRefill, listAstray, readRefills } from '../consumers/refills.ts';
import { findNewestTime } from '../log/by-time.ts';
import { hasTail } from '../log/tail.ts';
import { markLevel } from '../mark.ts';
import type { Members } from '../system/members.ts';
import { findNewReplacements } from '../system/replacements.ts';
import type { Start } from './scope.ts';

type Publisher = Members['publishers'][number];

/** A service's store, and what a short recovery has to do for it. */
export interface DiagnosedStore extends Publisher, Pick<Checkpoint, 'hasLog'> {
  database: DatabaseIdentity | undefined;
  /** Absent if nothing has happened to the database. */
  aside: SetAside | undefined;
  start: Start;
  /** Whether an interrupted recovery has brought events back already. */
  isResumed: boolean;
  /** When the database was replaced, if no recovery has repaired since. */
  replacedAt: number | undefined;
}

export type Diagnosis = { type: 'short'; stores: DiagnosedStore[] } | { type: 'full'; why: string };

/** Finds the restored databases, or a reason to compare everything. Its cost does not depend on the history. */
export async function diagnose(members: Members, now: number, restored?: readonly string[]): Promise<Diagnosis> {
  const refills = await readRefills(members.publishers);
  const stores: DiagnosedStore[] = [];
  for (const publisher of members.publishers) {
    const { checkpoint } = await readCheckpoint(publisher.store);
    const why = await findObstacle(publisher, checkpoint);
    if (why) return { type: 'full', why };
    const store = await diagnoseStore(publisher, checkpoint, now, restored);
    if (isRestored(store) && (await hasMissedRefill(publisher, refills, store.aside)))
      return { type: 'full', why: `the log was filled again after the backup of ${store.service}` };
    stores.push(store);
  }
  // On one database, services answer each other within a commit, so a whole log does not show that they agree.
  const sharing = stores.filter(({ hasLog }) => hasLog);
  const replaced = sharing.filter(({ replacedAt = -Infinity }) => now - replacedAt < KEPT_ASIDE_MS.replaced);
  if (sharing.some(isRestored) || ![0, sharing.length].includes(replaced.length))
    return { type: 'full', why: 'only a part of the database was restored' };
  const [astray] = await listAstray(members);
  return astray ? { type: 'full', why: `${astray} has offsets of another log` } : { type: 'short', stores };
}

export function isRestored({ aside }: DiagnosedStore): boolean {
  return aside?.state === 'replaced' || aside?.state === 'held';
}

async function findObstacle(
  publisher: Publisher,
  { marks, recovering, aside }: Checkpoint,
): Promise<string | undefined> {
  const { service, store } = publisher;
  if ((recovering && aside?.state !== 'held') || (await refillLevel.read(store)).data?.done === false)
    return 'an earlier recovery has begun that';
  if (!marks)
    return (await findNewestTime(store)) ? `the database of ${service} has no checkpoint` : findLoss(publisher, []);
  return findLoss(publisher, marks);
}

async function findLoss(publisher: Publisher, marks: Start['marks']): Promise<string | undefined> {
  const isWhole = (await findLostMarks(publisher, marks)).length === 0 && (await hasTail(publisher));
  return isWhole ? undefined : `the log lacks events of ${publisher.service}`;
}

async function diagnoseStore(
  publisher: Publisher,
  checkpoint: Checkpoint,
  now: number,
  restored?: readonly string[],
): Promise<DiagnosedStore> {
  const { service, store, continuity } = publisher;
  const database = await continuity?.identify();
  const { underway } = (await markLevel.read(store)).data;
  const isBehind =
    Boolean(underway ?? database?.reusesPositions) || (await compare(publisher, checkpoint, true)).type !== 'agreement';
  const replacedAt = (await findNewReplacements([publisher])).get(service);
  const aside = isBehind ? setAside(checkpoint, 'replaced', now) : asideOf(checkpoint, database, now, replacedAt);
  const start = await toStart(publisher, aside ?? checkpoint, replacedAt);
  return {
    ...publisher,
    database,
    aside,
    start,
    replacedAt,
    ...(!isBehind && spare(aside, service, restored)),
    isResumed: underway !== undefined,
    hasLog: checkpoint.hasLog,
  };
}

/**
 * A database that has only failed over or moved counts as restarted: by the operator's word, or else if its primary was
 * synchronous. Its checkpoint stays as it is, for a later recovery.
 */
function spare(aside: SetAside | undefined, service: string, restored?: readonly string[]): Partial<DiagnosedStore> {
  if (aside?.state !== 'replaced' || (restored ? restored.includes(service) : !aside.isFailover)) return {};
  return { aside: { ...aside, state: 'suspect' }, replacedAt: undefined };
}

/** Returns what is set aside for a database that has all events of the log. */
function asideOf(
  checkpoint: Checkpoint,
  database: DatabaseIdentity | undefined,
  now: number,
  replacedAt = -Infinity,
): SetAside | undefined {
  if (checkpoint.hasLog) return undefined;
  const { aside, marks } = checkpoint;
  // A checkpoint from before 0.7.0 notes a replacement without setting anything aside, so the bookmark is from after it.
  if (aside?.state !== 'replaced' && now - replacedAt < KEPT_ASIDE_MS.replaced)
    return { state: 'replaced', marks, at: now };
  // No process may have seen the database yet.
  const state = database && suspicionOf(checkpoint, database);
  return state ? setAside(checkpoint, state, now, isFailoverOf(checkpoint, database)) : unlessExpired(aside, now);
}

async function toStart(
  { store }: Publisher,
  { marks = [], bookmark }: Checkpoint,
  replacedAt = Infinity,
): Promise<Start> {
  if (bookmark) return { marks, bookmark, at: bookmark.at };
  const { underway } = (await markLevel.read(store)).data;
  const newest = underway ? underway.since : await findNewestTime(store);
  return { marks, bookmark, at: Math.min(newest ?? 0, replacedAt) };
}
