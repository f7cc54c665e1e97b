import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';

const PATIENCE_MS = 10_000;
const RETRY_MS = 500;

/** An order of one unit. The platform chooses its id unless the order has one. */
export interface NewOrder {
  orderId?: string;
  customerId: string;
  productId: string;
  paymentMethod: string;
}

/** An order that the platform has acknowledged. Times are those of `performance.now()`. */
export interface AcceptedOrder extends NewOrder {
  orderId: string;
  /** When the successful attempt was sent, and when its response arrived. */
  sentAt: number;
  at: number;
  /** Sends the same request with the same key again. @returns the id in the answer */
  resend(): Promise<string>;
}

/** The shop's clients. They send each request again, with its key, until it succeeds. */
export class Orders {
  /** The acknowledged orders, by id. */
  readonly accepted = new Map<string, AcceptedOrder>();
  /** The times at which failed attempts were sent. */
  readonly failed: number[] = [];
  readonly #origin: string;
  readonly #token: string;
  readonly #closed = new AbortController();

  /** @param token an operator's */
  constructor(origin: string, token: string) {
    this.#origin = origin;
    this.#token = token;
  }

  async addCustomer(customerId: string): Promise<void> {
    await this.#send('/customers', { customerId, name: 'Ada', creditLimit: euros(100_000_000) });
  }

  async addProduct(productId: string, quantity: number): Promise<void> {
    await this.#send('/products', { productId, name: 'Lantern', price: euros(100) });
    await this.#send(`/products/${productId}/stock`, { quantity });
  }

  async read<Body>(target: string): Promise<Body> {
    return (await this.#send(target)).body as Body;
  }

  /** Reads all pages of a list. @param target a path with a query */
  async list<Item>(target: string, cursor?: string): Promise<Item[]> {
    const page = `${target}&limit=100${cursor === undefined ? '' : `&cursor=${cursor}`}`;
    const { items, nextCursor } = await this.read<{ items: Item[]; nextCursor?: string }>(page);
    return nextCursor === undefined ? items : [...items, ...(await this.list<Item>(target, nextCursor))];
  }

  /**
   * Starts placing orders at a fixed rate.
   * @returns a function that ends the load and waits until each order has been accepted
   */
  start(perSecond: number, orderOf: (n: number) => NewOrder): () => Promise<void> {
    const placed: Promise<unknown>[] = [];
    const timer = setInterval(() => {
      const placing = this.place(orderOf(placed.length));
      placing.catch(() => undefined); // The end of the load reports the failure.
      placed.push(placing);
    }, 1_000 / perSecond);
    this.#closed.signal.addEventListener('abort', () => clearInterval(timer));
    return async () => {
      clearInterval(timer);
      await Promise.all(placed);
    };
  }

  async place(order: NewOrder): Promise<AcceptedOrder> {
    const { productId, ...rest } = order;
    const key = randomUUID();
    const send = async () => {
      const { sentAt, body } = await this.#send('/orders', { ...rest, lines: [{ productId, quantity: 1 }] }, key);
      return { sentAt, orderId: (body as { orderId: string }).orderId };
    };
    const accepted = { ...order, ...(await send()), at: performance.now(), resend: async () => (await send()).orderId };
    this.accepted.set(accepted.orderId, accepted);
    return accepted;
  }

  /** Ends the load, and gives up the requests that have not succeeded. */
  close(): void {
    this.#closed.abort(new Error('The clients gave up.'));
  }

  /** Sends a GET, or with a body a POST, until it succeeds. */
  async #send(target: string, body?: object, key = randomUUID()): Promise<{ sentAt: number; body: unknown }> {
    const authorization = `Bearer ${this.#token}`;
    const request = body
      ? {
          method: 'POST',
          headers: { authorization, 'content-type': 'application/json', 'idempotency-key': key },
          body: JSON.stringify(body),
        }
      : { headers: { authorization } };
    for (;;) {
      this.#closed.signal.throwIfAborted();
      const sentAt = performance.now();
      const { status, text } = await fetch(this.#origin + target, {
        ...request,
        signal: AbortSignal.timeout(PATIENCE_MS),
      })
        .then(async (answer) => ({ status: answer.status, text: await answer.text() }))
        .catch(() => ({ status: 504, text: '' }));
      if (status < 300) return { sentAt, body: JSON.parse(text) };
      if (status < 500 && status !== 429) throw new Error(`${target} answered ${status}: ${text}`);
      this.failed.push(sentAt);
      await sleep(RETRY_MS);
    }
  }
}

function euros(amount: number) {
  return { amount, currency: 'EUR' };
}
