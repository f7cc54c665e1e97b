import type { Clock } from '@tradewind/chassis/clock.ts';
import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import { EMPTY_PAGE_CURSOR, feedPath } from '@tradewind/core/feed/protocol.ts';

const POLL_MS = 200;
const PAUSE_AFTER_FAILURE_MS = 1_000;
const ANSWER_WITHIN_MS = 5_000;

interface Waiter {
  cursor: string;
  wake(): void;
}

/** Watches the end of each topic that readers wait for, with one poll for all of them. */
export class LogHeads {
  readonly #http: HttpClient;
  readonly #clock: Clock;
  /** The waiting readers of each service's topic. A service is in this map for as long as its poll runs. */
  readonly #waiters = new Map<string, Set<Waiter>>();

  constructor(http: HttpClient, clock: Clock) {
    this.#http = http;
    this.#clock = clock;
  }

  /** Resolves when the topic may have records after the cursor, or when the signal aborts. */
  moved(service: string, cursor: string, signal: AbortSignal): Promise<void> {
    if (signal.aborted) return Promise.resolve();
    const waiters = this.#waiters.get(service) ?? this.#startPolling(service);
    return new Promise((resolve) => {
      const wake = () => {
        waiters.delete(waiter);
        signal.removeEventListener('abort', wake);
        resolve();
      };
      const waiter = { cursor, wake };
      waiters.add(waiter);
      signal.addEventListener('abort', wake);
    });
  }

  #startPolling(service: string): Set<Waiter> {
    const waiters = new Set<Waiter>();
    this.#waiters.set(service, waiters);
    void this.#poll(service, waiters);
    return waiters;
  }

  async #poll(service: string, waiters: Set<Waiter>): Promise<void> {
    for (await this.#clock.sleep(POLL_MS); waiters.size > 0; await this.#clock.sleep(POLL_MS)) {
      const head = await this.#readHead(service);
      for (const waiter of waiters) if (waiter.cursor !== head) waiter.wake();
      if (head === undefined) await this.#clock.sleep(PAUSE_AFTER_FAILURE_MS);
    }
    this.#waiters.delete(service);
  }

  /**
   * Reads the cursor at the end of a topic; undefined after a failure. That wakes all readers, whose own requests then
   * report the error.
   */
  #readHead(service: string): Promise<string | undefined> {
    return this.#http
      .send({
        service,
        method: 'GET',
        path: `${feedPath(service)}?from=end`,
        headers: { 'x-caller': 'service:gateway' },
        deadline: this.#clock.now() + ANSWER_WITHIN_MS,
      })
      .then(
        ({ headers }) => headers[EMPTY_PAGE_CURSOR],
        () => undefined,
      );
  }
}
