import { neverAway, type Health } from './health.ts';
import { unknownLatency, type Latency } from './latency.ts';
import { noAnswers, type Suspicion, type Tally } from './outliers.ts';
import { Stalls } from './stalls.ts';

export interface Endpoint {
  /** The endpoint's origin, such as `http://10.0.0.7:8080`. */
  origin: string;
  /** The endpoint's relative share of the traffic. Default 1. */
  weight?: number;
  /** The endpoint's tier: 0 serves, and 1 is a standby. Default 0. */
  tier?: number;
}

/** The load that a replica reports in its readiness response. */
export interface Load {
  inFlight: number;
  /** The number of requests in flight at which the replica refuses further ones. */
  limit: number;
}

/** An endpoint with its health and request counts. */
export interface EndpointStatus extends Required<Endpoint> {
  health: Health;
  /** The endpoint answers nothing while others do, or has hung up. It gets no requests until it responds. */
  silent: boolean;
  /** The number of this caller's requests that the endpoint has not answered yet. */
  inFlight: number;
  /** The number of requests sent to the endpoint so far. */
  requests: number;
  latency: Latency;
  load: Load | undefined;
}

/**
 * Why an endpoint is not answering: it does no work on the request (`idle`), or may still be working on it (`failing`).
 */
export type Stuck = 'idle' | 'failing';

/**
 * A request that waits at an endpoint. Waiters are kept in an array, not in a Set: the hash tables that a growing Set
 * discards would keep whole requests in memory until a full garbage collection.
 */
export interface Waiter {
  tell(how: Stuck): void;
  /** Until this time, by `Clock.elapsed`, the request stays with an endpoint that may only be stalling. */
  toleratedUntil: number;
  /** The waiter's index in `waiting`. */
  place: number;
}

export interface KnownEndpoint extends EndpointStatus {
  /**
   * The start of the endpoint's current silence, on the `LivelyTime` clock: its last answer, or the last request that
   * was sent to it while fewer than `FEW_WAITING` were in flight.
   */
  heardAt: number;
  /** The endpoint's last sign of life, by `Clock.elapsed`. */
  answeredAt: number;
  stalls: Stalls;
  /** Callbacks for when the endpoint hangs or is ejected, one for each request in flight. */
  waiting: Waiter[];
  /** The endpoint closed a connection without notice, and has answered no probe since. */
  hungUp: boolean;
  tally: Tally;
  suspicion: Suspicion | undefined;
  /**
   * How many error-free answers the endpoint must still give after an ejection for its error rate. Until then, a single
   * error that another endpoint does not repeat ejects it again.
   */
  probation: number;
}

export function newEndpoint({ origin, weight = 1, tier = 0 }: Endpoint): KnownEndpoint {
  return {
    origin,
    weight,
    tier,
    health: neverAway,
    silent: false,
    inFlight: 0,
    requests: 0,
    latency: unknownLatency,
    load: undefined,
    heardAt: 0,
    answeredAt: -Infinity,
    stalls: new Stalls(),
    waiting: [],
    hungUp: false,
    tally: noAnswers,
    suspicion: undefined,
    probation: 0,
  };
}

/** Once a replica reports this share of its concurrency limit in use, it gets fewer and fewer requests. */
const BUSY = 0.7;
const MIN_ROOM = 0.05;

/**
 * Returns the factor by which a replica's weight shrinks with its load, so that callers ease off before it must refuse.
 */
export function room(load: Load | undefined): number {
  if (!load || load.limit <= 0) return 1;
  return Math.min(1, Math.max(MIN_ROOM, (1 - load.inFlight / load.limit) / (1 - BUSY)));
}
