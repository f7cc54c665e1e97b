import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Bookmark, Mark } from '@tradewind/event-store/continuity/checkpoint.ts';
import { isEventOf } from '@tradewind/event-store/continuity/compare.ts';
import { storeErrors } from '@tradewind/event-store/port.ts';
import { logErrors, type LogRecord, type PartitionEnds } from '@tradewind/log/port.ts';
import { isRaiseNotice } from '@tradewind/log/raise-notice.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { offsetBefore, positionBefore } from '../log/by-time.ts';
import { endsOf, partitionPages, storePages, type Watch } from '../log/pages.ts';
import { bookmarkedOffset, MAX_LAG_MS } from '../short/scope.ts';
import type { GroupConsumer } from './consumer.ts';

const HOUR_MS = 3_600_000;
/**
 * Messages up to this age can safely be read again: their inbox rows are kept for seven days, which leaves a day to
 * spare.
 */
export const INBOX_COVERS_MS = 6 * 24 * HOUR_MS;
/** How long a group may take to lose a member that was killed, or that has yet to notice its hold. */
const MEMBERS_LEAVE_WITHIN_MS = 30_000;
const RETRY_MS = 500;

export interface Rewind {
  topic: string;
  /** The group is moved to the first event of this time or later in each partition, in epoch milliseconds. */
  since: number;
  /**
   * Whether lost events were republished to the topic, which invalidates the group's offsets. If not, the group is only
   * ever moved backwards.
   */
  refilled: boolean;
  /** Where this has the group's offsets, they count in place of `since`. */
  bookmark?: Bookmark | undefined;
}

/**
 * Rewinds a consumer group in one topic. It uses the events' own times, since the timestamp of a republished record is
 * that of the recovery.
 * @throws CodedError `group-active` if the group still has members after 30 s
 */
export async function rewindGroup(
  consumer: GroupConsumer,
  { topic, since, refilled, bookmark }: Rewind,
  options: Watch & { clock: Clock },
): Promise<void> {
  const { group, log } = consumer;
  const offsets = (await log.lag(group)).filter((each) => each.topic === topic);
  const prunedBefore = Math.min(latestBackup(since, bookmark) + 1, options.clock.now() - INBOX_COVERS_MS);
  const targets: { partition: number; offset: number }[] = [];
  const forgotten = new Set<string>();
  for (const ends of await endsOf(log, topic)) {
    const committed = offsets.find(({ partition }) => partition === ends.partition)?.committed;
    if (committed === undefined && !refilled) continue;
    const start = await findStart(consumer, { topic, ends, since, prunedBefore, bookmark }, forgotten, options);
    const offset = refilled ? start : Math.min(start, committed ?? start);
    if (offset !== (committed ?? ends.first)) targets.push({ partition: ends.partition, offset });
  }
  await renewInbox(consumer, forgotten, since, options);
  for (const target of targets) await whenIdle(() => log.seek(group, topic, target), options);
}

/** Returns when a backup was taken at the latest. It can be up to an hour newer than the bookmark in it. */
function latestBackup(since: number, bookmark: Bookmark | undefined): number {
  return since + (bookmark ? 2 : 1) * MAX_LAG_MS;
}

/**
 * Finds the offset of a partition's first event at or after `since`, or else the partition's end.
 * @param forgotten collects the ids of the events from that offset on whose inbox rows may have been pruned.
 */
async function findStart(
  consumer: GroupConsumer,
  {
    topic,
    ends,
    since,
    prunedBefore,
    bookmark,
  }: Omit<Rewind, 'refilled'> & { ends: PartitionEnds; prunedBefore: number },
  forgotten: Set<string>,
  watch: Watch,
): Promise<number> {
  const timeOf = ({ envelope }: LogRecord) => Date.parse(envelope.time);
  let start = await bookmarkedOffset(consumer, topic, ends, bookmark);
  if (start !== undefined && prunedBefore <= since) return start;
  const first = start ?? (await offsetBefore(consumer.log, topic, ends, since));
  for await (const page of partitionPages(consumer.log, topic, { ...ends, first }, watch)) {
    const recent = page.filter((record) => timeOf(record) >= since && !isRaiseNotice(record));
    start ??= recent[0]?.offset;
    const pruned = recent.filter((record) => timeOf(record) < prunedBefore);
    for (const { envelope } of pruned) forgotten.add(envelope.id);
    if (pruned.length < recent.length) break;
  }
  return start ?? ends.next;
}

/**
 * Rewrites the pruned inbox rows of those messages that caused an event in the consumer's store, so that they are not
 * handled twice.
 */
async function renewInbox(
  consumer: GroupConsumer,
  messageIds: Set<string>,
  since: number,
  watch: Watch,
): Promise<void> {
  if (!consumer.store || messageIds.size === 0) return;
  for await (const page of storePages(consumer.store, { after: await positionBefore(consumer.store, since) }, watch))
    await markHandled(
      consumer,
      page.map(({ event }) => event.causationid).filter((id) => messageIds.delete(id)),
    );
}

/**
 * Rebuilds the inbox rows that a hand-written consumer lost in a database restore: one for each message that an event
 * of the service, in the log and not older than `since`, names as its cause.
 * @param marks the records up to which the database has lost nothing.
 */
export async function restoreInbox(
  consumer: GroupConsumer,
  since: number,
  watch: Watch,
  marks: Mark[] = [],
): Promise<void> {
  const { service, log, store, ownsCauses } = consumer;
  if (!store || !ownsCauses) return;
  const topic = topicOf(service);
  const firstOf = ({ partition, first }: PartitionEnds) =>
    Math.max(first, marks.find((each) => each.partition === partition)?.offset ?? 0);
  for (const ends of await endsOf(log, topic))
    for await (const page of partitionPages(log, topic, { ...ends, first: firstOf(ends) }, watch)) {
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
