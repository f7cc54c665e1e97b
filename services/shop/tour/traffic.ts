import { setTimeout as sleep } from 'node:timers/promises';
import { cacheToken } from '@tradewind/client/cache-token.ts';
import { RetryingClient } from '@tradewind/client/client.ts';
import type { Progress } from '@tradewind/client/progress.ts';
import type { PortForward } from '@tradewind/kubernetes/kubectl/port-forward.ts';
import type { Platform } from '@tradewind/run/running-system/platform.ts';
import { registerWorkload } from '../demo/register.ts';
import { acknowledgedOrders, createLocalLoad, type LoadRun } from '../load/load-run.ts';
import { createLongWorkload } from '../load/long-workload.ts';
import { ReadLoad } from '../load/read-load.ts';

const PERSIST_MS = 120_000;
const REGISTERED_AT_A_TIME = 2;
const REGISTER_EVERY_MS = 150;
/** One read of each service that the steps need. */
const PATHS = {
  customers: '/customers?limit=1',
  notifications: '/notifications?limit=1',
  'order-history': '/orders?limit=1',
};

interface Reads {
  of: keyof typeof PATHS;
  /** The gateway to ask. Default: the active one. */
  origin?: string | undefined;
  /** Default 15, which two cores can carry beside the whole cluster. */
  perSecond?: number;
}

/** Sends the orders and reads of a tour, and remembers what their clients were told. */
export class Traffic implements AsyncDisposable {
  readonly #plan = createLongWorkload(1);
  readonly #run = `tour-${Date.now().toString(36)}`;
  readonly #loads: LoadRun[] = [];
  readonly #access: { origin(): string; token(): Promise<string> };
  readonly #progress: Progress;
  #moved: PortForward | undefined;

  constructor(platform: Platform, progress: Progress) {
    const origin = () => this.#moved?.origin ?? platform.origin;
    this.#access = { origin, token: cacheToken(() => platform.token({ operator: 'tour' })) };
    this.#progress = progress;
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

  /** Places orders at a steady rate, until it is disposed of. Their clients try again after a failure. */
  async order(perSecond: number): Promise<AsyncDisposable> {
    const run = `${this.#run}-${this.#loads.length}`;
    const load = createLocalLoad({ ...this.#access, plan: this.#plan, run, persist: PERSIST_MS, perSecond });
    this.#loads.push(load);
    await load.start();
    return { [Symbol.asyncDispose]: () => load.stop() };
  }

  /** Reads at a steady rate, and never tries again. Disposing ends that, and says which reads have failed. */
  read({ of, origin, perSecond = 15 }: Reads): AsyncDisposable {
    const access = { ...this.#access, ...(origin !== undefined && { origin: () => origin }) };
    const reads = new ReadLoad({ ...access, paths: [PATHS[of]], perSecond });
    reads.start();
    return {
      [Symbol.asyncDispose]: async () => {
        await reads.stop();
        const { sent, slowest, failed } = reads.counts;
        const failures = Object.values(failed).reduce((sum, times) => sum + times, 0);
        this.#progress.say(`${failures} of ${sent} reads of ${of} failed, and the slowest took ${slowest} ms.`);
        for (const [failure, times] of Object.entries(failed)) this.#progress.say(`  ${times} × ${failure}`);
      },
    };
  }

  /** Returns the state of a gateway's circuit breaker for a service. */
  async readBreaker(origin: string, service: string): Promise<string | undefined> {
    const headers = { authorization: `Bearer ${await this.#access.token()}` };
    const answer = await fetch(`${origin}/calls`, { headers, signal: AbortSignal.timeout(2_000) });
    const current = new RegExp(`^balancer_breaker_state\\{service="${service}",state="(.+)"\\} 1$`, 'm');
    return current.exec(await answer.text())?.[1];
  }

  /** Sends all further requests through another port-forward, which it closes at the end. */
  moveTo(forward: PortForward): void {
    this.#moved = forward;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#moved?.close();
  }
}
