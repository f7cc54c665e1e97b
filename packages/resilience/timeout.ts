import type { Clock } from '@tradewind/chassis/clock.ts';
import { policyErrors } from './errors.ts';
import { LinkedAbort } from './linked-abort.ts';
import { settle, type Call, type Operation, type Policy } from './policy.ts';
import { SharedTimer } from '@tradewind/chassis/shared-timer.ts';

export interface TimeoutOptions {
  clock: Clock;
  /** The longest time that a call may take. A call with an earlier deadline keeps that. */
  ms: number;
}

export type TimeoutState = { status: 'idle' } | { status: 'waiting'; calls: number };

/**
 * Gives each call a deadline, which is passed on with it. When the deadline passes, the call is aborted and rejects.
 */
export class Timeout implements Policy {
  readonly #clock: Clock;
  readonly #ms: number;
  readonly #timer: SharedTimer;
  #calls = 0;

  constructor({ clock, ms }: TimeoutOptions) {
    this.#clock = clock;
    this.#ms = ms;
    this.#timer = new SharedTimer(clock);
  }

  get state(): TimeoutState {
    return this.#calls === 0 ? { status: 'idle' } : { status: 'waiting', calls: this.#calls };
  }

  /**
   * Runs an operation with the deadline.
   * @throws CodedError `timed-out`
   */
  run<T>(operation: Operation<T>, call: Call): Promise<T> {
    const now = this.#clock.now();
    const deadline = Math.min(call.deadline, now + this.#ms);
    if (deadline <= now) return Promise.reject(policyErrors.error('timed-out'));
    return new Promise((resolve, reject) => {
      const abort = new LinkedAbort(call.signal);
      const alarm = {
        dueAt: this.#clock.elapsed() + deadline - now,
        ring: () => {
          this.#calls -= 1;
          const reason = policyErrors.error('timed-out');
          reject(reason);
          abort.unlink();
          abort.abort(reason);
        },
      };
      this.#calls += 1;
      this.#timer.set(alarm);
      void settle(operation, { ...call, deadline, signal: abort.signal }, (outcome) => {
        if (!this.#timer.cancel(alarm)) return;
        this.#calls -= 1;
        abort.unlink();
        if (outcome.status === 'fulfilled') resolve(outcome.value);
        else reject(outcome.reason);
      });
    });
  }
}
