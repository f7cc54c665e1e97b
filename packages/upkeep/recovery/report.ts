/** What a recovery did, or would do in a dry run. It has names, ids and counts, and no data of any event. */
export interface RecoveryReport {
  dryRun: boolean;
  /** Whether there was something to repair. Losses alone do not count: no recovery brings them back. */
  needed: boolean;
  /** False if a dry run found more missing events than it can hold in memory. Its figures are then lower bounds. */
  complete: boolean;
  /** One entry for each service that has an event store. */
  databases: DatabaseReport[];
  /** Sagas that were repaired: the first 1,000. `counts` has the number of all. */
  sagas: SagaRepair[];
  /** The data that parts of services have rebuilt from the events of other services. */
  rebuilt: Rebuilt[];
  /** Data that is lost for good, and effects that a person must settle: the first 1,000, new ones first. */
  losses: Loss[];
  /**
   * The totals, beyond the limits of the lists. `reportedBefore` counts the losses that an earlier recovery reported.
   */
  counts: Record<SagaRepair['action'] | 'losses' | 'reportedBefore', number>;
}

export interface DatabaseReport {
  service: string;
  /**
   * `current`: the database lacked none of the log's events. `behind`: it lacks some, and this is a dry run. `held`: it
   * cannot get all events that it has published, and its service takes no write until a person accepts that.
   */
  state: 'current' | 'behind' | 'recovered' | 'held';
  /** The time of the newest event that the database had before the recovery began; absent if it had none. */
  since?: string;
  /** The time of the newest event that the log has of this service. A later commit that was lost has left no trace. */
  knownUntil?: string;
  /**
   * The time up to which no commit can be lost without a trace; absent if there is none. It can lie before `knownUntil`:
   * a batch may reach only some partitions.
   */
  completeUntil?: string;
  /** What this run has recovered from the log into the database. */
  recovered: { events: number; levels: number; inbox: number; answers: number; tasks: number };
  /** The number of streams of which only the log has some events, since they follow a gap or their versions are taken. */
  leftOut?: Partial<Record<'gap' | 'diverged', number>>;
  /** Commands that were taken out of the outbox, since they had been answered. */
  droppedCommands: number;
}

export interface SagaRepair {
  service: string;
  saga: string;
  id: string;
  /**
   * `compensated`: the saga itself was lost, and its effects are undone. `continued`: it got the answers that it had
   * missed, or the rest of a commit. `asked-again`: a command that had left no trace was sent again.
   */
  action: 'compensated' | 'continued' | 'asked-again';
  steps: string[];
}

export interface Rebuilt {
  service: string;
  /** A plural noun, such as `notifications`. */
  what: string;
  count: number;
}

export interface Loss {
  /**
   * - `log-begins-later`: retention has dropped records that are newer than the database.
   * - `gap`: a stream's later events are in the log, and those before them are nowhere.
   * - `diverged`: the stream's versions were used twice. If a person accepts that, the store's events stay, and the log's others are left out.
   * - `overdrawn`: the events take more from a level than it had.
   * - `saga`: a saga is lost with its input. Whoever started it may have had an answer.
   * - `not-undone`: a step of a lost saga was done, and cannot be compensated.
   * - `effect`: a saga has an answer whose event the participant no longer has.
   * - `outside`: a system outside, or a table of the user, disagrees with the events, or could not be asked.
   */
  kind: 'log-begins-later' | 'gap' | 'diverged' | 'overdrawn' | 'saga' | 'not-undone' | 'effect' | 'outside';
  service: string;
  /** The stream, level, partition or key. */
  subject: string;
  /** A sentence for a person. */
  detail: string;
  /** Set if an earlier recovery that finished has reported this loss. */
  reportedBefore?: true;
}
