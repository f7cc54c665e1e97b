/**
 * Hints that there is work on a channel, such as `outbox:orders:log` or `queue:payments.take-payment`. A hint may be
 * lost, merged with others, or early, so listeners also poll.
 */
export interface Wakeup {
  wake(channel: string): void;
  /** Calls `task` on each hint. The returned function unsubscribes. */
  listen(channel: string, task: () => void): () => void;
  /**
   * Asks the other processes for the hints of a channel. A waiter calls it before each pause.
   * @returns whether every process gives them, so that a slow poll is enough. Without this method, none is relied on.
   */
  expect?(channel: string): boolean;
  /** The time between two slow polls, if that is not the usual one. */
  readonly slowPollMs?: number;
}

/** Creates a `Wakeup` that works within one process. */
export function localWakeup(): Wakeup {
  const channels = new Map<string, Set<() => void>>();
  return {
    wake: (channel) => channels.get(channel)?.forEach((task) => task()),
    listen(channel, task) {
      const tasks = channels.get(channel) ?? new Set();
      channels.set(channel, tasks.add(task));
      return () => {
        if (tasks.delete(task) && tasks.size === 0) channels.delete(channel);
      };
    },
  };
}
