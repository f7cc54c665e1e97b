import type { Mismatch } from '@tradewind/event-store/continuity/compare.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import type { GroupConsumer } from '../consumers/consumer.ts';
import { INBOX_COVERS_MS, type Rewind } from '../consumers/rewind.ts';
import { needsRefill, type TopicSurvey } from '../log/survey.ts';
import type { DatabaseReport } from '../report.ts';
import { MAX_LAG_MS } from '../short/scope.ts';
import type { ConsumerReport, SystemReport, TopicReport } from './report.ts';

/** The result of comparing a system's databases with its log. */
export interface Findings {
  now: number;
  databases: DatabaseReport[];
  /** The survey of each service's topic, by the name of the service. */
  topics: Map<string, TopicSurvey>;
  /** The reason why each service that refuses work does so, by service name. */
  held: Map<string, Mismatch['type']>;
  replaced: SystemReport['replaced'];
  /** When each database was replaced, in epoch milliseconds, if no recovery has repaired since. */
  newlyReplaced?: Map<string, number>;
  /** The newly replaced services whose sagas may have commands in a queue, which can be read only during a stop. */
  queued?: string[];
  /** The services whose databases would give new events the positions of stored ones. They refuse work too. */
  lagging: string[];
  /** The consumer groups whose offset is beyond the end of a partition, or from before a refill. */
  astray: string[];
  /** The services whose consumers are to be rewound on request (the option `rewind`). */
  asked: readonly string[];
}

/** What is to happen to one consumer group. */
export interface ConsumerPlan {
  consumer: GroupConsumer;
  /** Whether the consumer is built again from the start of the log, because its stored offsets are no longer valid. */
  rebuilds: boolean;
  /** The time to rewind the consumer group to in each topic; empty for a consumer that stores its own offsets. */
  rewinds: Rewind[];
  /** The consumer's topics to which lost events are republished. */
  refilled: string[];
}

/** Decides what happens to each consumer. Those that need nothing are left out. */
export function planConsumers(consumers: GroupConsumer[], findings: Findings): ConsumerPlan[] {
  const lost = new Map(
    [...findings.topics].filter(([, survey]) => needsRefill(survey)).map(([name, survey]) => [topicOf(name), survey]),
  );
  return consumers.flatMap((consumer): ConsumerPlan[] => {
    const refilled = consumer.topics.filter((topic) => lost.has(topic));
    const isAstray = findings.astray.includes(consumer.group) || findings.asked.includes(consumer.service);
    // A consumer that stores its offsets in its own database needs nothing after a restore of that database alone: the
    // offsets were restored together with its data.
    if (consumer.positions)
      return isAstray || refilled.length > 0 ? [{ consumer, rebuilds: true, rewinds: [], refilled }] : [];
    const covered = findings.now - INBOX_COVERS_MS;
    const ofEffects = (consumer.effectsIn ?? []).map((service) => effectsLostSince(service, findings));
    const own = Math.min(isAstray ? covered : Infinity, restoredSince(consumer.service, findings), ...ofEffects);
    const rewinds = consumer.topics.flatMap((topic) => {
      const survey = lost.get(topic);
      const since = Math.min(own, survey ? unreadSince(consumer, survey, covered) : Infinity);
      return since < Infinity ? [{ topic, since: Math.max(0, since), refilled: survey !== undefined }] : [];
    });
    return rewinds.length > 0 ? [{ consumer, rebuilds: false, rewinds, refilled }] : [];
  });
}

/** Returns the time from which a group reads a refilled topic. Only a raise knows how far the group had come. */
function unreadSince({ group }: GroupConsumer, { raise, newest }: TopicSurvey, covered: number): number {
  return raise?.unread?.[group] ?? Math.min(covered, newest.time - MAX_LAG_MS);
}

/**
 * Returns the time from which a service must read the log again, because a database restore has undone its handling of
 * those events; `Infinity` if its database was not restored.
 */
function restoredSince(service: string, { databases, held }: Findings): number {
  const database = databases.find((each) => each.service === service);
  if (!database || (database.state === 'current' && held.get(service) !== 'store-behind-log')) return Infinity;
  return database.since === undefined ? 0 : Date.parse(database.since) - MAX_LAG_MS;
}

/** Like `restoredSince`, but also for a replaced database that has all events of the log, and may lack unpublished ones. */
export function effectsLostSince(service: string, findings: Findings): number {
  return Math.min(restoredSince(service, findings), (findings.newlyReplaced?.get(service) ?? Infinity) - MAX_LAG_MS);
}

export function toConsumerReport({ consumer: { group }, rebuilds, rewinds }: ConsumerPlan): ConsumerReport {
  if (rebuilds) return { group, action: 'rebuilt' };
  return { group, action: 'rewound', since: new Date(Math.min(...rewinds.map(({ since }) => since))).toISOString() };
}

/** Lists the topics that need work. @param published the number of records that each service's topic got. */
export function toTopicReports({ topics }: Findings, published = new Map<string, number>()): TopicReport[] {
  return [...topics]
    .filter(([, survey]) => needsRefill(survey) || !survey.exists)
    .map(([service, { damaged, raise, newest }]) => ({
      topic: topicOf(service),
      missing: damaged.reduce((sum, { missing }) => sum + missing, 0),
      published: published.get(service) ?? 0,
      replaced: damaged.filter((each) => each.mustBeReplaced).map(({ partition }) => partition),
      ...(raise && { raised: { from: raise.from, to: raise.to, events: newest.position } }),
    }));
}

/** Names the topics that a recovery would empty, although they have events that their databases cannot take back. */
export function listOnlyCopies({ databases, topics }: Pick<SystemReport, 'databases' | 'topics'>): string[] {
  const emptied = topics.filter(({ replaced, raised }) => replaced.length > 0 || raised).map(({ topic }) => topic);
  return databases
    .filter(({ service, leftOut }) => leftOut && emptied.includes(topicOf(service)))
    .map(
      ({ service }) =>
        `A recovery empties ${topicOf(service)}, which has the only copy of events that the database of ${service} cannot take back: --dry-run --json names them. Save them, and add --accept-loss.`,
    );
}

/** Returns the report's notes: on sequences, on queues, and for external readers of a topic whose offsets have changed. */
export function notesOf({ topics, lagging, queued = [] }: Pick<Findings, 'topics' | 'lagging' | 'queued'>): string[] {
  const ofSequences = lagging.map(
    (service) =>
      `The sequence "positions" of ${service} was behind its events, as after a move by logical replication. A recovery advances it, but not the sequences of your own tables.`,
  );
  const ofQueues = queued.map(
    (service) =>
      `Commands of sagas that ${service} has lost may wait in a queue. A recovery stops the services to read the queues.`,
  );
  if (![...topics.values()].some(needsRefill)) return [...ofSequences, ...ofQueues];
  return [
    ...ofSequences,
    ...ofQueues,
    'Offsets in a refilled topic have changed. Listeners must read it from its beginning, and skip the ids that they know; cursors of the log over HTTP get 410.',
  ];
}
