import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { RunningServices } from '@tradewind/access/platform.ts';

const CUSTOMERS = 10;
const PATIENCE_MS = 10_000;
const RETRY_MS = 500;

/** Places orders at a fixed rate. Each is sent again with its key until it is accepted. */
export class Orders {
  /** When each order was accepted, by its id. */
  readonly accepted = new Map<string, { sentAt: number; at: number }>();
  /** The times at which failed attempts were sent. */
  readonly failed: number[] = [];
  readonly #platform: RunningServices;
  readonly #token: Promise<string>;

  constructor(platform: RunningServices) {
    this.#platform = platform;
    this.#token = platform.token({ operator: 'failover' });
  }

  async setUp(): Promise<void> {
    const money = (amount: number) => ({ amount, currency: 'EUR' });
    await this.#post('/products', { productId: 'lantern', name: 'Lantern', price: money(100) });
    await this.#post('/products/lantern/stock', { quantity: 1_000_000 });
    for (let n = 0; n < CUSTOMERS; n += 1)
      await this.#post('/customers', { customerId: `c-${n}`, name: 'Ada', creditLimit: money(100_000_000) });
  }

  /**
   * Starts the load.
   * @returns a function that ends the load and waits until each order has been accepted
   */
  start(perSecond: number): () => Promise<void> {
    const placed: Promise<void>[] = [];
    const timer = setInterval(() => placed.push(this.#place(`c-${placed.length % CUSTOMERS}`)), 1_000 / perSecond);
    return async () => {
      clearInterval(timer);
      await Promise.all(placed);
    };
  }

  async #place(customerId: string): Promise<void> {
    const orderId = randomUUID();
    const lines = [{ productId: 'lantern', quantity: 1 }];
    const sentAt = await this.#post('/orders', { orderId, customerId, paymentMethod: 'card-ok', lines });
    this.accepted.set(orderId, { sentAt, at: performance.now() });
  }

  /**
   * Sends a request until it succeeds.
   * @returns when the successful attempt was sent
   */
  async #post(target: string, body: object): Promise<number> {
    const headers = {
      authorization: `Bearer ${await this.#token}`,
      'content-type': 'application/json',
      'idempotency-key': randomUUID(),
    };
    for (;;) {
      const sentAt = performance.now();
      const request = { method: 'POST', headers, body: JSON.stringify(body), signal: AbortSignal.timeout(PATIENCE_MS) };
      const { status, text } = await fetch(this.#platform.origin + target, request)
        .then(async (answer) => ({ status: answer.status, text: await answer.text() }))
        .catch(() => ({ status: 504, text: '' }));
      if (status < 300) return sentAt;
      if (status < 500 && ![409, 429].includes(status)) throw new Error(`${target} answered ${status}: ${text}`);
      this.failed.push(sentAt);
      await sleep(RETRY_MS);
    }
  }
}
