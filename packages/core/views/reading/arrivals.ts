import type { Clock } from '@tradewind/chassis/clock.ts';
import { keyedChannel } from '@tradewind/chassis/hints/channels.ts';
import { Expectation } from '@tradewind/chassis/hints/expectation.ts';
import { HintedWaiters } from '@tradewind/chassis/hints/waiters.ts';
import type { Wakeup } from '@tradewind/chassis/wakeup.ts';

/** The polling interval of a waiting read, if a process that gives no hints may fold the stream. */
const POLL_INTERVAL_MS = 50;

/** Returns the channel that is hinted after each commit of a view or a projection. */
export function commitsChannel(view: string): string {
  return `view:${view}`;
}

/** Gives the hints of what a view has folded, and lets reads wait for a stream. */
export class Arrivals {
  /** The channel that is hinted after each commit of the view. */
  readonly commits: string;
  /** The reads that wait for any read model of the service. Its read models share their fetches, so they rest together. */
  readonly waiters: HintedWaiters;
  readonly #family: string;
  readonly #clock: Clock;
  readonly #wakeup: Wakeup;

  /** @param name a name that is the same in all processes, and unique in the service */
  constructor({ service, name }: { service: string; name: string }, clock: Clock, wakeup: Wakeup) {
    const view = `${service}.${name}`;
    this.waiters = new HintedWaiters(service, clock, wakeup);
    this.commits = commitsChannel(view);
    this.#family = `folded:${view}`;
    this.#clock = clock;
    this.#wakeup = wakeup;
  }

  /** Returns the channel that is hinted when the view has folded events of a stream. */
  channelOf(stream: string): string {
    return keyedChannel(this.#family, stream);
  }

  /**
   * Asks `arrived` now and after each hint of a channel, until it returns true.
   * @returns false if it has not within `ms`
   */
  async waitFor(channel: string, ms: number, arrived: () => Promise<boolean>): Promise<boolean> {
    const until = this.#clock.elapsed() + ms;
    const expectation = new Expectation(this.#wakeup);
    expectation.listen([channel]);
    try {
      for (;;) {
        expectation.rearm();
        if (await arrived()) return true;
        this.waiters.announce();
        const left = until - this.#clock.elapsed();
        if (left <= 0) return false;
        await this.#clock.sleep(Math.min(left, expectation.pauseMs(POLL_INTERVAL_MS)), expectation.signal);
      }
    } finally {
      expectation.close();
    }
  }

  /** Hints at a commit that has folded events of these streams. */
  notify(streams: string[]): void {
    for (const stream of streams) this.#wakeup.wake(this.channelOf(stream));
    this.#wakeup.wake(this.commits);
  }
}
