import type { LogRecord } from '../port.ts';

export interface TopicPartition {
  topic: string;
  partition: number;
}

export interface PartitionEnd extends TopicPartition {
  /** The offset after the last record. */
  next: number;
}

/** A member of a group and the topics it reads. Member ids are never reused. */
export interface Membership {
  group: string;
  member: string;
  topics: string[];
}

/** A partition as its group sees it. */
export interface PartitionHolder extends TopicPartition {
  /** The member that holds the partition; absent if none does, or the lease has expired. */
  holder?: string;
  /** A fencing token that grows with each new holder. */
  epoch: number;
}

export interface GroupView {
  members: { member: string; topics: string[] }[];
  claims: PartitionHolder[];
}

/** A member's right to read a partition for its group. It ends when a new holder raises the epoch. */
export interface Lease extends TopicPartition {
  group: string;
  member: string;
  epoch: number;
}

/** A new lease, and the group's position: the next offset to read. */
export interface AcquiredLease {
  lease: Lease;
  position: number;
}

export interface PartitionRead extends TopicPartition {
  from: number;
  limit: number;
  /** As for `Log.read`. */
  maxBytes?: number | undefined;
}

/** The records of one fetch. `more` says that there may be more to read at once. */
export interface FetchResult {
  records: LogRecord[];
  more: boolean;
}

/** Storage of consumer groups. Every call may reject with `log-unavailable`. */
export interface GroupStore {
  /** Gives the group a position in each partition where it has none. @throws CodedError `topic-unknown` */
  join(membership: Membership, from: 'beginning' | 'end'): Promise<void>;
  /** Extends the member's life and its leases by `ttlMs`. @returns the whole group, with all its topics. */
  heartbeat(membership: Membership, ttlMs: number): Promise<GroupView>;
  /** Leases the partitions that are free, or the member's own already. */
  acquire(membership: Membership, partitions: TopicPartition[], ttlMs: number): Promise<AcquiredLease[]>;
  /** Moves the position. @returns false, without any change, if the partition has another holder or epoch now. */
  commit(lease: Lease, next: number): Promise<boolean>;
  /** Ends the leases that are still valid. */
  release(leases: Lease[]): Promise<void>;
  /** Ends the membership and all its leases. */
  leave(membership: Membership): Promise<void>;
  /** Fetches records from each partition, in the order of `wanted`. */
  fetch(wanted: PartitionRead[]): Promise<FetchResult[]>;
}

export function partitionName({ topic, partition }: TopicPartition): string {
  return `${topic}/${partition}`;
}
