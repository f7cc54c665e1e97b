/**
 * Runs tasks of the same key one after another, and tasks of different keys concurrently. A task with several keys
 * waits for all of them. It joins all queues in one step, so two such tasks cannot deadlock.
 */
export class KeyedQueue {
  readonly #tails = new Map<string, Promise<void>>();

  async run<T>(keys: string[], work: () => Promise<T>): Promise<T> {
    const ahead = keys.map((key) => this.#tails.get(key) ?? Promise.resolve());
    const result = Promise.all(ahead).then(work);
    const settled = result.then(
      () => undefined,
      () => undefined,
    );
    for (const key of keys) this.#tails.set(key, settled);
    try {
      return await result;
    } finally {
      for (const key of keys) if (this.#tails.get(key) === settled) this.#tails.delete(key);
    }
  }

  isBusy(key: string): boolean {
    return this.#tails.has(key);
  }

  /** Waits for the turn of a key. @returns the function that ends the turn */
  acquire(key: string): Promise<() => void> {
    return new Promise((begin) => void this.run([key], () => new Promise<void>((end) => begin(end))));
  }

  /** Resolves when the currently queued tasks of these keys have ended. */
  async settled(keys: readonly string[]): Promise<void> {
    if (this.#tails.size > 0) await Promise.all(keys.flatMap((key) => this.#tails.get(key) ?? []));
  }
}
