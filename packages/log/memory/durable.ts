import type { PartitionHolder } from '../group/store.ts';
import { partitionName, type TopicPartition } from '../group/store.ts';
import { logErrors, type TopicSpec } from '../port.ts';

/**
 * The data of the in-memory log, which survives a simulated crash: topics with their records, and groups with their
 * positions, members and leases.
 */
export class DurableLog {
  readonly topics = new Map<string, MemoryTopic>();
  readonly groups = new Map<string, MemoryGroup>();
  /** The number of members so far, over all restarts, so that each gets a unique name. */
  members = 0;

  /**
   * Looks up a topic.
   * @throws CodedError `topic-unknown`
   */
  topic(name: string): MemoryTopic {
    const topic = this.topics.get(name);
    if (!topic) throw logErrors.error('topic-unknown', `topic ${name} was never created`);
    return topic;
  }

  /**
   * Looks up a partition.
   * @throws CodedError `topic-unknown`
   */
  partition({ topic, partition }: TopicPartition): MemoryPartition {
    const found = this.topic(topic).partitions[partition];
    if (!found) throw logErrors.error('topic-unknown', `topic ${topic} has no partition ${partition}`);
    return found;
  }

  group(name: string): MemoryGroup {
    const group = this.groups.get(name) ?? new MemoryGroup();
    this.groups.set(name, group);
    return group;
  }
}

export interface StoredRecord {
  at: number;
  line: string;
}

export class MemoryPartition {
  first = 0;
  readonly records: StoredRecord[] = [];

  get next(): number {
    return this.first + this.records.length;
  }

  append(record: StoredRecord): number {
    this.records.push(record);
    return this.next - 1;
  }

  /** Records from `from` on, or from the first retained one. */
  from(from: number, limit: number): { offset: number; record: StoredRecord }[] {
    const begin = Math.max(from, this.first);
    return this.records
      .slice(begin - this.first, begin - this.first + limit)
      .map((record, n) => ({ offset: begin + n, record }));
  }

  forget(before: number): void {
    const young = this.records.findIndex((record) => record.at >= before);
    this.truncate(young === -1 ? this.next : this.first + young);
  }

  truncate(before: number): void {
    this.first += this.records.splice(0, before - this.first).length;
  }
}

export class MemoryTopic {
  readonly partitions: MemoryPartition[];
  retentionMs: number | undefined;

  constructor(spec: TopicSpec) {
    this.partitions = Array.from({ length: spec.partitions }, () => new MemoryPartition());
    this.retentionMs = spec.retentionMs;
  }

  grow(total: number): void {
    while (this.partitions.length < total) this.partitions.push(new MemoryPartition());
  }

  /** Deletes records past the retention of the topic. */
  retain(now: number): void {
    if (this.retentionMs === undefined) return;
    for (const partition of this.partitions) partition.forget(now - this.retentionMs);
  }
}

interface MemoryLease extends PartitionHolder {
  position: number;
  expiresAt: number;
}

export class MemoryGroup {
  readonly leases = new Map<string, MemoryLease>();
  readonly members = new Map<string, { topics: string[]; expiresAt: number }>();

  /** Sets the group's position in a partition, unless it has one there already. */
  begin(where: TopicPartition, position: number): void {
    const { topic, partition } = where;
    if (!this.leases.has(partitionName(where)))
      this.leases.set(partitionName(where), { topic, partition, epoch: 0, position, expiresAt: 0 });
  }

  live(now: number): { member: string; topics: string[] }[] {
    for (const [member, { expiresAt }] of this.members) if (expiresAt <= now) this.members.delete(member);
    return [...this.members].map(([member, { topics }]) => ({ member, topics }));
  }

  claims(now: number): PartitionHolder[] {
    return [...this.leases.values()].map(({ topic, partition, epoch, holder, expiresAt }) => ({
      topic,
      partition,
      epoch,
      ...(holder !== undefined && expiresAt > now ? { holder } : {}),
    }));
  }
}
