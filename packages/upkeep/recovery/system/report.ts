import type { RecoveryReport } from '../report.ts';

/** What the recovery of a whole system (databases, log and consumers) did, or would do in a dry run. */
export interface SystemReport extends RecoveryReport {
  /** `short`: the log was read from the bookmarks of restored services on. `full`: everything was compared. */
  extent?: 'short' | 'full';
  /** Set if the recovery must be run again. A note says why. */
  unfinished?: true;
  /** The topics that lacked events, did not exist, or get more partitions. */
  topics: TopicReport[];
  consumers: ConsumerReport[];
  /** The services that had stopped taking writes. */
  held: string[];
  /**
   * The services whose database was restored or replaced, and may have had unpublished writes then.
   * `at` is when the service or a recovery found that.
   */
  replaced: { service: string; at: string }[];
  /** What a person should know besides, in sentences. */
  notes: string[];
}

export interface TopicReport {
  topic: string;
  /** The number of published events that the topic lacked. */
  missing: number;
  /** The number of records that this run published. */
  published: number;
  /**
   * The partitions that got new events after older ones were lost. They are emptied, and all their events are
   * republished.
   */
  replaced: number[];
  /** Set if the partitions are raised. `events` is an upper bound of the stored events that are published again. */
  raised?: { from: number; to: number; events: number };
}

export interface ConsumerReport {
  group: string;
  /**
   * `rebuilt`: the view's rows are dropped, and it reads the whole log again. `rewound`: the consumer reads the log
   * again from `since`.
   */
  action: 'rewound' | 'rebuilt';
  since?: string;
}
