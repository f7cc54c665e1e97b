import type { RecoveryReport } from '../report.ts';

/** What the recovery of a whole system did, or would do in a dry run: that of its databases, its log and its consumers. */
export interface SystemReport extends RecoveryReport {
  /** The topics that lacked events, or did not exist. */
  topics: TopicReport[];
  consumers: ConsumerReport[];
  /** The services that had stopped taking writes. */
  held: string[];
  /** The services that went on after their database was replaced, since it had all that the log has, and when. */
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
  /** The partitions that had been written to after the loss, and are emptied and filled whole. */
  replaced: number[];
}

export interface ConsumerReport {
  group: string;
  /** `rebuilt`: its rows are dropped, and it folds the whole log again. `rewound`: it reads the log again from `since`. */
  action: 'rewound' | 'rebuilt';
  since?: string;
}
