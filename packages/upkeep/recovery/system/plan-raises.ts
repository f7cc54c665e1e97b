import { topicOf } from '@tradewind/messages/names.ts';
import { INBOX_COVERS_MS } from '../consumers/rewind.ts';
import { findUnread } from '../consumers/unread.ts';
import type { Watch } from '../log/pages.ts';
import { needsRefill, type TopicSurvey } from '../log/survey.ts';
import type { Members } from './members.ts';
import type { SystemReport } from './report.ts';

export interface RaiseRequest {
  /** Spreads the keys of the topics over this many partitions, by emptying the topics and filling them again. */
  partitions?: number | undefined;
  /** The services whose topics get `partitions`. Default: all. */
  only?: readonly string[] | undefined;
}

/** @throws Error in one line if the system's log cannot be raised, or `only` names a service without a topic */
export function requireRaisable({ publishers }: Members, { partitions, only = [] }: RaiseRequest): void {
  if (partitions === undefined) return;
  if (publishers.some(({ log }) => !log.addPartitions))
    throw new Error(
      'partitions can be raised only on Kafka, and this log is in PostgreSQL: move to services first, with `tradewind move`',
    );
  const writers = publishers.map(({ service }) => service);
  const stray = only.find((name) => !writers.includes(name));
  if (stray !== undefined)
    throw new Error(`--only: ${stray} is not a service with a topic; these are: ${writers.join(', ') || 'none'}`);
}

/**
 * Returns the surveys, with a `raise` in each whose topic has fewer partitions than requested. It writes nothing.
 * @throws Error in one line if a topic has more, or a consumer is too far behind
 */
export async function planRaises(
  surveys: Map<string, TopicSurvey>,
  { consumers }: Members,
  { partitions: to, only, now, signal }: RaiseRequest & Watch & { now: number },
): Promise<Map<string, TopicSurvey>> {
  const planned = new Map(surveys);
  if (to === undefined) return planned;
  for (const [service, survey] of [...surveys].filter(([name]) => only?.includes(name) ?? true)) {
    const topic = topicOf(service);
    if (!isRaisedBy(to, topic, survey)) continue;
    // The offsets in a topic that has lost events do not say what a group has read.
    const unread = needsRefill(survey) ? survey.raise?.unread : await findUnread(consumers, topic, now, { signal });
    if (!survey.raise) requireRecent(topic, now, unread);
    planned.set(service, { ...survey, raise: { from: survey.partitions, to, unread } });
  }
  return planned;
}

/** @throws Error in one line if a repair would send a consumer further back than a raise allows */
export function requireNoLongRewind({ databases, consumers }: SystemReport, now: number): void {
  const isRestored = databases.some(({ state }) => state !== 'current');
  const early = consumers.find(({ since }) => since !== undefined && Date.parse(since) < now - INBOX_COVERS_MS);
  if (isRestored && early)
    throw new Error(
      `${early.group} must read more than six days again: recover without --partitions, and let it catch up before you raise them`,
    );
}

function isRaisedBy(wanted: number, topic: string, { raise, partitions }: TopicSurvey): boolean {
  const present = raise?.to ?? partitions;
  if (wanted < present)
    throw new Error(`${topic} has ${present} partitions, and Kafka cannot remove any: ask for ${present} or more`);
  return wanted > present;
}

/** A group reads again all that follows its oldest unread event, and only its inbox keeps it from acting twice. */
function requireRecent(topic: string, now: number, unread: Record<string, number> = {}): void {
  const [group] = Object.entries(unread).find(([, since]) => since < now - INBOX_COVERS_MS) ?? [];
  if (group !== undefined)
    throw new Error(
      `${group} is more than six days behind in ${topic}: let it catch up before you raise the partitions`,
    );
}
