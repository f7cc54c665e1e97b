import { LightSignal } from '../light-signal.ts';
import type { Wakeup } from '../wakeup.ts';
import { familyOf } from './channels.ts';

/** While every process gives hints, a waiter looks this seldom, and only to make up for a hint that was lost. */
export const SLOW_POLL_MS = 5_000;

/** Tells one waiter when to look again for something that is hinted on some channels. Without a `Wakeup`, the waiter polls. */
export class Expectation {
  readonly #wakeup: Wakeup | undefined;
  #channels: readonly string[] = [];
  #unlisten: (() => void)[] = [];
  #woken = new LightSignal();
  #isHinted = false;

  constructor(wakeup: Wakeup | undefined) {
    this.#wakeup = wakeup;
  }

  /** The signal that ends the waiter's pause. It aborts at the first hint since `rearm`. */
  get signal(): AbortSignal {
    return this.#woken;
  }

  /**
   * Listens on these channels in place of the former ones.
   * @returns whether they are other channels than before
   */
  listen(channels: readonly string[]): boolean {
    if (channels.join() === this.#channels.join()) return false;
    for (const unlisten of this.#unlisten) unlisten();
    const wakeup = this.#wakeup;
    const onHint = () => {
      this.#isHinted = true;
      this.interrupt();
    };
    this.#channels = channels;
    this.#unlisten = wakeup
      ? channels.flatMap((each) => [wakeup.listen(each, onHint), wakeup.listen(familyOf(each), () => this.interrupt())])
      : [];
    return true;
  }

  /** Returns the time until the next poll: the slow poll if all hints will come, and otherwise `pollMs`. */
  pauseMs(pollMs: number): number {
    const expected = this.#channels.map((channel) => this.#wakeup?.expect?.(channel) === true);
    return expected.length > 0 && !expected.includes(false) ? (this.#wakeup?.slowPollMs ?? SLOW_POLL_MS) : pollMs;
  }

  /**
   * Renews `signal`. Call it before each poll, so that a hint during the poll ends the next pause.
   * @returns whether a hint has named one of the channels, and not only its family
   */
  rearm(): boolean {
    const isHinted = this.#isHinted;
    this.#isHinted = false;
    if (this.#woken.aborted) this.#woken = new LightSignal();
    return isHinted;
  }

  /** Ends the current pause, or the next one. */
  interrupt(): void {
    this.#woken.abort('woken');
  }

  close(): void {
    this.listen([]);
  }
}
