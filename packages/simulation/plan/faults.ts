import type { OutboxLane } from '@tradewind/event-store/outbox.ts';
import type { Dependency } from './targets.ts';

/** One replica of a service, such as `rooms-0`. */
export interface ReplicaId {
  service: string;
  index: number;
}

/**
 * A fault without its start time. A fault with a duration heals by itself. `calls` counts port calls from the fault's
 * start, so that it can hit between any two of them. With `operation`, only the calls of that operation or dependency
 * count.
 */
export type UntimedFault =
  /** The process ends at its nth port call, before or after the effect. Its connections break, or fall silent. */
  | {
      kind: 'crash';
      replica: ReplicaId;
      calls: number;
      operation?: string;
      after: boolean;
      silent: boolean;
      downMs: number;
    }
  /** The process shuts down gracefully, and a new one starts. */
  | { kind: 'restart'; replica: ReplicaId; downMs: number }
  /** The process is paused for a while, then continues. */
  | { kind: 'pause'; replica: ReplicaId; ms: number }
  /** The process is paused at its nth port call. Other replicas take over all its leases meanwhile. */
  | { kind: 'presumed-dead'; replica: ReplicaId; calls: number; operation?: string; ms: number }
  /**
   * The process stands still at its nth port call, for longer than its leases last, so that they lapse. At the `moment`
   * `before`, the call leaves only when the process wakes. At `during`, it has just left. At `after`, its answer is on its way.
   */
  | {
      kind: 'freeze';
      replica: ReplicaId;
      calls: number;
      operation?: string;
      moment: 'before' | 'during' | 'after';
      ms: number;
    }
  | { kind: 'slow'; replica: ReplicaId; ms: number; factor: number }
  | { kind: 'clock-jump'; replica: ReplicaId; ms: number; byMs: number }
  /** The clock of the databases steps, and keeps its new time. On one database, the log and the queues have that clock too. */
  | { kind: 'database-clock-jump'; byMs: number }
  /** Each record that a service publishes within `ms` reaches the consumer groups `lagMs` late. */
  | { kind: 'topic-lag'; service: string; lagMs: number; ms: number }
  /** The replica is cut off from the network: no HTTP request or response gets through. */
  | { kind: 'network-cut'; replica: ReplicaId; ms: number }
  /** The dependency refuses all calls; those in flight may have had their effect. */
  | { kind: 'outage'; target: Dependency; ms: number }
  /** PostgreSQL is down, and with it every store and read model. */
  | { kind: 'postgres-down'; ms: number }
  /** One in `every` calls that change something has its effect, but its caller gets an error. With `operation`, only once. */
  | { kind: 'lost-answers'; target: Dependency; ms: number; every: number; operation?: string }
  /** Published messages arrive twice. */
  | { kind: 'duplicates'; lane: OutboxLane; times: number }
  /** Messages of different keys overtake each other within a publish. */
  | { kind: 'reordering'; lane: OutboxLane; times: number }
  /** A publish fails after part of it has arrived. */
  | { kind: 'partial-publish'; lane: OutboxLane; times: number }
  /** The broker presumes a consumer dead, and redelivers its unacknowledged tasks to any consumer. */
  | { kind: 'redelivery'; replica: ReplicaId }
  /** Another relay takes the lease, while this one believes that it still leads. */
  | { kind: 'relay-moved'; store: string; lane: OutboxLane }
  /** A group's leases end while its members believe that they hold them. */
  | { kind: 'leases-lost'; group: string }
  /** A person rebuilds the view at `path`. `how` asks for another action, such as a rollback or a discard. */
  | { kind: 'rebuild'; path: string; how?: RebuildAction }
  /** A message of an unknown type is in a queue. */
  | { kind: 'poison'; queue: string }
  /** An operator cancels the next saga that waits for an answer, so that compensations run without a timeout. */
  | { kind: 'cancellation' }
  /** A service, a dependency such as `log` or `port:bank`, or `ALL_DATABASES` is away for `awayMs`, which outlasts all other faults. */
  | { kind: 'away'; absentee: string; awayMs: number }
  /**
   * The log, the work queue or `ALL_DATABASES` stands still for `stallMs` and runs for `runsMs`, in turns. That outlasts
   * all other faults, and ends after `slowMs` or once no work is left.
   */
  | { kind: 'slow-server'; server: string; slowMs: number; stallMs: number; runsMs: number }
  | PoisonRecordFault
  | ProviderFault
  | Disaster;

/** A fault of the provider behind a user's port. It hits the calls that workers make, unless a driver adapts the port. */
export type ProviderFault = { target: Dependency; ms: number } &
  /** The nth call hangs for `ms`, ignores its signal, and then takes effect. */
  (
    | { kind: 'hung-call'; nth: number }
    /** For `ms` from the next call, the calls for one in `every` keys are refused, beginning with the key of that call. */
    | { kind: 'dead-keys'; every: number }
    /** Each call is turned away with a `Retry-After` of 0, or of a date in the past. */
    | { kind: 'odd-retry-after'; wait: 'zero' | 'past' }
  );

export function isProviderFault(fault: Fault): fault is Fault & ProviderFault {
  return fault.kind === 'hung-call' || fault.kind === 'dead-keys' || fault.kind === 'odd-retry-after';
}

/** A loss of durable data, which only `tradewind recover` repairs. Only the scenario `restores` has these faults. */
export type Disaster = Recovering &
  (
    | { kind: 'log-lost' }
    /** An operator raises the partitions of all topics, for which the recovery itself empties the log. */
    | { kind: 'partitions-raised'; partitions: number }
    /**
     * These services' databases are backed up, and restored after `ms`. With `restart`, their processes crash at the
     * restore. The restore waits until all their events are published. With `unpublishedMs` it does not wait, and the
     * log is down for that long before it. With `twice`, the same backup is restored again after its recovery.
     */
    | {
        kind: 'database-restored';
        services: string[];
        ms: number;
        restart: boolean;
        twice?: true;
        unpublishedMs?: number;
      }
  );

export interface Recovering {
  /** Whether the operator adds `--full`. */
  full?: true;
  recoverAfterMs: number;
  /** The first recovery is killed after its nth write. */
  interruptedAt?: number;
}

export function isDisaster(fault: Fault): fault is Fault & Disaster {
  return fault.kind === 'log-lost' || fault.kind === 'partitions-raised' || fault.kind === 'database-restored';
}

/**
 * A fault with its start time. `at` is in milliseconds after the set-up. With `afterDeadlineMs`, the fault then picks a timer
 * of its replica's service, and starts that long after the timer is due.
 */
export type Fault = { at: number; afterDeadlineMs?: number } & UntimedFault;

/**
 * A fault in which, for `ms`, a consumer group's service cannot handle the events of one saga or aggregate: either the
 * events of one type have a version that the service does not know yet, or a bug hits all of them. With `crash`, the
 * process that reads the first such record crashes `crash.calls` port calls later, or just after the offset commits that follow its batch. Without `crash`,
 * the group's leases end soon after, and a view is rebuilt meanwhile.
 */
export interface PoisonRecordFault {
  kind: 'poison-record';
  group: string;
  /** The correlation id of the poisoned events. A number n means the id of the nth record that the service reads. */
  of: string | number;
  /**
   * The events to poison: a wire type without its version, `its-type` for the type of the nth record, or `bug` for all.
   */
  as: string;
  ms: number;
  crash?: { calls: number; operation?: 'log.commit' };
}

export type FaultKind = Fault['kind'];
export type RebuildAction = 'from-scratch' | 'back' | 'discard' | 'drop-old';

/** These faults are long, so a run waits for their end only if they have hit a call. */
const LINGERING: FaultKind[] = ['freeze', 'hung-call', 'dead-keys'];

/**
 * Returns when the last fault ends, in ms after the set-up, apart from those that linger. A fault that still waits for its
 * port call by then is dropped.
 */
export function lastFaultEndsAt(faults: readonly Fault[]): number {
  const endOf = (fault: Fault) => fault.at + ('ms' in fault && !LINGERING.includes(fault.kind) ? fault.ms : 0);
  return Math.max(0, ...faults.map(endOf));
}
