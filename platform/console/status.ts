/** What the console shows of a running platform; the page asks for it every second. */
export interface PlatformStatus {
  /** Epoch milliseconds. */
  at: number;
  /** Things by state, as the system's `counts` route tells them: `{ bookings: { open: 3 } }`. Empty without one. */
  counts: Record<string, Record<string, number>>;
  /** `null`: the broker cannot tell at the moment. */
  queues: {
    queue: string;
    ready: number | null;
    unsettled: number | null;
    retrying: number | null;
    dead: number | null;
  }[];
  /** How many records each consumer group is behind, over all partitions, and how many it has parked; absent where it parks none ever. */
  groups: { group: string; lag: number; parked?: number }[];
  /** Outbox rows that wait, by database. */
  outboxes: { name: string; log: number; tasks: number }[];
  brokers: { log: string; tasks: string };
}

/** What the callers of the services know of them; the page asks for it several times a second. */
export interface ReplicaView {
  /** Epoch milliseconds. */
  at: number;
  /** Whether the page can make replicas fail. */
  controllable: boolean;
  services: CalledService[];
  /** The gateway that counted the requests, where another one may answer next time. */
  countedBy?: string;
  /** Those that share one address. Empty where there is one, or where all serve. */
  gateways: GatewayStatus[];
}

export interface CalledService {
  service: string;
  replicas: ReplicaStatus[];
  /** Each caller has its own. */
  breakers: { caller: string; state: BreakerState }[];
  /** Calls of the gateway that were not made: the breaker was open, or too many were under way. */
  refused: number;
}
export type BreakerState = 'closed' | 'open' | 'half-open';

/** One process of a service, and what the gateway sends it. */
export interface ReplicaStatus {
  /** `rooms-2`, or its address where nobody here runs it. */
  name: string;
  /** Absent where nobody here runs it, as `restarts`. */
  condition?: ReplicaCondition;
  /** After deaths. */
  restarts?: number;
  /** Sent to it so far, and not answered yet. */
  requests: number;
  inFlight: number;
  /** Whether all callers send it requests; not while one has ejected it. */
  active: boolean;
}
export type ReplicaCondition = 'running' | 'hung' | 'slow' | 'failing' | 'down';

export interface GatewayStatus {
  name: string;
  condition: ReplicaCondition;
  restarts: number;
  /** The others stand by. */
  serves: boolean;
}

/** What the page can do to a replica, to see the others take over. */
export const replicaActions = ['kill', 'hang', 'slow', 'fail', 'revive'] as const;
export type ReplicaAction = (typeof replicaActions)[number];

/** One line of the ledger's verdict. */
export interface LedgerLine {
  name: string;
  holds: boolean;
  inFlight: number;
  breaches: string[];
}
export interface LedgerReport {
  holds: boolean;
  inFlight: number;
  lines: LedgerLine[];
}

/** What goes through the log. */
export interface Traffic {
  /** Epoch milliseconds. */
  at: number;
  /** Events a second, by wire type without its version. */
  rates: Record<string, number>;
  /** `events`: all that the service has published. `latest`: newest first. */
  services: { name: string; events: number; perSecond: number; latest: SeenEvent[] }[];
}

export interface SeenEvent {
  id: string;
  /** Epoch milliseconds. */
  at: number;
  service: string;
  type: string;
  /** As in the contract; absent for an event of the runtime. */
  name?: string;
  correlationId: string;
}
