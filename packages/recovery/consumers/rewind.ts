import type { Clock } from '@tradewind/chassis/clock.ts';
import { isEventOf } from '@tradewind/event-store/continuity/compare.ts';
import { storeErrors } from '@tradewind/event-store/port.ts';
import { logErrors, type LogRecord, type PartitionEnds } from '@tradewind/log/port.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { endsOf, partitionPages, storePages, type Watch } from '../log/pages.ts';
import type { GroupConsumer } from './consumer.ts';

const HOUR_MS = 3_600_000;
/** Messages of this age still have their inbox rows, also a day later: those are pruned after seven days. */
export const INBOX_COVERS_MS = 6 * 24 * HOUR_MS;
/** A consumer is taken to have lagged this much at most when its database was saved. */
export const MAX_LAG_MS = HOUR_MS;
/** How long a group may take to lose a member that was killed. */
const MEMBERS_LEAVE_WITHIN_MS = 20_000;
const RETRY_MS = 500;

export interface Rewind {
  topic: string;
  /** The group goes to the first event of this time or later in each partition, in epoch milliseconds. */
  since: number;
  /** Whether the topic was refilled, so that the group's offsets mean nothing. Otherwise it never goes forward. */
  refilled: boolean;
}

/**
 * Moves a group back in one topic. It goes by the times of the events, since a refilled record has the time of its refill.
 * @throws CodedError `group-active` if the group still has members after 20 s
 */
export async function rewindGroup(
  consumer: GroupConsumer,
  { topic, since, refilled }: Rewind,
  options: Watch & { clock: Clock },
): Promise<void> {
  const { group, log } = consumer;
  const offsets = (await log.lag(group)).filter((each) => each.topic === topic);
  const prunedBefore = Math.min(since + MAX_LAG_MS + 1, options.clock.now() - INBOX_COVERS_MS);
  const targets: { partition: number; offset: number }[] = [];
  const unguarded = new Set<string>();
  for (const ends of await endsOf(log, topic)) {
    const committed = offsets.find(({ partition }) => partition === ends.partition)?.committed;
    if (committed === undefined && !refilled) continue;
    const start = await findStart(consumer, { topic, ends, since, prunedBefore }, unguarded, options);
    const offset = refilled ? start : Math.min(start, committed ?? start);
    if (offset !== (committed ?? ends.first)) targets.push({ partition: ends.partition, offset });
  }
  await renewInbox(consumer, unguarded, options);
  for (const target of targets) await whenIdle(() => log.seek(group, topic, target), options);
}

/**
 * Finds the offset of the first event since a time, or else the end.
 * @param unguarded gets the ids of the events from there on whose inbox rows may have been pruned.
 */
async function findStart(
  { log }: GroupConsumer,
  { topic, ends, since, prunedBefore }: { topic: string; ends: PartitionEnds; since: number; prunedBefore: number },
  unguarded: Set<string>,
  watch: Watch,
): Promise<number> {
  const timeOf = ({ envelope }: LogRecord) => Date.parse(envelope.time);
  let start: number | undefined;
  for await (const page of partitionPages(log, topic, ends, watch)) {
    const recent = page.filter((record) => timeOf(record) >= since);
    start ??= recent[0]?.offset;
    for (const record of recent) if (timeOf(record) < prunedBefore) unguarded.add(record.envelope.id);
    if (recent.some((record) => timeOf(record) >= prunedBefore)) break;
  }
  return start ?? ends.next;
}

/** Writes the inbox rows again of those messages that an event of the consumer's store names as its cause. */
async function renewInbox(consumer: GroupConsumer, messageIds: Set<string>, watch: Watch): Promise<void> {
  if (!consumer.store || messageIds.size === 0) return;
  for await (const page of storePages(consumer.store, {}, watch))
    await markHandled(
      consumer,
      page.map(({ event }) => event.causationid).filter((id) => messageIds.delete(id)),
    );
}

/**
 * Writes the inbox rows that a hand-written consumer lost with its database: those of the messages that the service's
 * events in the log name as their causes since a time.
 */
export async function restoreInbox(consumer: GroupConsumer, since: number, watch: Watch): Promise<void> {
  const { service, log, store, ownsCauses } = consumer;
  if (!store || !ownsCauses) return;
  const topic = topicOf(service);
  for (const ends of await endsOf(log, topic))
    for await (const page of partitionPages(log, topic, ends, watch)) {
      const events = page
        .map(({ envelope }) => envelope)
        .filter((each) => isEventOf(service, each) && Date.parse(each.time) >= since);
      await markHandled(consumer, [...new Set(events.map(({ causationid }) => causationid))]);
    }
}

async function markHandled({ group, store }: GroupConsumer, messageIds: string[]): Promise<void> {
  const mark = (messageId: string) =>
    store?.append([], { inbox: { consumer: group, messageId } }).catch((error: unknown) => {
      if (!storeErrors.is(error, 'already-handled')) throw error;
    });
  await Promise.all(messageIds.map(async (id) => mark(id)));
}

async function whenIdle(seek: () => Promise<void>, { clock, signal }: Watch & { clock: Clock }): Promise<void> {
  for (const end = clock.elapsed() + MEMBERS_LEAVE_WITHIN_MS; ; await clock.sleep(RETRY_MS, signal)) {
    signal?.throwIfAborted();
    try {
      return await seek();
    } catch (error) {
      if (!logErrors.is(error, 'group-active') || clock.elapsed() > end) throw error;
    }
  }
}
