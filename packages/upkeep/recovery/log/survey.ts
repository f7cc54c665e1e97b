import { refillLevel, type Raise } from '@tradewind/core/feed/refill-mark.ts';
import { findEmptiedUntil } from '@tradewind/event-store/horizon.ts';
import type { Outbox } from '@tradewind/event-store/outbox.ts';
import { pinSpread } from '@tradewind/event-store/pin-spread.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { partitionForKey } from '@tradewind/log/partition.ts';
import type { Log, LogRecord, PartitionEnds } from '@tradewind/log/port.ts';
import { isRaiseNotice } from '@tradewind/log/raise-notice.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { PARTITIONS, topicOf } from '@tradewind/messages/names.ts';
import { extendRun, PartitionDamage, type LoggedRun } from './damage.ts';
import { endsOf, lastPosition, outboxRows, partitionPages, storePages, type StoredEvent, type Watch } from './pages.ts';

/** The most streams that one pass keeps in memory, about 80 MB. A store with more is compared in several passes. */
const MAX_STREAMS = 500_000;
const PAGE_SIZE = 5_000;

/** A service's store, and the log that has its topic. */
export interface Publisher {
  service: string;
  store: EventStore & Outbox;
  log: Log;
}

/** How a topic compares with its store. */
export interface TopicSurvey {
  /** Whether the topic exists. */
  exists: boolean;
  /** Whether a refill (the republishing of lost events) has begun, and has not ended. */
  unfinished: boolean;
  /** The number of partitions over which the relay spreads its keys. */
  partitions: number;
  /** The raise of that number that is planned or unfinished. */
  raise?: Raise | undefined;
  /** The partitions that lack published events. */
  damaged: PartitionDamage[];
  /** The position and the time of the newest event that the relay has published; 0 if there is none. */
  newest: { position: number; time: number };
}

/** Whether events must be republished to a topic, after which its consumers' offsets are no longer valid. */
export function needsRefill({ damaged, unfinished, raise }: TopicSurvey): boolean {
  return damaged.length > 0 || unfinished || raise !== undefined;
}

/**
 * Finds the published events of a store that its topic lacks. It reads all of both, and is safe beside a running
 * service: the store's end is read first, then the outbox, then the log, so an event in transit is found in one of
 * them.
 */
export async function surveyTopic(publisher: Publisher, watch: Watch, maxStreams = MAX_STREAMS): Promise<TopicSurvey> {
  const { service, store, log } = publisher;
  const topic = topicOf(service);
  const until = await lastPosition(store);
  const ends = await endsOf(log, topic);
  const { emptied = [], done, raise } = (await refillLevel.read(store)).data ?? {};
  const partitions = await readSpread(publisher, ends, until > 0);
  const comparison: Comparison = {
    until,
    partitions,
    emptied,
    damages: new Map(),
    newest: { position: 0, time: 0 },
  };
  const passes = until <= maxStreams ? 1 : Math.ceil((await countStreams(store, watch)) / maxStreams);
  for (let pass = 0; pass < passes; pass += 1)
    await compareStreams(
      publisher,
      comparison,
      (stream) => passes === 1 || partitionForKey(stream, passes) === pass,
      watch,
    );
  const { damages, newest } = comparison;
  const damaged = [...damages.values()].filter(({ missing }) => missing > 0).sort((a, b) => a.partition - b.partition);
  return { exists: ends.length > 0, unfinished: done === false, partitions, raise, damaged, newest };
}

/** Returns the number of partitions over which the relay spreads its keys. An empty store without a topic pins none. */
export async function readSpread({ service, store, log }: Publisher, ends: PartitionEnds[], hasEvents: boolean) {
  if (ends.length > 0) return pinSpread(store, log, topicOf(service), ends.length);
  return hasEvents ? store.pinPartitions(PARTITIONS) : PARTITIONS;
}

/** The state that all passes of one comparison of a store with its topic share. */
interface Comparison extends Pick<TopicSurvey, 'partitions' | 'newest'> {
  /** The position of the last event that is compared. */
  until: number;
  emptied: number[];
  damages: Map<number, PartitionDamage>;
}

async function compareStreams(
  publisher: Publisher,
  { until, partitions, emptied, damages, newest }: Comparison,
  isMine: (stream: string) => boolean,
  watch: Watch,
): Promise<void> {
  const { service, store, log } = publisher;
  const topic = topicOf(service);
  const waiting = await readWaiting(store, isMine);
  const runOf = await readRuns(publisher, await endsOf(log, topic), isMine, watch);
  // This is read last, since retention may delete records while the log is read.
  const retained = await readRetention(publisher, topic, emptied);
  const judge = ({ position, event }: StoredEvent) => {
    const partition = partitionForKey(event.partitionkey, partitions);
    const damage = damages.get(partition) ?? new PartitionDamage(partition, retained.get(partition));
    const waits = Number(event.streamversion) >= (waiting.get(event.subject) ?? Infinity);
    damages.set(partition, damage);
    damage.see(position, event, runOf(event), waits);
    if (!waits && position > newest.position) Object.assign(newest, { position, time: Date.parse(event.time) });
  };
  for await (const page of storePages(store, { until }, watch))
    page.filter(({ event }) => isMine(event.subject)).forEach(judge);
}

async function countStreams(store: EventStore, { signal }: Watch): Promise<number> {
  let count = 0;
  for (let after: string | undefined = ''; after !== undefined; signal?.throwIfAborted()) {
    const page: { stream: string }[] = await store.listStreams('', after, PAGE_SIZE);
    count += page.length;
    after = page.at(-1)?.stream;
  }
  return count;
}

/** Returns, for each stream with unpublished events in the outbox, the first such version. */
async function readWaiting(outbox: Outbox, isMine: (stream: string) => boolean): Promise<Map<string, number>> {
  const waiting = new Map<string, number>();
  for await (const { envelope } of outboxRows(outbox, 'log')) {
    const { subject, streamversion = 0 } = envelope;
    if (isMine(subject) && !waiting.has(subject)) waiting.set(subject, streamversion);
  }
  return waiting;
}

/** @returns a function that gives what the log has of an event's stream. */
async function readRuns(
  { service, log }: Publisher,
  ends: PartitionEnds[],
  isMine: (stream: string) => boolean,
  watch: Watch,
): Promise<(event: Envelope) => LoggedRun | undefined> {
  const readAll = async (see: (stream: string, version: number, partition: number) => void) => {
    const add = ({ envelope: { subject, streamversion }, partition }: LogRecord) =>
      streamversion !== undefined && isMine(subject) && see(subject, streamversion, partition);
    for (const each of ends)
      for await (const page of partitionPages(log, topicOf(service), each, watch)) page.forEach(add);
  };
  const runs = new Map<string, LoggedRun & { partition: number }>();
  // A stream whose events have different keys has no order in the log, so each of its versions is looked up by itself.
  const scattered = new Map<string, Set<number>>();
  await readAll((stream, version, partition) => {
    const run = runs.get(stream);
    if (run && run.partition !== partition) scattered.set(stream, new Set());
    else runs.set(stream, { ...extendRun(run, version), partition });
  });
  if (scattered.size > 0) await readAll((stream, version) => scattered.get(stream)?.add(version));
  return ({ subject, streamversion = 0 }) => {
    const versions = scattered.get(subject);
    if (!versions) return runs.get(subject);
    return versions.has(streamversion) ? extendRun(undefined, streamversion) : undefined;
  };
}

/** Reads when the first record was appended, for each partition of which retention has deleted earlier ones. */
async function readRetention(
  { log, store }: Publisher,
  topic: string,
  emptied: number[],
): Promise<Map<number, number>> {
  const since = new Map<number, number>();
  for (const { partition, first } of await endsOf(log, topic))
    if (first > 0 && !emptied.includes(partition)) {
      const [oldest] = await log.read(topic, partition, first, 1);
      if (!oldest || !isRaiseNotice(oldest))
        since.set(partition, oldest?.at ?? (await findEmptiedUntil(store, { partition, first })));
    }
  return since;
}
