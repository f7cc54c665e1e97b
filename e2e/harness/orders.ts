import { randomUUID } from 'node:crypto';
import { Client, describeFailures } from '../../test/bed/client.ts';
import { startLoad } from '../../test/bed/load.ts';

const UNTIL_SUCCESS = { retryForMs: Infinity, retryOn: [0, 429, 500, 502, 503, 504], timeoutMs: 10_000 };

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
  readonly client: Client;

  /** @param token an operator's */
  constructor(origin: string, token: string) {
    this.client = new Client({ origin: () => origin, token, connections: null, ...UNTIL_SUCCESS });
  }

  async addCustomer(customerId: string): Promise<void> {
    await this.client.call('/customers', { customerId, name: 'Ada', creditLimit: euros(100_000_000) });
  }

  async addProduct(productId: string, quantity: number): Promise<void> {
    await this.client.call('/products', { productId, name: 'Lantern', price: euros(100) });
    await this.client.call(`/products/${productId}/stock`, { quantity });
  }

  /** Reads all pages of a list. @param target a path with a query */
  async list<Item>(target: string, cursor?: string): Promise<Item[]> {
    const page = `${target}&limit=100${cursor === undefined ? '' : `&cursor=${cursor}`}`;
    const { items, nextCursor } = await this.client.call<{ items: Item[]; nextCursor?: string }>(page);
    return nextCursor === undefined ? items : [...items, ...(await this.list<Item>(target, nextCursor))];
  }

  /**
   * Starts placing orders at a fixed rate.
   * @returns a function that ends the load and waits until each order has been accepted
   */
  start(perSecond: number, orderOf: (n: number) => NewOrder): () => Promise<unknown> {
    return startLoad({ perSecond }, (n) => this.place(orderOf(n)));
  }

  async place(order: NewOrder): Promise<AcceptedOrder> {
    const { productId, ...rest } = order;
    const request = ['/orders', { ...rest, lines: [{ productId, quantity: 1 }] }, { key: randomUUID() }] as const;
    const answer = await this.client.send<{ orderId: string }>(...request);
    if (!answer.ok) throw new Error(describeFailures([answer]));
    const resend = async () => (await this.client.call<{ orderId: string }>(...request)).orderId;
    const accepted = { ...order, orderId: answer.body.orderId, sentAt: answer.sentAt, at: answer.at, resend };
    this.accepted.set(accepted.orderId, accepted);
    return accepted;
  }
}

function euros(amount: number) {
  return { amount, currency: 'EUR' };
}
