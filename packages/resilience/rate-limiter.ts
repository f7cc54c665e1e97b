import type { Clock } from '@tradewind/chassis/clock.ts';
import { refusal } from './errors.ts';
import type { Call, Operation, Policy } from './policy.ts';
import { TokenBuckets, type Rate, type RateLimit } from './token-buckets.ts';

/** The port to a rate limit that several processes share. */
export interface SharedRateLimit {
  /**
   * Counts a call.
   * @throws when the shared count is not available at once
   */
  take(caller: string): Promise<RateLimit>;
}

export interface RateLimiterOptions {
  clock: Pick<Clock, 'elapsed'>;
  rate: Rate;
  /** The most callers that are remembered in memory. Default 10,000. */
  maxCallers?: number;
  /** The shared count. Without it, or while it is unavailable, this process counts by itself. */
  shared?: SharedRateLimit;
}

/** Limits the rate of each caller's calls. When it is used as a policy, all calls count for one caller. */
export class RateLimiter implements Policy {
  readonly #clock: Pick<Clock, 'elapsed'>;
  readonly #own: TokenBuckets;
  readonly #shared: SharedRateLimit | undefined;
  #state: RateLimit;

  constructor({ clock, rate, maxCallers = 10_000, shared }: RateLimiterOptions) {
    this.#clock = clock;
    this.#own = new TokenBuckets(rate, maxCallers);
    this.#shared = shared;
    this.#state = { status: 'allowed', limit: rate.burst, remaining: rate.burst, resetMs: 0 };
  }

  /** The limit's state after the last call that it ran as a policy. */
  get state(): RateLimit {
    return this.#state;
  }

  /** Counts a call, and tells whether it may be made. Never rejects. */
  async take(caller: string): Promise<RateLimit> {
    if (this.#shared) {
      try {
        return await this.#shared.take(caller);
      } catch {
        // The shared count is unavailable. A limit for each process is better than no limit or no answer.
      }
    }
    return this.#own.take(caller, this.#clock.elapsed());
  }

  /**
   * Runs an operation if the rate limit allows it.
   * @throws CodedError `rate-limited`
   */
  async run<T>(operation: Operation<T>, call: Call): Promise<T> {
    this.#state = await this.take('');
    if (this.#state.status === 'limited') throw refusal('rate-limited', this.#state.retryAfterMs);
    return operation(call);
  }
}
