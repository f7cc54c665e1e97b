import type { Clock } from '@tradewind/chassis/clock.ts';

type Timers = Pick<Clock, 'after'>;

/** Wakes one waiter. A signal that is raised while there is no waiter is kept for the next. */
export class Signal {
  readonly #clock: Timers;
  #raised = false;
  #wake: (() => void) | undefined;

  constructor(clock: Timers) {
    this.#clock = clock;
  }

  raise(): void {
    this.#raised = true;
    this.#wake?.();
  }

  /**
   * Waits until the signal is raised or `ms` have passed.
   * @param timers replaces the signal's clock for this wait
   * @returns whether it was raised.
   */
  async wait(ms: number, timers = this.#clock): Promise<boolean> {
    if (!this.#raised)
      await new Promise<void>((resolve) => {
        const cancel = timers.after(ms, resolve);
        this.#wake = () => {
          cancel();
          resolve();
        };
      });
    const raised = this.#raised;
    this.#raised = false;
    this.#wake = undefined;
    return raised;
  }
}
