import type { Clock } from '@tradewind/chassis/clock.ts';
import { LinkedAbort } from './linked-abort.ts';
import { isRejected, settle, type Call, type Operation, type Outcome, type Policy } from './policy.ts';
import { RetryBudget } from './retry-budget.ts';
import { SharedTimer } from '@tradewind/chassis/shared-timer.ts';

export interface HedgeOptions {
  clock: Pick<Clock, 'elapsed' | 'after'>;
  /**
   * The delay before the second attempt, in ms. By default the policy learns the time within which 95 % of the calls
   * end.
   */
  delayMs?: number;
  /**
   * A shared retry budget, which must also be composed as a policy so that it counts calls. By default this policy has
   * its own.
   */
  budget?: RetryBudget;
  /** Whether an outcome is a failure, which does not win while the other attempt runs. Default: a rejection is. */
  isFailure?(outcome: Outcome): boolean;
}

export type HedgeState = { status: 'idle'; delayMs: number } | { status: 'hedging'; delayMs: number; calls: number };

const FIRST_DELAY_MS = 100;
/** The shortest hedging delay. Users notice nothing shorter, and a second attempt costs as much as the first. */
const LEAST_DELAY_MS = 20;
/**
 * The factors by which the delay grows after a late call and shrinks after a timely one. They balance where one call in
 * twenty is late.
 */
const UP = 1.095;
const DOWN = 0.995;

/** Makes a second attempt when the first one takes unusually long, and aborts the loser. Only for calls that may be repeated. */
export class Hedge implements Policy {
  readonly #options: HedgeOptions;
  readonly #budget: RetryBudget;
  readonly #timer: SharedTimer;
  #delayMs: number;
  #hedging = 0;

  constructor(options: HedgeOptions) {
    this.#options = options;
    this.#budget = options.budget ?? new RetryBudget();
    this.#timer = new SharedTimer(options.clock);
    this.#delayMs = options.delayMs ?? FIRST_DELAY_MS;
  }

  get state(): HedgeState {
    const delayMs = this.#delayMs;
    return this.#hedging === 0 ? { status: 'idle', delayMs } : { status: 'hedging', delayMs, calls: this.#hedging };
  }

  run<T>(operation: Operation<T>, call: Call): Promise<T> {
    const { clock, budget, delayMs, isFailure = isRejected } = this.#options;
    if (!budget) this.#budget.earn();
    const begun = clock.elapsed();
    return new Promise((resolve, reject) => {
      const attempts: LinkedAbort[] = [];
      let running = 0;
      let isOver = false;
      let isLate = false;
      const attempt = (): void => {
        const abort = new LinkedAbort(call.signal);
        attempts.push(abort);
        running += 1;
        void settle(operation, { ...call, signal: abort.signal }, (outcome) => end(abort, outcome));
      };
      const end = (ended: LinkedAbort, outcome: Outcome<T>): void => {
        running -= 1;
        if (isOver || (running > 0 && isFailure(outcome))) return;
        isOver = true;
        this.#timer.cancel(alarm);
        if (attempts.length > 1) this.#hedging -= 1;
        if (delayMs === undefined) this.#learn(isLate ? clock.elapsed() - begun : 0);
        if (outcome.status === 'fulfilled') resolve(outcome.value);
        else reject(outcome.reason);
        for (const each of attempts) {
          each.unlink();
          if (each !== ended) each.abort();
        }
      };
      const alarm = {
        dueAt: begun + this.#delayMs,
        place: -1,
        ring: () => {
          // Timers fire before sockets are read, so if this process was busy, the response may be there in the next
          // turn.
          const mayBeThere = !isLate;
          isLate = true;
          if (mayBeThere) return this.#timer.set(alarm);
          if (!this.#budget.spend()) return;
          this.#hedging += 1;
          attempt();
        },
      };
      this.#timer.set(alarm);
      attempt();
    });
  }

  #learn(ms: number): void {
    this.#delayMs =
      ms > this.#delayMs ? Math.min(this.#delayMs * UP, ms) : Math.max(this.#delayMs * DOWN, LEAST_DELAY_MS);
  }
}
