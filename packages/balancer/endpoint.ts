import { neverAway, type Health } from './health.ts';
import { unknownLatency, type Latency } from './latency.ts';
import { noAnswers, type Suspicion, type Tally } from './outliers.ts';

export interface Endpoint {
  /** Where it listens, such as `http://10.0.0.7:8080`. */
  origin: string;
  /** Default 1. */
  weight?: number;
  /** 0 serves, 1 stands by. Default 0. */
  tier?: number;
}

/** What a replica says of itself when it is asked whether it is ready. */
export interface Load {
  inFlight: number;
  /** With so many in flight it refuses further requests. */
  limit: number;
}

/** What is known of an endpoint. */
export interface EndpointStatus extends Required<Endpoint> {
  health: Health;
  /** It answers nothing while others do, or has hung up: it gets no requests until it gives a sign of life. */
  silent: boolean;
  /** Requests of this caller that it has not answered yet. */
  inFlight: number;
  /** Requests given to it so far. */
  requests: number;
  latency: Latency;
  load: Load | undefined;
}

/** An endpoint that does not answer a request does nothing for it, or may still be at it. */
export type Stuck = 'idle' | 'failing';

/**
 * A request that waits at an endpoint. Waiters are kept in an array: the tables that a Set outgrows keep their entries,
 * and with them whole requests, alive until a full garbage collection.
 */
export interface Waiter {
  tell(how: Stuck): void;
  /** Its index in `waiting`. */
  place: number;
}

export interface KnownEndpoint extends EndpointStatus {
  /** By `LivelyTime`: its last sign of life, or the last request that came while hardly any waited. */
  heardAt: number;
  /** By `Clock.elapsed`: its last sign of life. */
  answeredAt: number;
  /** Told when it hangs or is ejected: one for each request in flight. */
  waiting: Waiter[];
  /** It closed a connection without notice, and has answered no probe since. */
  hungUp: boolean;
  tally: Tally;
  suspicion: Suspicion | undefined;
  /** After an ejection as an outlier, one own error ejects it again until it has given so many answers without an error. */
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
    waiting: [],
    hungUp: false,
    tally: noAnswers,
    suspicion: undefined,
    probation: 0,
  };
}

/** From this share of its limit on, a replica gets fewer and fewer requests. */
const BUSY = 0.7;
const MIN_ROOM = 0.05;

/** Share of its weight that a replica gets for its load: callers ease off before it must refuse. */
export function room(load: Load | undefined): number {
  if (!load || load.limit <= 0) return 1;
  return Math.min(1, Math.max(MIN_ROOM, (1 - load.inFlight / load.limit) / (1 - BUSY)));
}
