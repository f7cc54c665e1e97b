import { setTimeout as sleep } from 'node:timers/promises';
import { RetryingClient } from '@tradewind/client/client.ts';

const POLL_INTERVAL_MS = 200;
const MAX_CONCURRENT = 20;

/** Polls how many orders have settled, without waiting for the previous answer. */
export class SettlementWatcher {
  /** Number of orders that settled since the start. */
  settled = 0;
  /** Times at which that number grew. */
  readonly settledAt: number[] = [];
  readonly #client: RetryingClient;
  readonly #count: () => Promise<number>;
  #before: number | undefined;
  #asking = 0;
  #over = false;
  #running: Promise<void> | undefined;

  constructor(
    options: { origin(): string; token(): Promise<string> },
    count: (client: RetryingClient) => Promise<number>,
  ) {
    this.#count = () => count(this.#client);
    this.#client = new RetryingClient({ ...options, retryWindowMs: 0 });
  }

  /** Resolves when the initial count is known. */
  async start(): Promise<void> {
    this.#before = await this.#count();
    this.#running = this.#run();
  }

  async stop(): Promise<void> {
    this.#over = true;
    await this.#running;
    await this.#client.close();
  }

  async #run(): Promise<void> {
    for (; !this.#over; await sleep(POLL_INTERVAL_MS)) if (this.#asking < MAX_CONCURRENT) void this.#look();
  }

  async #look(): Promise<void> {
    this.#asking += 1;
    const count = await this.#count().catch(() => undefined);
    this.#asking -= 1;
    const settled = (count ?? 0) - (this.#before ?? 0);
    if (count === undefined || settled <= this.settled) return;
    this.settled = settled;
    this.settledAt.push(Date.now());
  }
}
