import type { SagaList } from '@tradewind/core/sagas/inspection/schemas.ts';
import type { ScheduleReport } from '@tradewind/core/schedules/runtime/schemas.ts';
import type { Gap } from '@tradewind/core/views/life-cycle/gap.ts';
import type { WorkerReport } from '@tradewind/core/workers/runtime/schemas.ts';

/** What the services and the brokers have told. A field is missing if there is nothing to tell, or no answer. */
export interface Observation {
  /** The readiness of each service, and the error codes with which the unready ones refuse work. */
  services?: Record<string, string>;
  refusals?: Record<string, string[]>;
  /** The open sagas by step. With `isLeast`, there are more open sagas than were counted. */
  waiting?: WaitingSagas[];
  timedOut?: (NonNullable<SagaList['timedOut']>[number] & SagaKind)[];
  needOperator?: SagasInNeed[];
  /** The workers that are paused, or whose provider is down. */
  heldWorkers?: WorkerReport[];
  /** The workers for which commands wait outside of their queues. */
  backlogs?: WorkerReport[];
  /** The workers with calls that should have returned by now. */
  overdue?: { worker: string; calls: number }[];
  /** The consumer groups with parked records. With `isLeast`, there are more than were counted. */
  parked?: { group: string; records: number; keys: number; error?: string; isLeast?: true }[];
  /** The views and projections that are not whole, or not current. */
  gaps?: (Gap & { view: string })[];
  /** The views and projections with unread records, and the time of the oldest. */
  lagging?: { view: string; behind: number; since: string }[];
  /** The schedules that are paused or late. */
  heldSchedules?: ScheduleReport[];
  /** The paths of the parts that were asked how they stand, and did not tell. */
  unanswered?: string[];
  sources?: SourceSummary[];
  queues?: { queue: string; dead: number | null }[];
  /** Set if the depths of queues and outboxes cannot be read. */
  areServersSilent?: true;
}

interface SagaKind {
  saga: string;
  service?: string;
}

export type WaitingSagas = NonNullable<SagaList['waiting']>[number] & SagaKind & { group?: string; isLeast?: true };

/** The sagas of one kind that need an operator. */
export interface SagasInNeed extends SagaKind {
  count: number;
  /** How many of them have a step that was rejected. The others have had no answer for long. */
  failed: number;
  /** The id of the one to look at first, and its last error. */
  oldest: string;
  why: string;
}

/** The lag of a source's consumer group, or why the source reads nothing. */
export interface SourceSummary {
  source: string;
  group?: string;
  lag?: number;
  fault?: string;
  /** Sentences about records that the source may have missed, and about a group that it shares. */
  warnings?: string[];
}
