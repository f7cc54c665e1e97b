/** The status of a running platform, which the console's page polls every second. */
export interface PlatformStatus {
  /** When the status was read, in epoch milliseconds. */
  at: number;
  /**
   * The counts by state from the system's `counts` route, such as `{ bookings: { open: 3 } }`. Empty without that
   * route.
   */
  counts: Record<string, Record<string, number>>;
  /** The depth of each queue. A count is `null` while the broker cannot report it. */
  queues: {
    queue: string;
    ready: number | null;
    unsettled: number | null;
    retrying: number | null;
    dead: number | null;
  }[];
  /**
   * Each consumer group's lag over all partitions, and its parked records. `parked` is absent for a group that never
   * parks.
   * A source that does not read has a `fault`.
   */
  groups: { group: string; lag: number; parked?: number; fault?: string }[];
  /** The number of unpublished outbox rows in each database. */
  outboxes: { name: string; log: number; tasks: number }[];
  /** The workers with calls that should have returned by now. `since` and `oldest` are the start and saga of the oldest. */
  overdue: { worker: string; calls: number; since: number; oldest: string }[];
  brokers: { log: string; tasks: string };
}

/** The services' replicas as their callers see them. The console's page polls this several times a second. */
export interface ReplicaView {
  /** When the view was read, in epoch milliseconds. */
  at: number;
  /** Whether the page can make replicas fail. */
  controllable: boolean;
  services: CalledService[];
  /** The gateway whose request counts these are. It is set if the next poll may be answered by another gateway. */
  countedBy?: string;
  /** The gateways that share one port. Empty if there is only one, or if all of them serve. */
  gateways: GatewayStatus[];
}

export interface CalledService {
  service: string;
  replicas: ReplicaStatus[];
  /** The state of each caller's own circuit breaker for this service. */
  breakers: { caller: string; state: BreakerState }[];
  /** The gateway's calls that were rejected because the breaker was open or too many were in flight. */
  refused: number;
}
export type BreakerState = 'closed' | 'open' | 'half-open';

/** One process of a service, and what the gateway sends it. */
export interface ReplicaStatus {
  /** The replica's name, such as `rooms-2`, or its address if it is not supervised here. */
  name: string;
  /** The state of the replica's process. Like `restarts`, it is absent if the process is not supervised here. */
  condition?: ReplicaCondition;
  /** How often the process was restarted after a crash. */
  restarts?: number;
  /** The requests that were sent to the replica so far, and those that it has not answered yet. */
  requests: number;
  inFlight: number;
  /** Whether all callers send requests to the replica. It is false while any caller has ejected it. */
  active: boolean;
}
export type ReplicaCondition = 'running' | 'hung' | 'slow' | 'failing' | 'down';

export interface GatewayStatus {
  name: string;
  condition: ReplicaCondition;
  restarts: number;
  /** Whether this gateway holds the port. The others stand by. */
  serves: boolean;
}

/** The faults that the console can inject into a replica, to show how the others take over. */
export const replicaActions = ['kill', 'hang', 'slow', 'fail', 'revive'] as const;
export type ReplicaAction = (typeof replicaActions)[number];

export type LedgerVerdict = 'holds' | 'holds so far' | 'broken';

/** One line of the ledger's verdict. */
export interface LedgerLine {
  name: string;
  holds: boolean;
  inFlight: number;
  verdict: LedgerVerdict;
  breaches: string[];
  /** The number of breaches that are not listed, if there are any. */
  moreBreaches?: number;
  /** The number of breaches that people have acknowledged, if there are any. */
  acknowledged?: number;
}
export interface LedgerReport {
  holds: boolean;
  inFlight: number;
  verdict: LedgerVerdict;
  lines: LedgerLine[];
  /** What the command line prints below the invariants. */
  remarks: string[];
}

/** The rates of the events that go through the log. */
export interface Traffic {
  /** When the rates were measured, in epoch milliseconds. */
  at: number;
  /** Events a second, by wire type without its version. */
  rates: Record<string, number>;
  /** The traffic of each service. `events` is the total that it has published, and `latest` is sorted newest first. */
  services: { name: string; events: number; perSecond: number; latest: SeenEvent[] }[];
}

export interface SeenEvent {
  id: string;
  /** The event's time, in epoch milliseconds. */
  at: number;
  service: string;
  type: string;
  /** The event's name in its contract; absent for an event of the runtime. */
  name?: string;
  correlationId: string;
  /** The principal who caused the event, such as `operator:olga`. */
  by: string;
  /** The roles of the system's own that this caller had. */
  roles?: string[] | undefined;
  tenant?: string;
}

/** The longest name that a person can give themselves in the console. */
export const MAX_OPERATOR_LENGTH = 200;
