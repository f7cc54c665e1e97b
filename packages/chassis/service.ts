import type { Logger } from './logger.ts';
import type { Registry } from 'prom-client';
import type { Clock } from './clock.ts';
import type { ProblemKinds } from './http/problem.ts';
import type { Route } from './http/route.ts';
import type { Random } from './random.ts';
import type { Tracer } from './tracer.ts';

/** The clock, randomness, logger, metrics and tracer that every service gets besides its own ports. */
export interface ServiceRuntime {
  clock: Clock;
  random: Random;
  logger: Logger;
  metrics: Registry;
  /** The tracer that records spans. Default: `noTracer`. */
  tracer?: Tracer | undefined;
  /** The name under which this process holds leases, if others can see it die and then release them. Default: a random one. */
  holder?: string | undefined;
}

/** A service as the topologies run it. */
export interface Service {
  name: string;
  routes: Route[];
  /** The problems that the service's routes can answer with, by code. */
  problems: ProblemKinds;
  /** The path parameter whose value is logged as a request's `correlation_id`. */
  correlatedBy?: string | undefined;
  /** How long the service keeps idempotency keys, for its OpenAPI document. Default `24h`. */
  keysKept?: string;
  /**
   * Subscribes and starts background work. Rejects if a port does not answer.
   * @param retry runs each step that needs a server, and may repeat a step that fails. By default a step runs once.
   */
  start(retry?: <T>(what: string, step: () => Promise<T>) => Promise<T>): Promise<void>;
  /** Accepts no new work, finishes what is in progress, and releases leases. */
  stop(): Promise<void>;
  /**
   * Lets the workers take no more commands, and waits for their running calls. Those that take longer than `withinMs` are
   * aborted. A process calls this for all its services before it stops any, since a call may need another service.
   */
  finishCalls?(withinMs: number): Promise<void>;
  /** Ends pending long polls, so that they do not delay closing the service's port. */
  interruptWaits?(): void;
  /** Returns the reasons why the service is not ready; empty if it is. */
  unreadyReasons(): Promise<string[]>;
  /**
   * Returns more fields for the response of `/health/ready`. Never rejects.
   * @param authorization the request's header, for fields that not everybody may see
   */
  readinessDetails?(authorization?: string): Promise<object>;
}

/** Something that runs until it is stopped: a subscription, a relay, a server. */
export interface Stoppable {
  stop(): Promise<void>;
}

/** Implements `unreadyReasons` for a service that cannot take requests without its database. */
export function storeUnreadyReasons(store: { ping(): Promise<void> }): Promise<string[]> {
  return store.ping().then(
    () => [],
    () => ['store-unavailable'],
  );
}
