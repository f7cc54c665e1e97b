import { backoffMs } from '@tradewind/chassis/backoff.ts';
import type { Clock } from '@tradewind/chassis/clock.ts';
import type { CodedError } from '@tradewind/messages/errors.ts';
import { refusal } from './errors.ts';
import { isRejected, resultOf, settle, type Call, type Operation, type Outcome, type Policy } from './policy.ts';
import { SlidingWindow, type Tally } from './sliding-window.ts';

/** The state of a circuit breaker. Times are on `Clock.elapsed`; `openings` counts consecutive openings. */
export type BreakerState =
  | { status: 'closed'; since: number; openings: number }
  | { status: 'open'; until: number; openings: number }
  /** The breaker lets a few trial calls through. A trial without an outcome by `until` counts as failed. */
  | { status: 'half-open'; probing: number; passed: number; until: number; openings: number };

export interface BreakerLimits {
  /** The length of the sliding window over which calls are counted. */
  windowMs: number;
  /** The breaker stays closed while the window has fewer calls than this. */
  minCalls: number;
  /** The shares of failed calls and of slow calls that open the breaker. */
  failureRate: number;
  slowRate: number;
  /** A call that takes this long is slow. */
  slowMs: number;
  /** How long the breaker stays open at first. The time doubles with each opening, up to `maxOpenMs`. */
  openMs: number;
  maxOpenMs: number;
  /** The number of trial calls while the breaker is half-open. It closes when all succeed. */
  probes: number;
}

export const defaultBreakerLimits: BreakerLimits = {
  windowMs: 10_000,
  minCalls: 20,
  failureRate: 0.5,
  slowRate: 0.8,
  slowMs: Infinity,
  openMs: 1_000,
  maxOpenMs: 30_000,
  probes: 3,
};

export interface CircuitBreakerOptions extends Partial<BreakerLimits> {
  clock: Pick<Clock, 'now' | 'elapsed'>;
  /** Whether an outcome counts as a failure. Default: a rejection does. */
  isFailure?(outcome: Outcome): boolean;
  /** The breaker closes once it has had no call for this long, since its verdict is outdated. Default: never. */
  forgetMs?: number;
  onChange?(state: BreakerState, before: BreakerState): void;
}

/**
 * A circuit breaker: it rejects calls for a while when too many fail or are slow, then lets a few trial calls through.
 */
export class CircuitBreaker implements Policy {
  readonly #options: Required<CircuitBreakerOptions>;
  readonly #window: SlidingWindow;
  #state: BreakerState = { status: 'closed', since: -Infinity, openings: 0 };
  /** The number of status changes so far, used to ignore the outcomes of older calls. */
  #phase = 0;
  #calledAt = -Infinity;

  constructor(options: CircuitBreakerOptions) {
    this.#options = {
      ...defaultBreakerLimits,
      isFailure: isRejected,
      forgetMs: Infinity,
      onChange: () => undefined,
      ...options,
    };
    this.#window = new SlidingWindow(this.#options.windowMs);
  }

  get state(): BreakerState {
    this.#forget();
    return this.#state;
  }

  /**
   * Runs an operation unless the breaker is open.
   * @throws CodedError `breaker-open`, with the time until the next probe
   */
  run<T>(operation: Operation<T>, call: Call): Promise<T> {
    const begun = this.#options.clock.elapsed();
    this.#forget();
    this.#calledAt = begun;
    const refused = this.#state.status === 'closed' ? undefined : this.#probe(begun, call);
    if (refused) return Promise.reject(refused);
    const phase = this.#phase;
    return settle(operation, call, (outcome) => {
      // A call that began before the last status change says nothing about the time since.
      if (phase === this.#phase) this.#record(outcome, begun, call);
      return resultOf(outcome);
    });
  }

  /**
   * Tries to admit a call as a trial.
   * @returns the refusal, if it is not admitted
   */
  #probe(now: number, { deadline }: Call): CodedError | undefined {
    const before = this.#state;
    this.#change(probe(before, { now, deadline: now + deadline - this.#options.clock.now() }, this.#options));
    if (this.#state.status === 'open') return refusal('breaker-open', this.#state.until - now);
    return this.#state === before ? refusal('breaker-open', this.#options.openMs) : undefined;
  }

  #record(outcome: Outcome, begun: number, call: Call): void {
    const { clock, isFailure, slowMs } = this.#options;
    const now = clock.elapsed();
    const slow = now - begun >= slowMs;
    const failed = isFailure(outcome);
    if (failed && isGivenUp(call, clock.now())) {
      if (this.#state.status === 'half-open') this.#change({ ...this.#state, probing: this.#state.probing - 1 });
    } else if (this.#state.status === 'half-open') {
      this.#change(afterProbe(this.#state, failed || slow, now, this.#options));
    } else if (this.#state.status === 'closed') {
      this.#window.add(now, failed, slow);
      if (failed || slow) this.#change(afterFailure(this.#state, this.#window.tallyAt(now), now, this.#options));
    }
  }

  #forget(): void {
    if (this.#state.status === 'closed') return;
    const now = this.#options.clock.elapsed();
    if (now - this.#calledAt >= this.#options.forgetMs) this.#change({ status: 'closed', since: now, openings: 0 });
  }

  #change(state: BreakerState): void {
    const before = this.#state;
    this.#state = state;
    if (state.status === before.status) return;
    this.#phase += 1;
    this.#window.clear();
    this.#options.onChange(state, before);
  }
}

type Closed = Extract<BreakerState, { status: 'closed' }>;
type HalfOpen = Extract<BreakerState, { status: 'half-open' }>;

/** Returns the state after admitting a trial call, or the same state if the call is not admitted. */
export function probe(
  state: BreakerState,
  { now, deadline }: { now: number; deadline: number },
  limits: BreakerLimits,
): BreakerState {
  if (state.status === 'closed' || (state.status === 'open' && now < state.until)) return state;
  const { openings } = state;
  if (state.status === 'open') return { status: 'half-open', probing: 1, passed: 0, until: deadline, openings };
  if (state.probing + state.passed < limits.probes)
    return { ...state, probing: state.probing + 1, until: Math.max(state.until, deadline) };
  return now < state.until ? state : open(openings, now, limits);
}

export function afterProbe(state: HalfOpen, failed: boolean, now: number, limits: BreakerLimits): BreakerState {
  if (failed) return open(state.openings, now, limits);
  const passed = state.passed + 1;
  if (passed < limits.probes) return { ...state, probing: state.probing - 1, passed };
  return { status: 'closed', since: now, openings: state.openings };
}

export function afterFailure(state: Closed, tally: Tally, now: number, limits: BreakerLimits): BreakerState {
  const { calls, failures, slow } = tally;
  const bad = failures / calls >= limits.failureRate || slow / calls >= limits.slowRate;
  if (calls < limits.minCalls || !bad) return state;
  // A breaker that stayed closed for long starts again with the shortest open time.
  return open(now - state.since < limits.maxOpenMs ? state.openings : 0, now, limits);
}

function open(openings: number, now: number, { openMs, maxOpenMs }: BreakerLimits): BreakerState {
  return { status: 'open', until: now + backoffMs(openings, openMs, maxOpenMs), openings: openings + 1 };
}

/** Whether the caller abandoned the call before its deadline, which says nothing about the server. */
function isGivenUp({ signal, deadline }: Call, now: number): boolean {
  return signal?.aborted === true && now < deadline;
}
