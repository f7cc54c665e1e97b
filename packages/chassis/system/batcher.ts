interface BatcherOptions<Item, Result> {
  /** Sends a batch. @returns one result for each item, in the same order */
  send(items: Item[]): Promise<Result[]>;
  /** Returns an item's size. A batch has at most `maxWeight`, unless it is a single item. */
  weigh(item: Item): number;
  maxWeight: number;
  /**
   * The minimum time between the starts of two batches, in ms. Default 0. It makes batches larger, and delays a call
   * only if that comes soon after another batch.
   */
  everyMs?: number;
}

interface PendingCall<Item, Result> {
  item: Item;
  resolve(result: Result): void;
  reject(error: unknown): void;
}

/** Batches concurrent calls: those that arrive while a batch is in flight go together in the next one. */
export class Batcher<Item, Result> {
  readonly #options: BatcherOptions<Item, Result>;
  #waiting: PendingCall<Item, Result>[] = [];
  #sending = false;
  #nextAt = 0;

  constructor(options: BatcherOptions<Item, Result>) {
    this.#options = options;
  }

  add(item: Item): Promise<Result> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ item, resolve, reject });
      this.#schedule();
    });
  }

  /** Waits for the end of the event loop's turn, so that callers resumed by the last batch can join the next one. */
  #schedule(): void {
    if (this.#sending || this.#waiting.length === 0) return;
    this.#sending = true;
    const wait = this.#nextAt - performance.now();
    if (wait > 0) setTimeout(() => void this.#send(), wait);
    else setImmediate(() => void this.#send());
  }

  async #send(): Promise<void> {
    this.#nextAt = performance.now() + (this.#options.everyMs ?? 0);
    const batch = this.#next();
    try {
      const results = await this.#options.send(batch.map(({ item }) => item));
      for (const [at, { resolve }] of batch.entries()) resolve(results[at] as Result);
    } catch (error) {
      for (const { reject } of batch) reject(error);
    }
    this.#sending = false;
    this.#schedule();
  }

  #next(): PendingCall<Item, Result>[] {
    let weight = 0;
    const over = this.#waiting.findIndex(({ item }, at) => {
      weight += this.#options.weigh(item);
      return at > 0 && weight > this.#options.maxWeight;
    });
    return this.#waiting.splice(0, over === -1 ? this.#waiting.length : over);
  }
}
