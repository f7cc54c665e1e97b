import type { Logger } from './logger.ts';
import type { Registry } from 'prom-client';
import type { Clock } from './clock.ts';
import type { ProblemKinds } from './http/problem.ts';
import type { Route } from './http/route.ts';
import type { Random } from './random.ts';
import type { Tracer } from './tracer.ts';

/** What every service gets, in addition to its own ports. */
export interface ServiceRuntime {
  clock: Clock;
  random: Random;
  logger: Logger;
  metrics: Registry;
  /** Default: `noTracer`. */
  tracer?: Tracer | undefined;
}

/** A service as the topologies run it. */
export interface Service {
  name: string;
  routes: Route[];
  /** Problems of its routes, by code. */
  problems: ProblemKinds;
  /** The parameter of its paths whose value the logs of a request show as `correlation_id`. */
  correlatedBy?: string | undefined;
  /** How long it keeps idempotency keys, as its OpenAPI document says. Default `24h`. */
  keysKept?: string;
  /** Subscribes and starts background work. Rejects if a port does not answer. */
  start(): Promise<void>;
  /** Accepts no new work, finishes what is in progress, and releases leases. */
  stop(): Promise<void>;
  /** Answers the requests that wait for news, so that they do not delay the closing of its port. */
  interruptWaits?(): void;
  /** Why it cannot handle requests now; empty if it can. */
  unreadyReasons(): Promise<string[]>;
  /** More fields for the response of `/health/ready`. Never rejects. */
  readinessDetails?(): Promise<object>;
}

/** Something that runs until it is stopped: a subscription, a relay, a server. */
export interface Stoppable {
  stop(): Promise<void>;
}

/** `unreadyReasons` of a service that cannot take requests without its database. */
export function storeUnreadyReasons(store: { ping(): Promise<void> }): Promise<string[]> {
  return store.ping().then(
    () => [],
    () => ['store-unavailable'],
  );
}
