import { setTimeout as sleep } from 'node:timers/promises';
import { cacheToken } from '@tradewind/client/cache-token.ts';
import { RetryingClient } from '@tradewind/client/client.ts';
import type { Platform } from '@tradewind/run/running-system/platform.ts';
import { registerWorkload } from '../demo/register.ts';
import { acknowledgedOrders, createLocalLoad, type LoadRun } from '../load/load-run.ts';
import { createLongWorkload } from '../load/long-workload.ts';

const PERSIST_MS = 120_000;
const REGISTERED_AT_A_TIME = 2;
const REGISTER_EVERY_MS = 150;

/** The rates of orders and of reads, per second. */
export interface Rates {
  orders: number;
  reads: number;
}

/** Sends the orders and reads of a tour, and remembers what their clients were told. */
export class Traffic {
  readonly #plan = createLongWorkload(1);
  readonly #run = `tour-${Date.now().toString(36)}`;
  readonly #loads: LoadRun[] = [];
  readonly #access: { origin(): string; token(): Promise<string> };

  constructor(platform: Platform) {
    this.#access = { origin: () => platform.origin, token: cacheToken(() => platform.token({ operator: 'tour' })) };
  }

  /** Ids of the orders that the platform has accepted. */
  get acknowledged(): string[] {
    return this.#loads.flatMap(acknowledgedOrders);
  }

  /** Registers the products and customers that the orders name, a few at a time: all at once would be a burst to scale for. */
  async register(onProgress: (done: number, of: number) => void): Promise<void> {
    const client = new RetryingClient({ ...this.#access, retryWindowMs: PERSIST_MS });
    const { products, customers } = this.#plan;
    const all = Math.max(products.length, customers.length);
    try {
      for (let from = 0; from < all; from += REGISTERED_AT_A_TIME) {
        const to = from + REGISTERED_AT_A_TIME;
        const few = { ...this.#plan, products: products.slice(from, to), customers: customers.slice(from, to) };
        await Promise.all([registerWorkload(client, few, this.#run, () => undefined), sleep(REGISTER_EVERY_MS)]);
        onProgress(Math.min(to, all), all);
      }
    } finally {
      await client.close();
    }
  }

  /** Starts a steady load, which the caller stops. */
  async start({ orders, reads }: Rates): Promise<LoadRun> {
    const load = createLocalLoad({
      ...this.#access,
      plan: this.#plan,
      run: `${this.#run}-${this.#loads.length}`,
      persist: PERSIST_MS,
      perSecond: orders,
      readsPerSecond: reads,
    });
    this.#loads.push(load);
    await load.start();
    return load;
  }
}
