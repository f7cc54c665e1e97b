import type { Clock } from '@tradewind/chassis/clock.ts';
import { defaultEligibilityPolicy, eligible, isActive, type EligibilityPolicy } from './eligible.ts';
import {
  newEndpoint,
  room,
  type Endpoint,
  type EndpointStatus,
  type KnownEndpoint,
  type Load,
  type Stuck,
  type Waiter,
} from './endpoint.ts';
import { defaultHealthPolicy, neverAway, observe, warmth, type HealthEvent, type HealthPolicy } from './health.ts';
import { latencyMs, observeAtLeast, observeLatency, speeds, unknownLatency } from './latency.ts';
import { addOwnError, isOutlier } from './outliers.ts';
import { FEW_WAITING, LivelyTime, seemsHung } from './silence.ts';
import { Stalls } from './stalls.ts';
import type { Candidate, Strategy } from './strategies/strategy.ts';

/**
 * A timeout counts against an endpoint only if the endpoint had at least this long to answer. A quicker timeout means
 * that the caller's deadline was too short.
 */
const FAIR_MS = 200;
/** An endpoint that was ejected for its error rate is on probation until it has given this many error-free answers. */
const PROBATION = 20;
/** The last request to an endpoint that has left the list is remembered until it is this old. */
const LAST_REQUEST_KEPT_MS = 120_000;
const SIGNS_OF_LIFE = new Set<HealthEvent>(['answered', 'probe-passed', 'draining']);

export type AttemptEnd =
  | Extract<HealthEvent, 'answered' | 'timed-out' | 'unreachable'>
  /** The endpoint refused the request. That is quick whatever the load, so it says nothing about latency. */
  | 'refused'
  /** The endpoint answered with a server error. An error can be quick, so it says nothing about latency. */
  | 'server-error'
  /** The caller stopped waiting for the answer. */
  | 'given-up';

/** One attempt of a request at one endpoint. It must be ended exactly once. */
export interface Attempt {
  origin: string;
  end(event: AttemptEnd): void;
  /**
   * Calls `tell` once if the endpoint hangs or is ejected during the attempt, so that the request can move to another.
   * @param maxWaitMs for how long the request stays with an endpoint whose silence may be one of its usual stalls
   */
  whenStuck(tell: (how: Stuck) => void, maxWaitMs?: number): void;
}

export interface BalancerOptions {
  endpoints: readonly Endpoint[];
  strategy: Strategy;
  clock: Pick<Clock, 'elapsed'>;
  policy?: Partial<HealthPolicy & EligibilityPolicy>;
  /** Called when an endpoint is ejected, or comes back. */
  onChange?(endpoint: EndpointStatus): void;
  /** Called when an endpoint has fallen silent or may be about to stop, and so should be probed. */
  onProbeWanted?(origin: string): void;
}

/** Spreads the requests for one service over its endpoints, and avoids those that are unhealthy. */
export class Balancer {
  readonly #options: BalancerOptions;
  readonly #policy: HealthPolicy & EligibilityPolicy;
  readonly #lively = new LivelyTime();
  #endpoints = new Map<string, KnownEndpoint>();
  #all: readonly KnownEndpoint[] = [];
  readonly #lastRequests = new Map<string, number>();

  constructor(options: BalancerOptions) {
    this.#options = options;
    this.#policy = { ...defaultHealthPolicy, ...defaultEligibilityPolicy, ...options.policy };
    this.update(options.endpoints);
  }

  /** Updates the list of endpoints. Removed ones get no further request, and the others keep their state. */
  update(endpoints: readonly Endpoint[]): void {
    this.#endpoints = new Map(
      endpoints.map((endpoint) => {
        const { origin, weight = 1, tier = 0 } = endpoint;
        return [origin, Object.assign(this.#endpoints.get(origin) ?? newEndpoint(endpoint), { weight, tier })];
      }),
    );
    this.#all = [...this.#endpoints.values()];
    this.#forgetLastRequests();
    // A single endpoint gets all requests whatever its health, since there is no alternative.
    if (this.#all.length === 1)
      for (const endpoint of this.#all) Object.assign(endpoint, { health: neverAway, silent: false, hungUp: false });
  }

  get endpoints(): readonly EndpointStatus[] {
    return this.#all;
  }

  /** When each endpoint was last sent a request, by `Clock.elapsed`. */
  get lastRequests(): ReadonlyMap<string, number> {
    this.#forgetLastRequests();
    return this.#lastRequests;
  }

  /**
   * Chooses the endpoint for an attempt.
   * @param key identifies the client, for a strategy that always sends a client to the same endpoint.
   * @param tried origins that had this request already: they get it again only if there is no other.
   * @param preferred the origin to choose if it is active, and has not been tried.
   */
  choose(key: string, tried: ReadonlySet<string> = nobody, preferred = ''): Attempt | undefined {
    const wanted = this.#endpoints.get(preferred);
    const endpoint = wanted && isActive(wanted) && !tried.has(preferred) ? wanted : this.#pick(key, tried);
    if (!endpoint) return undefined;
    if (endpoint.inFlight < FEW_WAITING) endpoint.heardAt = this.#lively.ms;
    endpoint.inFlight += 1;
    endpoint.requests += 1;
    const begun = this.#options.clock.elapsed();
    this.#lastRequests.set(endpoint.origin, begun);
    let waiter: Waiter | undefined;
    return {
      origin: endpoint.origin,
      whenStuck: (tell, maxWaitMs = 0) => {
        waiter = { tell, toleratedUntil: begun + maxWaitMs, place: endpoint.waiting.length };
        endpoint.waiting.push(waiter);
      },
      end: (event) => {
        endpoint.inFlight -= 1;
        if (waiter) stopWaiting(endpoint, waiter);
        this.#end(endpoint, event, begun);
      },
    };
  }

  /** Records the outcome of a request or a probe at an endpoint. */
  observe(origin: string, event: HealthEvent): void {
    const endpoint = this.#endpoints.get(origin);
    if (!endpoint || this.#endpoints.size === 1) return;
    const now = this.#options.clock.elapsed();
    if (SIGNS_OF_LIFE.has(event)) this.#hear(endpoint, event, now);
    // The stalls of a process that is gone say nothing about its successor.
    if (event === 'unreachable') endpoint.stalls = new Stalls();
    const before = endpoint.health;
    endpoint.health = observe(before, event, now, this.#policy);
    if (endpoint.health.status === before.status) return;
    this.#options.onChange?.(endpoint);
    // A replica that returns is measured anew: the latency of its outage would keep requests away from it for minutes.
    if (endpoint.health.status === 'active') endpoint.latency = unknownLatency;
    // An endpoint that is ejected for its error rate still answers, so its requests in flight are not moved.
    else if (event !== 'outlier') tellWaiting(endpoint, event === 'unreachable' ? 'idle' : 'failing', now);
  }

  /** Counts a server error against an endpoint, because another endpoint answered the same request without an error. */
  blame(origin: string): void {
    const endpoint = this.#endpoints.get(origin);
    const peers = this.#all.filter((each) => each !== endpoint && isActive(each));
    if (endpoint?.health.status !== 'active' || peers.length === 0) return;
    endpoint.suspicion = addOwnError(endpoint.suspicion, endpoint, this.#all);
    if (endpoint.probation === 0 && !isOutlier(endpoint.suspicion, endpoint, peers)) return;
    endpoint.suspicion = undefined;
    endpoint.probation = PROBATION;
    this.observe(origin, 'outlier');
  }

  /** Records that a probe is sent to an endpoint. */
  noteProbe(origin: string): void {
    this.#endpoints.get(origin)?.stalls.probeSent(this.#options.clock.elapsed());
  }

  /**
   * Records that a probe has got no answer. That counts only if other endpoints answered meanwhile and this one
   * answered no request: otherwise the machine may be busy, or this process may have stalled.
   * @param isOver whether the probe has timed out.
   */
  observeSilence(origin: string, begun: number, isOver: boolean): void {
    const hasAnswered = ({ answeredAt }: KnownEndpoint) => answeredAt >= begun;
    const endpoint = this.#endpoints.get(origin);
    if (!endpoint || hasAnswered(endpoint) || !this.#all.some(hasAnswered)) return;
    endpoint.silent = true;
    const now = this.#options.clock.elapsed();
    tellWaiting(endpoint, 'idle', now);
    // A silent endpoint gets no requests anyway. An ejection would keep it out for long after its stall has ended.
    if (isOver && !endpoint.stalls.isUsual(now)) this.observe(origin, 'probe-failed');
  }

  /**
   * Notes that an endpoint has closed a connection without notice, which is the first sign of a dying process. The
   * endpoint gets no requests until it answers a probe, unless it is the last active one of its tier. Answers to
   * requests prove nothing, since they may have been sent before the connection closed.
   */
  observeHangUp(origin: string): void {
    const endpoint = this.#endpoints.get(origin);
    if (!endpoint || !isActive(endpoint)) return;
    if (!this.#all.some((other) => other !== endpoint && other.tier === endpoint.tier && isActive(other))) return;
    endpoint.silent = endpoint.hungUp = true;
    this.requestProbe(origin);
  }

  /** Records the load that an endpoint reports for itself. */
  report(origin: string, load: Load | undefined): void {
    const endpoint = this.#endpoints.get(origin);
    if (endpoint) endpoint.load = load;
  }

  /** Asks for a probe of an endpoint whose health is in doubt. */
  requestProbe(origin: string): void {
    if (this.#endpoints.size > 1) this.#options.onProbeWanted?.(origin);
  }

  #forgetLastRequests(): void {
    const keptFrom = this.#options.clock.elapsed() - LAST_REQUEST_KEPT_MS;
    for (const [origin, at] of this.#lastRequests)
      if (at < keptFrom && !this.#endpoints.has(origin)) this.#lastRequests.delete(origin);
  }

  #end(endpoint: KnownEndpoint, end: AttemptEnd, begun: number): void {
    const now = this.#options.clock.elapsed();
    const event = end === 'timed-out' && now - begun < FAIR_MS ? 'given-up' : end;
    measureLatency(endpoint, event, begun, now);
    if (event === 'timed-out' || event === 'unreachable') this.observe(endpoint.origin, event);
    else if (event !== 'given-up') this.#count(endpoint, event === 'server-error');
  }

  #count(endpoint: KnownEndpoint, isError: boolean): void {
    const { answers, errors } = endpoint.tally;
    endpoint.tally = { answers: answers + 1, errors: errors + Number(isError) };
    if (!isError && endpoint.probation > 0 && endpoint.health.status === 'active') endpoint.probation -= 1;
    this.observe(endpoint.origin, 'answered');
  }

  #pick(key: string, tried: ReadonlySet<string>): KnownEndpoint | undefined {
    const now = this.#options.clock.elapsed();
    const fresh = tried.size === 0 ? this.#all : this.#all.filter(({ origin }) => !tried.has(origin));
    const able = eligible(fresh.length ? fresh : this.#all, now, this.#policy);
    if (able.length < 2) return able[0];
    const speed = speeds(
      able.map(({ latency }) => latency),
      now,
    );
    const candidates = able.map(({ origin, weight, health, inFlight, load }, at): Candidate => ({
      id: origin,
      weight: weight * warmth(health, now, this.#policy) * room(load) * (speed[at] ?? 1),
      inFlight,
    }));
    if (!hasFirst(candidates)) return undefined;
    return this.#endpoints.get(this.#options.strategy(candidates, key, tried.size > 0).id);
  }

  /** Records that an endpoint has answered, and marks other endpoints as silent if they seem to hang meanwhile. */
  #hear(endpoint: KnownEndpoint, sign: HealthEvent, now: number): void {
    if (sign !== 'answered') endpoint.hungUp = false;
    this.#lively.beat(now);
    endpoint.answeredAt = now;
    endpoint.stalls.heard(now);
    endpoint.heardAt = this.#lively.ms;
    endpoint.silent = endpoint.hungUp;
    for (const other of this.#all) {
      const { silent, inFlight, latency, heardAt } = other;
      if (silent || !seemsHung(this.#lively.ms - heardAt, { inFlight, usualMs: latencyMs(latency) })) continue;
      other.silent = true;
      this.#options.onProbeWanted?.(other.origin);
    }
  }
}

function hasFirst<T>(list: T[]): list is [T, ...T[]] {
  return list.length > 0;
}

function measureLatency(endpoint: KnownEndpoint, end: AttemptEnd, begun: number, now: number): void {
  const { health, latency } = endpoint;
  const beganBeforeReturn = health.status === 'active' && begun < health.since;
  if (beganBeforeReturn) return;
  if (end === 'answered' || end === 'timed-out') endpoint.latency = observeLatency(latency, now - begun, now);
  if (end === 'given-up') endpoint.latency = observeAtLeast(latency, now - begun, now);
}

/** Tells the waiting requests that an endpoint is stuck. During a usual stall, patient ones stay until a later probe. */
function tellWaiting(endpoint: KnownEndpoint, how: Stuck, now: number): void {
  const isUsual = endpoint.stalls.isUsual(now);
  const told = endpoint.waiting.filter(({ toleratedUntil }) => !isUsual || now >= toleratedUntil);
  for (const waiter of told) stopWaiting(endpoint, waiter);
  for (const { tell } of told) tell(how);
}

function stopWaiting({ waiting }: KnownEndpoint, waiter: Waiter): void {
  const last = waiting[waiter.place] === waiter ? waiting.pop() : undefined;
  if (!last || last === waiter) return;
  last.place = waiter.place;
  waiting[last.place] = last;
}

const nobody: ReadonlySet<string> = new Set();
