import type { Clock } from '@tradewind/chassis/clock.ts';
import type { HttpClient, HttpRequest, HttpResponse } from '@tradewind/chassis/http/client.ts';
import { LightSignal } from '@tradewind/chassis/light-signal.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import { AdaptiveLimit } from '@tradewind/resilience/adaptive-limit.ts';
import { Bulkhead } from '@tradewind/resilience/bulkhead.ts';
import { CircuitBreaker, type BreakerState } from '@tradewind/resilience/circuit-breaker.ts';
import { policyErrors } from '@tradewind/resilience/errors.ts';
import { Hedge } from '@tradewind/resilience/hedge.ts';
import { compose, type Call, type Outcome, type Policy } from '@tradewind/resilience/policy.ts';
import { RetryBudget } from '@tradewind/resilience/retry-budget.ts';
import { Retry } from '@tradewind/resilience/retry.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { Attempted, Attempts, reads, type AttemptsOptions } from './attempts.ts';
import type { Balancer } from './balancer.ts';
import type { EndpointStatus } from './endpoint.ts';
import { isFailure, isInternalError } from './refusal.ts';

/** The limit on concurrent requests to one service; `adaptive` follows its latency. */
export type InFlightLimit = number | 'adaptive';

export interface ServiceCallsOptions {
  /** The client that sends to a single endpoint: the `service` of its requests is an origin. */
  http: HttpClient;
  balancer: Balancer;
  clock: Clock;
  random: Random;
  /** The limit on concurrent calls. Default: no limit. */
  maxInFlight?: InFlightLimit | undefined;
  /** With `unreachable`, the breaker counts only the calls that reached no replica. */
  breaksOn?: 'unreachable' | undefined;
  /** Whether `http` accepts a LightSignal. */
  lightSignals?: boolean | undefined;
  onBreaker?(status: BreakerState['status']): void;
}

const refusalReasons = ['breaker-open', 'bulkhead-full', 'overloaded'] as const;

/** The state of the breaker and the limits for calls to a service, with counts of their outcomes. */
export interface CallStatus {
  breaker: BreakerState['status'];
  inFlight: number;
  /** The number of calls that may be in flight. */
  limit: number;
  /** The number of calls that were rejected without being sent, by reason. */
  refused: Record<(typeof refusalReasons)[number], number>;
  /** The numbers of retries and hedged attempts. */
  repeats: Record<'retry' | 'hedge', number>;
  /** The number of retries that the budget currently allows. */
  budget: number;
}

export interface ServiceStatus extends CallStatus {
  endpoints: readonly EndpointStatus[];
  /** How often an endpoint was ejected. */
  ejections: number;
  /** How often the breaker opened. */
  openings: number;
  /** When each endpoint, also one that has left lately, was last sent a request, in epoch ms. */
  lastRequests?: Record<string, number>;
}

/**
 * The reserve of the retry budget. It must cover all requests that a dying replica had in flight, since they are
 * retried at once.
 */
export const RESERVE = 200;
/**
 * The breaker opens when hardly any call succeeds: a service that answers some of them is better than none. It tries again
 * soon, so that a service that restarts does not wait for its callers.
 */
export const BREAKER = { windowMs: 2_000, minCalls: 20, failureRate: 0.95, openMs: 500, maxOpenMs: 1_000 };
/** The part of a fixed limit by which the calls of those who are within their share may exceed it. */
const SHARES_RESERVE = 0.2;

/** Without calls, no trial would close the breaker, and it would show an outage long after its end. */
const BREAKER_FORGETS_MS = 30_000;

/** A write leaves a stalling replica this long before its deadline at the latest, so that another can answer it. */
const LAST_CHANCE_MS = 2_000;

/** Applies the policies to the calls to one service: a concurrency limit, a circuit breaker, and retries. */
export class ServiceCalls {
  readonly #attemptsOptions: AttemptsOptions;
  readonly #clock: Clock;
  readonly #lightSignals: boolean;
  readonly #limit: Bulkhead | AdaptiveLimit;
  readonly #breaker: CircuitBreaker;
  readonly #budget = new RetryBudget({ reserve: RESERVE });
  readonly #admission: Policy;
  /** Admits those who are within their share while others fill a fixed limit. */
  readonly #reserve: Policy | undefined;
  readonly #retry: Retry;
  readonly #hedge: Hedge;
  readonly #refused = { 'breaker-open': 0, 'bulkhead-full': 0, overloaded: 0 };
  readonly #repeats = { retry: 0, hedge: 0 };

  constructor(options: ServiceCallsOptions) {
    const { http, balancer, clock, random, maxInFlight = Infinity, onBreaker } = options;
    const budget = this.#budget;
    this.#clock = clock;
    this.#lightSignals = options.lightSignals ?? false;
    this.#attemptsOptions = { http, balancer, budget, onRepeat: (reason) => (this.#repeats[reason] += 1) };
    this.#limit =
      maxInFlight === 'adaptive'
        ? new AdaptiveLimit({ clock, isFailure: hasFailed })
        : new Bulkhead({ clock, limit: maxInFlight });
    this.#breaker = new CircuitBreaker({
      clock,
      ...BREAKER,
      forgetMs: BREAKER_FORGETS_MS,
      isFailure: options.breaksOn ? wasUnreachable : hasFailed,
      onChange: ({ status }) => onBreaker?.(status),
    });
    this.#admission = compose(this.#limit, this.#breaker, budget);
    this.#reserve =
      maxInFlight === 'adaptive'
        ? undefined
        : compose(new Bulkhead({ clock, limit: Math.ceil(maxInFlight * SHARES_RESERVE) }), this.#breaker, budget);
    this.#retry = new Retry({
      clock,
      random,
      budget,
      attempts: Infinity,
      backoff: { firstMs: 0, maxMs: 0 },
      judge: (outcome) => Attempted.of(outcome)?.next ?? 'final',
      retryAfter: (outcome) => Attempted.of(outcome)?.pauseMs,
    });
    this.#hedge = new Hedge({ clock, budget, isFailure: (outcome) => !isAnswer(outcome) });
  }

  get status(): CallStatus {
    const { limit, inFlight } = this.#limit.state;
    const budget = this.#budget.state;
    return {
      breaker: this.#breaker.state.status,
      inFlight,
      limit,
      refused: this.#refused,
      repeats: this.#repeats,
      budget: budget.status === 'spent' ? 0 : budget.retries,
    };
  }

  /**
   * Sends a request.
   * @throws as `HttpClient`, and CodedError `breaker-open` · `bulkhead-full` · `overloaded` for a call that was not
   * made.
   */
  async send(request: HttpRequest): Promise<HttpResponse> {
    try {
      // If the call's signal is a LightSignal, the signals that its attempts derive from it are too.
      const { deadline, signal = this.#lightSignals ? new LightSignal() : undefined, priority } = request;
      const usesReserve = request.isWithinShare && this.#limit.state.status !== 'free';
      const admission = (usesReserve && this.#reserve) || this.#admission;
      return await admission.run((call) => this.#attempt(request, call), { deadline, signal, priority });
    } catch (error) {
      for (const reason of refusalReasons) if (policyErrors.is(error, reason)) this.#refused[reason] += 1;
      throw error;
    }
  }

  #attempt(request: HttpRequest, call: Call): Promise<HttpResponse> {
    // A second copy of a write adds work where CPU is short already.
    const maxWaitMs = reads(request) ? 0 : request.deadline - this.#clock.now() - LAST_CHANCE_MS;
    const attempts = new Attempts(request, this.#attemptsOptions, maxWaitMs);
    const next = (each: Call) => attempts.next(each);
    const mayHedge = reads(request) && this.#attemptsOptions.balancer.endpoints.length > 1;
    return this.#retry
      .run(mayHedge ? (each) => this.#hedge.run(next, each) : next, call)
      .then((last) => attempts.conclude(last));
  }
}

function isAnswer(outcome: Outcome): boolean {
  const result = Attempted.of(outcome)?.result;
  return (
    result !== undefined && 'response' in result && !isFailure(result.response) && !isInternalError(result.response)
  );
}

/** Whether a call counts as failed for the breaker: it got no response, or one that says the service is unavailable. */
function hasFailed(outcome: Outcome): boolean {
  if (outcome.status === 'rejected') return outcome.reason instanceof CodedError;
  return isFailure(outcome.value as HttpResponse);
}

function wasUnreachable(outcome: Outcome): boolean {
  return (
    outcome.status === 'rejected' && outcome.reason instanceof CodedError && outcome.reason.code === 'http-unreachable'
  );
}
