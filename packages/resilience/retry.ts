import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import { pauseAfter, type Backoff } from './backoff.ts';
import { retryAfterMs } from './errors.ts';
import { resultOf, settle, type Call, type Operation, type Outcome, type Policy } from './policy.ts';
import { RetryBudget } from './retry-budget.ts';

/**
 * Whether a call may be retried. `final`: no. `repeatable`: yes, within the budget, though it may have arrived.
 * `never-sent`: yes, and for free, since it reached no server.
 */
export type Verdict = 'final' | 'repeatable' | 'never-sent';

export interface RetryOptions {
  clock: Clock;
  random: Random;
  judge(outcome: Outcome): Verdict;
  /** The most attempts of each call, the first one included. Default 3. */
  attempts?: number;
  backoff?: Backoff;
  /**
   * A shared retry budget, which must also be composed as a policy so that it counts calls. By default this policy has
   * its own.
   */
  budget?: RetryBudget;
  /**
   * Returns the delay in ms that the server asks for, as by `Retry-After`. Default: the delay that the error suggests.
   */
  retryAfter?(outcome: Outcome): number | undefined;
}

export type RetryState = { status: 'idle' } | { status: 'pausing'; calls: number };

const DEFAULT_BACKOFF: Backoff = { firstMs: 50, maxMs: 2_000 };

/** Retries a failed call if that can help: before its deadline, within the budget, and only if it may be repeated. */
export class Retry implements Policy {
  readonly #options: Required<RetryOptions>;
  readonly #earns: boolean;
  #pausing = 0;

  constructor(options: RetryOptions) {
    this.#earns = !options.budget;
    this.#options = {
      attempts: 3,
      backoff: DEFAULT_BACKOFF,
      budget: new RetryBudget(),
      retryAfter: (outcome) => (outcome.status === 'rejected' ? retryAfterMs(outcome.reason) : undefined),
      ...options,
    };
  }

  get state(): RetryState {
    return this.#pausing === 0 ? { status: 'idle' } : { status: 'pausing', calls: this.#pausing };
  }

  run<T>(operation: Operation<T>, call: Call): Promise<T> {
    if (this.#earns) this.#options.budget.earn();
    return this.#attempt(1, operation, call);
  }

  #attempt<T>(attempt: number, operation: Operation<T>, call: Call): Promise<T> {
    return settle(operation, call, (outcome) => {
      const pause = this.#pauseBeforeNext(attempt, outcome, call);
      if (pause === undefined) return resultOf(outcome);
      return this.#pause(pause, call).then((awaited) =>
        awaited ? this.#attempt(attempt + 1, operation, call) : resultOf(outcome),
      );
    });
  }

  /** Returns the pause before the next attempt, in ms; undefined if there is no next attempt. */
  #pauseBeforeNext(attempt: number, outcome: Outcome, call: Call): number | undefined {
    const { judge, attempts, budget, clock, random, backoff, retryAfter } = this.#options;
    const verdict = judge(outcome);
    if (verdict === 'final' || attempt >= attempts || call.signal?.aborted) return undefined;
    const pause = Math.max(pauseAfter(attempt, backoff, random), retryAfter(outcome) ?? 0);
    if (clock.now() + pause >= call.deadline) return undefined;
    return verdict === 'never-sent' || budget.spend() ? pause : undefined;
  }

  /**
   * Waits before a retry.
   * @returns whether the caller still waits for the result
   */
  async #pause(ms: number, { signal }: Call): Promise<boolean> {
    this.#pausing += 1;
    await this.#options.clock.sleep(ms, signal);
    this.#pausing -= 1;
    return !signal?.aborted;
  }
}
