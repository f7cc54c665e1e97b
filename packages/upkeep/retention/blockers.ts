import { expiringOf } from '@tradewind/core/retention/expires-with.ts';
import { isSaga } from '@tradewind/core/sagas/saga.ts';
import { sourcesOf } from '@tradewind/core/sources/source.ts';
import { findMismatch } from '@tradewind/event-store/continuity/recovery.ts';
import type { GroupLag, GroupSurvey, Log } from '@tradewind/log/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { topicsOfEvents, topicOf } from '@tradewind/messages/names.ts';
import { endsOf } from '../recovery/log/pages.ts';
import { findForeignGroups } from './foreign-groups.ts';
import type { RetentionJob, Keeper } from './job.ts';

/** A relay that starts again repeats old events, so the oldest unread record need not be the first. It is among this many. */
const UNREAD_SEARCHED = 2_000;
const PARKED_SEARCHED = 1_000;

/** Something that still needs the events from a time on. */
export interface Blocker {
  /** That time, in epoch milliseconds. */
  since: number;
  /** The cause and its cure, as a sentence. */
  why: string;
  /** Set if it is a reaction, whose commands are as old as their events. */
  isReaction?: boolean;
  /** For a cause that ends by itself: until when it counts. */
  until?: number;
}

/** Finds all that needs old events. It looks in the order in which events flow, so one that moves on meanwhile is not missed. */
export async function findBlockers(job: RetentionJob, keepers: Keeper[]): Promise<Blocker[]> {
  const blockers: Blocker[] = [];
  for (const keeper of keepers) blockers.push(...(await findInStore(keeper)));
  const log = keepers[0]?.log;
  if (!log) return blockers;
  const { seen, doubts } = await findForeignGroups(job, log);
  blockers.push(...doubts.map((why) => ({ since: 0, why })));
  for (const reader of listReaders(job, seen)) {
    const { group, positions = await log.lag(group) } = reader;
    blockers.push(...(await findUnread(log, { ...reader, positions })).map((each) => ofGroup(group, each)));
  }
  for (const declared of job.system.services)
    for (const { name } of declared.needs.groups.filter(
      (each) => each.parks && !sourcesOf(declared).some(({ group }) => group === each.name),
    )) {
      const parked = (await job.portsOf(declared).lot?.list(name, { state: 'parked', limit: PARKED_SEARCHED })) ?? [];
      blockers.push(
        ...blockedBy(parked, `${name} has parked records: redrive or drop them.`).map((each) => ofGroup(name, each)),
      );
    }
  return blockers;
}

/** A reaction that has caught up has sent commands for old events. It holds the horizon for a while, so that those can still run. */
export function findLingering(last: Blocker[], found: Blocker[], now: number, lingersMs: number): Blocker[] {
  return last
    .filter(({ isReaction, since }) => isReaction && !found.some((each) => each.isReaction && each.since <= since))
    .map((each) => ({
      until: now + lingersMs,
      ...each,
      why: 'A reaction has just caught up, and its commands get a day to run.',
    }))
    .filter(({ until }) => until > now);
}

function ofGroup(group: string, blocker: Blocker): Blocker {
  return group.split('.')[1] === 'on' ? { ...blocker, isReaction: true } : blocker;
}

async function findInStore(keeper: Keeper): Promise<Blocker[]> {
  const { service, store, deleted, isAbandoned } = keeper;
  if (isAbandoned) return [];
  if (deleted?.some(({ state }) => state === 'deleting'))
    return [{ since: 0, why: 'The deletion of a tenant is not finished.' }];
  if (await findMismatch(keeper))
    return [{ since: 0, why: `The database of ${service} and the log disagree: run tradewind recover.` }];
  const waiting = [...(await store.scan('log', 0, 1)), ...(await store.scan('tasks', 0, 1))];
  return blockedBy(
    waiting,
    `Messages wait in the outbox of ${service}: start it, and see that it reaches the brokers.`,
  );
}

interface Reader extends Partial<GroupSurvey['groups'][number]> {
  group: string;
  topics: readonly string[];
  /** Whether the system declares the group, which then needs each partition, also before it has a position there. */
  isDeclared: boolean;
}

/** Lists the declared groups and the foreign ones, each with the topics that it may need. */
function listReaders({ system: { services }, isAbsent }: RetentionJob, foreign: GroupSurvey['groups']): Reader[] {
  const declared = services.flatMap(({ parts, contract }) =>
    parts.flatMap((part) => {
      if (isAbsent?.(part)) return [];
      const { groups = [], reads = [] } = part.needs?.(contract) ?? {};
      const topics = topicsOfEvents([...reads, ...expiringOf(part.folds)]);
      return groups.map(({ name, topics: own }) => ({
        group: name,
        topics: own?.filter((each) => topics.includes(each)) ?? topics,
        isDeclared: !(isSaga(part) && part.definition.dormant),
      }));
    }),
  );
  const topics = services.flatMap(({ name, needs }) => (needs.store ? topicOf(name) : []));
  return [...declared, ...foreign.map((each) => ({ ...each, topics, isDeclared: false }))];
}

async function findUnread(
  log: Log,
  { group, topics, isDeclared, positions }: Reader & { positions: Omit<GroupLag, 'next'>[] },
): Promise<Blocker[]> {
  const cure = isDeclared
    ? 'see that its service runs, and what tradewind status says of it'
    : 'start that consumer, or delete its group';
  const blockers: Blocker[] = [];
  for (const topic of topics) {
    const own = positions.filter((each) => each.topic === topic);
    let since = Infinity;
    for (const { partition, first, next } of isDeclared || own.length > 0 ? await endsOf(log, topic) : []) {
      const from = Math.max(first, own.find((each) => each.partition === partition)?.committed ?? 0);
      if (from < next) since = Math.min(since, oldestOf(await log.read(topic, partition, from, UNREAD_SEARCHED)));
    }
    if (since < Infinity) blockers.push({ since, why: `${group} has not read all of ${topic}: ${cure}.` });
  }
  return blockers;
}

function blockedBy(messages: { envelope: Envelope }[], why: string): Blocker[] {
  return messages.length > 0 ? [{ since: oldestOf(messages), why }] : [];
}

/** An unreadable record has no time of its own. */
export function timeOf({ envelope, at = Infinity }: { envelope: Envelope; at?: number }): number {
  return Math.min(at, Date.parse(envelope.time) || Infinity);
}

function oldestOf(messages: { envelope: Envelope }[]): number {
  return Math.min(...messages.map(timeOf));
}
