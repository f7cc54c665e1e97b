import type { Clock } from '@tradewind/chassis/clock.ts';

interface PolledOptions<Answer> {
  /** Fetches a new value. It must have its own timeout. */
  ask(): Promise<Answer>;
  everyMs: number;
  clock: Clock;
}

/** Polls a source at an interval. Between polls, readers get the cached value or error at once. */
export class Polled<Answer> {
  readonly #options: PolledOptions<Answer>;
  #latest: Promise<Answer> | undefined;
  #askedAt = -Infinity;
  #isAsking = false;

  constructor(options: PolledOptions<Answer>) {
    this.#options = options;
  }

  /**
   * Returns the latest value.
   * @throws the error of the last poll
   */
  read(): Promise<Answer> {
    const { everyMs, clock } = this.#options;
    const isDue = !this.#isAsking && clock.elapsed() - this.#askedAt >= everyMs;
    return isDue || !this.#latest ? this.#ask() : this.#latest;
  }

  #ask(): Promise<Answer> {
    const { ask, clock } = this.#options;
    const answer = ask();
    const settled = () => {
      this.#latest = answer;
      this.#isAsking = false;
    };
    this.#askedAt = clock.elapsed();
    this.#isAsking = true;
    answer.then(settled, settled);
    return (this.#latest ??= answer);
  }
}
