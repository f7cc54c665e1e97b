import type { Envelope } from '@tradewind/messages/envelope.ts';

/** A command that is redriven and still fails is usually back within this time. */
const WATCH_MS = 30_000;

/** Remembers the dead letters that a page has shown, to tell when one of them has died again. */
export class Deaths {
  /** When each copy of a command died first. A redrive keeps the id and the time of its message. */
  readonly #firstAt = new Map<string, number>();
  #watchUntil = 0;

  isRepeated({ envelope: { id, time }, at }: { envelope: Envelope; at: number }): boolean {
    const first = this.#firstAt.get(`${id} ${time}`) ?? at;
    this.#firstAt.set(`${id} ${time}`, first);
    return at > first;
  }

  watch(): void {
    this.#watchUntil = Date.now() + WATCH_MS;
  }

  isWatching(): boolean {
    return Date.now() < this.#watchUntil;
  }
}
