import { partitionName, type TopicPartition } from '@tradewind/log/group/store.ts';
import type { GroupMembership } from '@tradewind/log/kafka/group-description.ts';
import type { ReadableRange, RecordCount } from '@tradewind/log/kafka/group-inspector.ts';
import type { GroupLag } from '@tradewind/log/port.ts';
import type { GroupMemory, PartitionTail } from '../resource/signals.ts';
import { topicsOfGroup } from './group-topics.ts';
import {
  beginPartition,
  isWorthCounting,
  MOST_MARKERS,
  observePartition,
  presumeMarkers,
  unknownRange,
  waitingRecords,
  type PartitionLag,
  type PartitionOffsets,
} from './partition-lag.ts';
import { standstillAt, type Standstill } from './standstill.ts';

/**
 * Interval for refreshing a group's members and the partitions' first offsets. Committed offsets are polled more often.
 */
const REFRESH_MS = 1_000;
/**
 * Shortest wait before an unread offset is presumed to be a transaction marker: three times most clients' commit
 * interval.
 */
const LEAST_PATIENCE_MS = 15_000;
const MOST_PATIENCE_MS = 3_600_000;
/**
 * The wait before fetching again from a topic that the operator may not read. It is long, since brokers log each
 * refusal.
 */
const READ_AGAIN_AFTER_MS = 300_000;
/** A group stands still once none of its offsets has moved for this long. */
const STILL_AFTER_MS = 5_000;

/**
 * Tracks one consumer group to work out how many real records wait for it, without transaction markers. It does no I/O:
 * it says what to ask Kafka, and takes the answers. Times are milliseconds on a monotonic clock.
 */
export class GroupWatch {
  #topics: readonly string[] | undefined;
  /**
   * What an earlier leader saved in the status about the last offsets of unreadable partitions: whether they are
   * records or transaction markers. It is used until the partitions' offsets are first read.
   */
  #restoredTails: readonly PartitionTail[];
  #membership: GroupMembership = { state: 'unsettled' };
  #refreshedAt = -Infinity;
  #commits: ReadonlyMap<string, GroupLag> | undefined;
  /** When a counted partition was last seen to be new, to have moved, or to hold an open transaction. */
  #movedAt = -Infinity;
  #partitions = new Map<string, PartitionLag>();
  #patienceMs = LEAST_PATIENCE_MS;
  /** The partitions that have grown by more than a few offsets since the last reading. */
  readonly #bursts = new Set<string>();
  readonly #transactionalTopics = new Set<string>();
  readonly #readRefusedAt = new Map<string, number>();

  /** @param memory the state that an earlier watch saved in the resource's status. */
  constructor({ topics, tails = [] }: GroupMemory = {}) {
    this.#topics = topics;
    this.#restoredTails = tails;
  }

  /** The state to save in the resource's status, because Kafka cannot report it once the group has no members. */
  get memory(): GroupMemory {
    const tails = [...this.#restoredTails, ...[...this.#partitions.values()].flatMap((each) => this.#tailOf(each))];
    return { ...(this.#topics && { topics: [...this.#topics] }), ...(tails.length > 0 && { tails }) };
  }

  isRefreshDue(now: number): boolean {
    return now - this.#refreshedAt >= REFRESH_MS;
  }

  observeMembers(membership: GroupMembership, now: number): void {
    this.#membership = membership;
    this.#refreshedAt = now;
  }

  /**
   * Records the group's committed offsets.
   * @returns the topics that the group reads; undefined until members have been seen.
   */
  observeCommits(commits: readonly GroupLag[], isStopped: boolean): readonly string[] | undefined {
    const before = this.#commits;
    const moved = before ? commits.filter((each) => before.get(partitionName(each))?.committed !== each.committed) : [];
    this.#commits = new Map(commits.map((each) => [partitionName(each), each]));
    this.#topics = topicsOfGroup(this.#topics, {
      subscribed: this.#membership.state === 'stable' ? this.#membership.topics : undefined,
      committedIn: moved.map(({ topic }) => topic),
      isStopped,
    });
    return this.#topics;
  }

  /** Returns the cached readable range of a partition, if it is still valid. */
  knownRange(lag: GroupLag, isRefreshDue: boolean): ReadableRange | undefined {
    const last = this.#partitions.get(partitionName(lag))?.offsets;
    if (last?.next !== lag.next || last.stable !== last.next) return undefined;
    return isRefreshDue && lag.committed < lag.next ? undefined : { first: last.first, stable: last.stable };
  }

  /**
   * Records the latest offsets.
   * @param all the partitions whose lag counts.
   */
  observeOffsets(all: readonly PartitionOffsets[], now: number): void {
    const assigned = new Set(this.#membership.state === 'stable' ? this.#membership.assigned.map(partitionName) : []);
    this.#bursts.clear();
    const observed = all.map((offsets): [string, PartitionLag] => {
      const name = partitionName(offsets);
      if (!isUnmoved(this.#partitions.get(name)?.offsets, offsets)) this.#movedAt = now;
      const before = this.#partitions.get(name) ?? this.#restore(offsets);
      if (offsets.stable < offsets.next) this.#transactionalTopics.add(offsets.topic);
      if (offsets.next - before.offsets.next > MOST_MARKERS) this.#bursts.add(name);
      this.#learnPatience(before, offsets, now);
      return [name, observePartition(before, offsets, { now, isAssigned: assigned.has(name) })];
    });
    this.#partitions = new Map(observed);
    this.#restoredTails = [];
  }

  /**
   * Returns the offset ranges to fetch, in order to count the real records in them. Fetching would delay scaling up, so
   * a partition that has just grown a lot waits until the next reading, unless the growth may be an aborted transaction
   * or would wake a stopped Deployment.
   */
  rangesToCount(now: number, isStopped = false): (TopicPartition & { from: number; to: number })[] {
    const mayRead = (topic: string) => now - (this.#readRefusedAt.get(topic) ?? -Infinity) >= READ_AGAIN_AFTER_MS;
    const isUrgent = ({ offsets }: PartitionLag) =>
      !isStopped && this.#bursts.has(partitionName(offsets)) && !this.#transactionalTopics.has(offsets.topic);
    return [...this.#partitions.values()]
      .filter((each) => mayRead(each.offsets.topic) && !isUrgent(each) && isWorthCounting(each, now))
      .map((each) => ({
        topic: each.offsets.topic,
        partition: each.offsets.partition,
        ...unknownRange({ ...each, markersUntil: undefined }),
      }));
  }

  observeCount(of: TopicPartition, count: RecordCount | 'forbidden', now: number): void {
    if (count === 'forbidden') return void this.#readRefusedAt.set(of.topic, now);
    this.#readRefusedAt.delete(of.topic);
    const before = this.#partitions.get(partitionName(of));
    if (!before) return;
    const counted = { ...count, at: before.counted?.at ?? now };
    this.#partitions.set(partitionName(of), { ...before, counted, markersUntil: undefined });
  }

  /**
   * Returns the lag of each partition, in which `next - committed` is the number of records that wait.
   * @param presumes whether offsets that stay unread may be presumed to be transaction markers, in topics that the
   *   operator may not read.
   */
  lag(now: number, presumes: boolean): GroupLag[] {
    return [...this.#partitions].map(([name, seen]) => {
      const { topic, partition, committed } = seen.offsets;
      const presumption = { now, patienceMs: this.#patienceMs, isTransactional: this.#transactionalTopics.has(topic) };
      const presumed = this.#readRefusedAt.has(topic) ? presumeMarkers(seen, presumption) : seen;
      const judged = presumes ? presumed : { ...seen, markersUntil: undefined };
      this.#partitions.set(name, judged);
      return { topic, partition, committed, next: committed + waitingRecords(judged) };
    });
  }

  /** Returns the offsets of the last reading, if the group has stood at them for a while. */
  standstill(now: number): Standstill | undefined {
    if (!this.#commits || now - this.#movedAt < STILL_AFTER_MS) return undefined;
    const counted = [...this.#partitions.values()].map(({ offsets }) => offsets);
    return standstillAt([...this.#commits.values()], counted);
  }

  /**
   * Lengthens the wait before an unread offset is presumed to be a transaction marker, to twice the longest time that
   * the group has taken to handle a record.
   */
  #learnPatience({ offsets: last, unchangedSince }: PartitionLag, offsets: PartitionOffsets, now: number): void {
    if (unchangedSince === undefined || offsets.next !== last.next || offsets.committed <= last.committed) return;
    this.#patienceMs = Math.min(Math.max(this.#patienceMs, 2 * (now - unchangedSince)), MOST_PATIENCE_MS);
  }

  #restore(offsets: PartitionOffsets): PartitionLag {
    const tail = this.#restoredTails.find(
      (each) => partitionName(each) === partitionName(offsets) && each.from === offsets.committed,
    );
    if (!tail) return beginPartition(offsets);
    if (tail.holds === 'Records') return { ...beginPartition(offsets), lastRecord: tail.to - 1 };
    return { ...beginPartition({ ...offsets, stable: tail.to, next: tail.to }), markersUntil: tail.to };
  }

  #tailOf({
    offsets: { topic, partition, committed: from, next },
    markersUntil,
    lastRecord,
  }: PartitionLag): PartitionTail[] {
    if (markersUntil !== undefined) return [{ topic, partition, from, to: markersUntil, holds: 'Markers' }];
    const couldBeMistaken = this.#readRefusedAt.has(topic) && lastRecord >= from && next - from <= MOST_MARKERS;
    return couldBeMistaken ? [{ topic, partition, from, to: lastRecord + 1, holds: 'Records' }] : [];
  }
}

/** An open transaction counts as movement, since the last stable offset can advance while the end stays. */
function isUnmoved(before: PartitionOffsets | undefined, now: PartitionOffsets): boolean {
  return before?.next === now.next && before.committed === now.committed && now.stable === now.next;
}
