import type { Clock } from '@tradewind/chassis/clock.ts';

interface DelaySettings {
  /** A quicker call does not count as slow. */
  fromMs: number;
  /** A slow call is forgotten this long after its end. */
  keptMs: number;
}

/** Remembers how long the slowest recent call to a server took. */
export class RecentDelay {
  readonly #clock: Clock;
  readonly #settings: DelaySettings;
  #slowCalls: { ms: number; endedAt: number }[] = [];

  constructor(clock: Clock, settings: DelaySettings) {
    this.#clock = clock;
    this.#settings = settings;
  }

  /** The duration of that call; 0 if no recent call was slow. */
  get ms(): number {
    return Math.max(0, ...this.#recent().map(({ ms }) => ms));
  }

  /** Notes a call that has just ended. */
  noteCall(beganAt: number): void {
    const endedAt = this.#clock.elapsed();
    const ms = endedAt - beganAt;
    if (ms >= this.#settings.fromMs) this.#slowCalls = [...this.#recent(), { ms, endedAt }];
  }

  forget(): void {
    this.#slowCalls = [];
  }

  #recent(): { ms: number; endedAt: number }[] {
    return this.#slowCalls.filter(({ endedAt }) => this.#clock.elapsed() - endedAt < this.#settings.keptMs);
  }
}
