import { workerErrors } from '../../commands/runtime/errors.ts';

/**
 * Keeps the slots of a service's queues for deliveries that have work to do. A delivery that would only wait for a
 * worker's call is dropped or goes back to its queue.
 */
export class Slots {
  readonly #prefetch: number;
  /** For each command that a worker is handling here, the time of its envelope, which tells a resent copy from it. */
  readonly #handled = new Map<string, string | undefined>();
  /** For each queue, how many of its slots run a call of another worker. */
  readonly #lent = new Map<string, number>();

  constructor(prefetch: number) {
    this.#prefetch = prefetch;
  }

  /**
   * Handles a worker's command, unless this process does so already.
   * @returns `resent` for a later copy, which can be dropped. No process drops the oldest copy, so that one stays in the
   *   queue until it is answered.
   * @throws CodedError `worker-unavailable` for what may be the oldest copy, which a broker has delivered again
   */
  async take({ id, time }: { id: string; time?: string }, handle: () => Promise<void>): Promise<'handled' | 'resent'> {
    if (this.#handled.has(id)) {
      const first = this.#handled.get(id);
      if (first !== undefined && time !== undefined && first < time) return 'resent';
      throw workerErrors.error('worker-unavailable', `a worker still runs for ${id}`);
    }
    this.#handled.set(id, time);
    try {
      await handle();
      return 'handled';
    } finally {
      this.#handled.delete(id);
    }
  }

  /**
   * Runs a worker's command in the slot of its compensation. Half of a queue's slots may be lent in this way, so that a
   * worker that hangs does not starve the one that undoes it.
   * @returns what `handle` returns; false if no slot can be lent now, or the command is being handled already.
   */
  async lend(queue: string, id: string, handle: () => Promise<boolean>): Promise<boolean> {
    const change = (by: number) => this.#lent.set(queue, (this.#lent.get(queue) ?? 0) + by);
    if (this.#handled.has(id) || (this.#lent.get(queue) ?? 0) >= Math.max(1, Math.floor(this.#prefetch / 2)))
      return false;
    change(1);
    let result = false;
    await this.take({ id }, async () => void (result = await handle())).finally(() => change(-1));
    return result;
  }
}
