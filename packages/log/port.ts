import type { Envelope } from '@tradewind/messages/envelope.ts';
import { errorCatalogue } from '@tradewind/messages/errors.ts';

/**
 * The port to the event log, which is retained, ordered by key, read by consumer groups, and replayable. It is Kafka or
 * a replacement for it.
 */
export interface Log {
  readonly features: LogFeatures;

  /**
   * Creates the topics that do not exist.
   * @throws CodedError `topic-differs` when a topic exists with other partitions, unless `acceptExisting`.
   */
  ensureTopics(topics: TopicSpec[]): Promise<void>;

  /**
   * Publishes in order; messages of one key land in one partition in this order. Resolves once all are
   * durable; when it rejects, some may have been published (publish again: consumers deduplicate).
   * @throws CodedError `topic-unknown` · `log-unavailable` (canRetry) · `message-too-large`
   */
  publish(topic: string, messages: Message[], options?: PublishOptions): Promise<Position[]>;

  /**
   * Reads as a member of `group`. Each partition belongs to one member at a time; its batches come in
   * order, one at a time, partitions side by side. The position is committed after `handle` resolves;
   * when it rejects, the same records come again after a delay that grows from 50 ms to 5 s.
   */
  subscribe(subscription: SubscribeOptions, handle: (batch: LogRecord[]) => Promise<void>): Promise<Subscription>;

  /**
   * Reads one partition outside of any group: replays, audits, rebuilds. Empty at the end.
   * @param maxBytes the page may end before `limit` once it has this size. Default: `PAGE_BYTES`.
   */
  read(topic: string, partition: number, from: number, limit: number, maxBytes?: number): Promise<LogRecord[]>;

  /** On Kafka: like `read`, for a topic that holds no envelopes. It also returns the records of aborted transactions. */
  readForeign?: Log['read'];

  /** On Kafka: returns the id that tells a topic from an earlier one of its name, if the brokers keep ids. */
  topicId?(topic: string): Promise<string | undefined>;

  /**
   * Returns each partition's first retained offset and next offset. A partition that was added shows within seconds.
   */
  ends(topic: string): Promise<PartitionEnds[]>;

  /** How far a group lags, for each partition in which it has a position. */
  lag(group: string): Promise<GroupLag[]>;

  /** Lists the consumer groups that have positions. */
  groups(): Promise<string[]>;

  /** Lists the groups of all kinds, and says what the user's rights hide. A log that hides no group lacks the method. */
  surveyGroups?(): Promise<GroupSurvey>;

  /** Moves a group's positions, so that it reads on from there. @throws CodedError `group-active` while it has members. */
  seek(group: string, topic: string, to: SeekTarget): Promise<void>;

  /**
   * Deletes the records of a partition that lie before an offset, as retention would. The others keep their offsets.
   * @param before at most the partition's next offset.
   */
  truncate(topic: string, partition: number, before: number): Promise<void>;

  /** Adds empty partitions until a topic has at least `total`. The log in PostgreSQL lacks the method. */
  addPartitions?(topic: string, total: number): Promise<void>;

  close(): Promise<void>;
}

export interface LogFeatures {
  adapter: string;
  /** Whether the log survives a restart of the process. */
  durable: boolean;
  /** Whether the consumers of one group may run in several processes. */
  processes: boolean;
  retention: boolean;
}

export interface TopicSpec {
  name: string;
  partitions: number;
  /** Whether to accept an existing topic with the number of partitions that it has. */
  acceptExisting?: boolean;
  /** How long records are kept; undefined keeps them for ever. */
  retentionMs?: number;
}
export interface PublishOptions {
  /**
   * Spreads keys over only this many partitions. A topic that has fewer is `log-unavailable`. Default: all that it has.
   */
  partitions?: number | undefined;
}
export interface Message {
  key: string;
  envelope: Envelope;
}
export interface Position {
  partition: number;
  offset: number;
}
export interface LogRecord extends Position {
  topic: string;
  key: string;
  envelope: Envelope;
  /** When the log appended the record, in epoch milliseconds. */
  at: number;
}
export interface PartitionEnds {
  partition: number;
  first: number;
  next: number;
}
export interface GroupSurvey {
  /** Which groups are listed: all, all but those that a rule denies to the user, or only those that a rule allows. */
  listed: 'all' | 'undenied' | 'allowed';
  /** A group lacks `positions` if the log does not show them. A share group that has read all of a partition is at `Infinity` there. */
  groups: { group: string; positions: Omit<GroupLag, 'next'>[] | undefined }[];
}

export interface GroupLag {
  topic: string;
  partition: number;
  committed: number;
  next: number;
}

/**
 * Where to move a group: all partitions to the beginning, to the end, or to the first record appended at `time` (epoch
 * milliseconds) or later; or one partition to an offset.
 */
export type SeekTarget = 'beginning' | 'end' | { partition: number; offset: number } | { time: number };

export interface SubscribeOptions {
  group: string;
  topics: string[];
  /** The most records in one batch. Default 500. */
  maxBatchSize?: number;
  /**
   * Under steady traffic, the least time between the starts of two batches, for a consumer whose batches cost about the
   * same whatever their size. A record after a quiet time does not wait, and the last of a short burst waits a fifth of
   * this time at most.
   */
  gatherMs?: number;
  /** If this is given and nobody waits, batches under steady traffic are a quarter of a second apart. */
  waiters?: Waiters | undefined;
  /**
   * Whether a record is worth a fetch. Where [stores hold their topics](postgres/holding.ts), the others come with the next
   * such record, with a fetch of another group in the process, or with the next poll. Default: each record is.
   */
  isUrgent?: ((envelope: Envelope) => boolean) | undefined;
  /** On Kafka: the topics hold no envelopes, so each record is put into one, by [wrapForeign](foreign.ts). */
  isForeign?: boolean;
  /** Where a group without a position starts. Default `beginning`. */
  from?: 'beginning' | 'end';
  /**
   * Returns the next offset to read, for a consumer that stores its position together with its effects. It overrides
   * the group's position.
   */
  loadPosition?: (topic: string, partition: number) => Promise<number | undefined>;
  /** On Kafka: called in place of a batch when the position moves over offsets without records, such as a transaction's marker. */
  skip?: (topic: string, partition: number, next: number) => Promise<void>;
  /** On Kafka: members share partitions only with those of their own installation. Each needs `loadPosition`. */
  installation?: Installation | undefined;
}

/** Those who wait for the effects of a consumer, such as the reads of a view that wait for a write. */
export interface Waiters {
  /** Whether somebody may be waiting now. */
  exist(): boolean;
  /** Calls `task` when somebody has begun to wait. The returned function unsubscribes. */
  listen(task: () => void): () => void;
}

/** The members of a group that store their effects in one place. */
export interface Installation {
  /** Returns the name on which these members agree. It is asked at each rebalance. */
  identify(): Promise<string>;
  /** Learns at each rebalance whether the group has members of another installation. */
  onShared(isShared: boolean): void;
}

export interface Subscription {
  /** Partitions assigned to this member now. */
  assigned(): { topic: string; partition: number }[];
  /** Finishes the current batches, commits, and releases the partitions. */
  stop(): Promise<void>;
}

export const logErrors = errorCatalogue('log', {
  'topic-unknown': { title: 'No such topic', canRetry: false },
  'topic-differs': { title: 'The topic exists with other settings', canRetry: false },
  'group-active': { title: 'The group has members; stop them first', canRetry: true },
  'lease-lost': { title: 'The partition belongs to another member by now', canRetry: false },
  'message-too-large': { title: 'The message is over the size limit', canRetry: false },
  'record-unreadable': { title: 'The record cannot be read', canRetry: false },
  'log-forbidden': { title: 'The log does not let this user do that', canRetry: false },
  'log-credentials-refused': { title: 'The log does not take these credentials', canRetry: false },
  'log-unsupported': { title: 'The server of the log is of a version that is not supported', canRetry: false },
  'log-unavailable': { title: 'The log does not answer', canRetry: true },
});

/** The largest encoded message in bytes, which is Kafka's own default. */
export const MAX_MESSAGE_BYTES = 1_000_000;
