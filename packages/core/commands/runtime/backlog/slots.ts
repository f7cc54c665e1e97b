import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Holder } from './holder.ts';

/** A message waits this long for a slot. If it got a row at once, one retry would turn a busy queue into rows. */
const WAITS_FOR_SLOT_MS = 250;

type Rows = Pick<Holder, 'claiming' | 'hasDue' | 'stepSoon'>;

/** Shares the slots of one consumer between its queue's messages and its backlog's rows. A row that is due goes first. */
export class CallSlots {
  readonly #size: number;
  readonly #rows: Rows;
  readonly #clock: Clock;
  readonly #waiting = new Set<(isAdmitted: boolean) => void>();
  #used = 0;
  /** Set once a message has waited in vain. Further ones do not wait, until the rows are worked off. */
  #isBehind = false;

  constructor(size: number, rows: Rows, clock: Clock) {
    this.#size = size;
    this.#rows = rows;
    this.#clock = clock;
  }

  get free(): number {
    return Math.max(0, this.#size - this.#used - this.#rows.claiming);
  }

  /** Whether a message would get a slot now. */
  get isFree(): boolean {
    return this.free > 0 && !this.#rows.hasDue;
  }

  take(): void {
    this.#used += 1;
  }

  takeIfFree(): boolean {
    if (!this.isFree) return false;
    this.#isBehind = false;
    this.take();
    return true;
  }

  /** @returns whether the message has got a slot in time */
  async wait(): Promise<boolean> {
    if (this.#isBehind) return false;
    const { promise, resolve } = Promise.withResolvers<boolean>();
    const cancel = this.#clock.after(WAITS_FOR_SLOT_MS, () => this.close());
    this.#waiting.add(resolve);
    return promise.finally(cancel);
  }

  give(): void {
    this.#used -= 1;
    if (this.#rows.hasDue) this.#rows.stepSoon();
    else this.admitWaiting();
  }

  admitWaiting(): void {
    for (const admit of this.#waiting) {
      if (!this.takeIfFree()) return;
      this.#waiting.delete(admit);
      admit(true);
    }
  }

  /** Turns the waiting messages away. */
  close(): void {
    this.#isBehind = true;
    for (const admit of this.#waiting) admit(false);
    this.#waiting.clear();
  }
}
