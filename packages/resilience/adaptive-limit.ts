import type { Clock } from '@tradewind/chassis/clock.ts';
import { Admission, type AdmissionState } from './admission.ts';
import { CallMeter } from './call-meter.ts';
import { refusal } from './errors.ts';
import { adjust, firstEstimate, type LimitEstimate } from './limit-estimate.ts';
import { isRejected, resultOf, settle, type Call, type Operation, type Outcome, type Policy } from './policy.ts';

export interface AdaptiveLimitOptions {
  clock: Pick<Clock, 'now' | 'elapsed' | 'after'>;
  /** The concurrency limit until latencies have been measured. Default 50. */
  initialLimit?: number;
  /** The lowest concurrency limit. Default 1. */
  minLimit?: number;
  /** The highest concurrency limit. Default 1,000. */
  maxLimit?: number;
  /** The number of calls that may wait for a slot. Default: as many as the limit, and at least 20. */
  queue?: number;
  /** Whether an outcome is a failure, whose latency says nothing about the load. Default: a rejection is. */
  isFailure?(outcome: Outcome): boolean;
}

const MIN_QUEUE = 20;
const RETRY_AFTER_MS = 1_000;

/**
 * A concurrency limit that adapts to measured latency and throughput, admitting just enough calls to keep the server
 * busy. The others queue here, and those of the lowest priority are shed first.
 */
export class AdaptiveLimit implements Policy {
  readonly #options: AdaptiveLimitOptions;
  readonly #isFailure: (outcome: Outcome) => boolean;
  readonly #admission: Admission;
  readonly #meter: CallMeter;
  #estimate: LimitEstimate;

  constructor(options: AdaptiveLimitOptions) {
    const { clock, initialLimit: limit = 50, queue = limit, isFailure = isRejected } = options;
    this.#options = options;
    this.#isFailure = isFailure;
    this.#admission = new Admission({ clock, limit, queue, refuse: () => refusal('overloaded', RETRY_AFTER_MS) });
    this.#meter = new CallMeter(clock.elapsed());
    this.#estimate = firstEstimate(limit);
  }

  get state(): AdmissionState {
    return this.#admission.state;
  }

  /**
   * Runs an operation once there is a slot.
   * @throws CodedError `overloaded`
   */
  run<T>(operation: Operation<T>, call: Call): Promise<T> {
    this.#meter.arrive(this.#admission.isFree);
    const place = this.#admission.enter(call);
    return place ? place.then(() => this.#pass(operation, call)) : this.#pass(operation, call);
  }

  #pass<T>(operation: Operation<T>, call: Call): Promise<T> {
    const begun = this.#options.clock.elapsed();
    this.#meter.pass(begun, this.#admission.inFlight - 1);
    return settle(operation, call, (outcome) => {
      this.#leave(outcome, begun);
      return resultOf(outcome);
    });
  }

  #leave(outcome: Outcome, begun: number): void {
    const now = this.#options.clock.elapsed();
    this.#meter.pass(now, this.#admission.inFlight);
    this.#admission.leave();
    const { status, unloadedMs = 0 } = this.#estimate;
    if (now - begun >= unloadedMs || !this.#isFailure(outcome)) {
      const window = this.#meter.end(now, status === 'measuring' ? 2 : 1);
      if (window) this.#adjust(adjust(this.#estimate, window), now, window.meanMs);
    }
  }

  #adjust(estimate: LimitEstimate, now: number, meanMs: number): void {
    const { minLimit = 1, maxLimit = 1_000, queue } = this.#options;
    const before = this.#admission.limit;
    const limit = Math.max(minLimit, Math.min(Math.round(estimate.limit), maxLimit));
    this.#estimate = estimate;
    this.#admission.resize(limit, queue ?? Math.max(MIN_QUEUE, limit));
    // After the limit has fallen, earlier calls stay in flight for a while, so the next window starts later.
    this.#meter.restart(limit < before ? now + meanMs : now);
  }
}
