/** Most turns have nobody behind them, so a turn gets its promise only when somebody waits for it. */
interface Turn {
  ended?: PromiseWithResolvers<void>;
}

const NOBODY_AHEAD = Promise.resolve();

/**
 * Runs tasks of the same key one after another, and tasks of different keys concurrently. A task with several keys
 * waits for all of them. It joins all queues in one step, so two such tasks cannot deadlock.
 */
export class KeyedQueue {
  /** The last turn in the line of each key. */
  readonly #tails = new Map<string, Turn>();

  /** The work never begins before this call has returned. The caller must handle a rejection, since nothing else reports it. */
  run<T>(keys: string[], work: () => Promise<T>): Promise<T> {
    const ahead = this.settled(keys);
    const end = this.#join(keys);
    const result = ahead.then(work);
    result.then(end, end);
    return result;
  }

  isBusy(key: string): boolean {
    return this.#tails.has(key);
  }

  /** Joins the line of a key. @returns the function that ends the turn, and what to wait for if the key is busy */
  acquire(key: string): { ahead: Promise<void> | undefined; end: () => void } {
    const ahead = this.isBusy(key) ? this.settled([key]) : undefined;
    return { ahead, end: this.#join([key]) };
  }

  /** Resolves when the currently queued tasks of these keys have ended. */
  settled(keys: readonly string[]): Promise<void> {
    const turns = keys.map((key) => this.#tails.get(key)).filter((turn) => turn !== undefined);
    if (turns.length === 0) return NOBODY_AHEAD;
    const ends = turns.map((turn) => (turn.ended ??= Promise.withResolvers()).promise);
    return ends.length > 1 ? Promise.all(ends).then(() => undefined) : (ends[0] ?? NOBODY_AHEAD);
  }

  #join(keys: string[]): () => void {
    const turn: Turn = {};
    for (const key of keys) this.#tails.set(key, turn);
    return () => {
      for (const key of keys) if (this.#tails.get(key) === turn) this.#tails.delete(key);
      turn.ended?.resolve();
    };
  }
}
