import { GroupSizer } from './group-sizer.ts';

/** An item that waits to be sent. */
interface QueuedItem<Item, Result> {
  item: Item;
  /** The number of earlier items that share a key with this one and are not settled. */
  ahead: number;
  behind: QueuedItem<Item, Result>[];
  resolve(result: Result): void;
  reject(error: unknown): void;
}

interface Options<Item, Result> {
  /** How many groups are in flight at a time. */
  width: number;
  /** The most items in one group. */
  size: number;
  /** The most locks that one group takes. A single item may take more. */
  locks: number;
  /** Sends a group. @returns a result for each item. */
  send(group: Item[]): Promise<PromiseSettledResult<Result>[]>;
  /** Called when an item is settled, for each item that waited for it. */
  onSettled(item: Item, next: Item): void;
  /** Returns the time in milliseconds on a monotonic clock. */
  now(): number;
}

/**
 * Sends items in groups. Items that share a key are never in flight at the same time, and keep their order.
 */
export class GroupSender<Item extends { keys: string[]; locks: number }, Result> {
  readonly #options: Options<Item, Result>;
  #last = new Map<string, QueuedItem<Item, Result>>();
  #ready: QueuedItem<Item, Result>[] = [];
  #sending = 0;
  #scheduled = false;
  #lastSize = 0;
  readonly #sizer = new GroupSizer();

  constructor(options: Options<Item, Result>) {
    this.#options = options;
  }

  add(item: Item): Promise<Result> {
    return new Promise((resolve, reject) => {
      const waiting: QueuedItem<Item, Result> = { item, ahead: 0, behind: [], resolve, reject };
      for (const key of item.keys) {
        const before = this.#last.get(key);
        this.#last.set(key, waiting);
        if (!before || before === waiting) continue;
        before.behind.push(waiting);
        waiting.ahead += 1;
      }
      if (waiting.ahead === 0) this.#ready.push(waiting);
      this.#schedule();
    });
  }

  /**
   * Schedules the next group. A lone item is sent at once. Otherwise the group waits for the end of the event loop's
   * turn, since callers that waited for the same commit tend to submit their next items together.
   */
  #schedule(): void {
    if (this.#scheduled || this.#ready.length === 0 || this.#sending === this.#options.width) return;
    if (this.#sending === 0 && this.#lastSize <= 1 && this.#ready.length === 1) {
      void this.#sendGroup(1);
      return;
    }
    this.#scheduled = true;
    setImmediate(() => {
      this.#scheduled = false;
      this.#sendReady();
    });
  }

  #sendReady(): void {
    const { width, size } = this.#options;
    const ready = this.#ready.length;
    const worth = Math.max(this.#sizer.groupCount(ready, this.#sending), Math.floor(ready / size));
    for (let groups = Math.min(worth, width - this.#sending); groups > 0 && this.#ready.length > 0; groups -= 1)
      void this.#sendGroup(Math.ceil(this.#ready.length / groups));
  }

  async #sendGroup(most: number): Promise<void> {
    const group = this.#ready.splice(0, this.#fitting(most));
    this.#sending += 1;
    this.#lastSize = group.length;
    const began = this.#options.now();
    const results = await this.#options.send(group.map((waiting) => waiting.item));
    this.#sizer.recordGroup(group.length, this.#options.now() - began);
    this.#sending -= 1;
    for (const [at, waiting] of group.entries()) this.#settle(waiting, results[at]);
    this.#schedule();
  }

  /** Returns how many of the ready items fit in one group, at most `most`. */
  #fitting(most: number): number {
    const { size, locks } = this.#options;
    const limit = Math.min(size, most);
    let taken = 0;
    for (const [count, { item }] of this.#ready.entries()) {
      taken += item.locks;
      if (count > 0 && (count === limit || taken > locks)) return count;
    }
    return this.#ready.length;
  }

  #settle(waiting: QueuedItem<Item, Result>, result: PromiseSettledResult<Result> | undefined): void {
    for (const key of waiting.item.keys) if (this.#last.get(key) === waiting) this.#last.delete(key);
    // The map is replaced when empty: V8 links each of a map's tables to the next, so once one is in the old
    // generation, all later ones and their items survive minor collections.
    if (this.#last.size === 0) this.#last = new Map();
    for (const next of waiting.behind) {
      this.#options.onSettled(waiting.item, next.item);
      next.ahead -= 1;
      if (next.ahead === 0) this.#ready.push(next);
    }
    if (result?.status === 'fulfilled') waiting.resolve(result.value);
    else waiting.reject(result?.reason);
  }
}
