import { randomUUID } from 'node:crypto';
import { waitUntil } from '../../test/harness/wait-until.ts';
import type { AcceptedOrder, NewOrder, Orders } from '../harness/orders.ts';
import type { Evidence } from './judge.ts';

/** The stock of the scarce product. One unit is sold before the backup, and the rest after it. */
const UNITS = 4;

/** A customer who keeps ordering a scarce and a plentiful product, and remembers all that the shop says. */
export class Customer {
  readonly #orders: Orders;
  readonly #id = `c-${randomUUID()}`;
  readonly #scarce = `scarce-${randomUUID()}`;
  readonly #plentiful = `plentiful-${randomUUID()}`;
  readonly #toldConfirmed = new Set<string>();
  readonly #retried = new Map<string, string[]>();
  #wantsScarce = false;

  constructor(orders: Orders) {
    this.#orders = orders;
  }

  /** Registers customer and products, and starts ordering. @returns a function that ends the load */
  async start(perSecond: number): Promise<() => Promise<unknown>> {
    await Promise.all([
      this.#orders.addCustomer(this.#id),
      this.#orders.addProduct(this.#scarce, UNITS),
      this.#orders.addProduct(this.#plentiful, 1_000_000),
    ]);
    await this.#orders.place({ customerId: this.#id, productId: this.#scarce, paymentMethod: 'card-ok' });
    const endLoad = this.#orders.start(perSecond, (n) => this.#orderOf(n));
    await this.#waitUntilSold(1);
    return endLoad;
  }

  /** From now on, every second order is for the scarce product. Resolves once that is sold out. */
  async buyUp(): Promise<void> {
    this.#wantsScarce = true;
    await this.#waitUntilSold(UNITS);
    await this.#look();
  }

  /** Sends requests again that were acknowledged, as a client does whose answers got lost. */
  async retry(orders: AcceptedOrder[]): Promise<void> {
    await Promise.all(
      orders.map(async ({ orderId, resend }) => {
        const answered = await resend();
        this.#retried.set(orderId, [...(this.#retried.get(orderId) ?? []), answered]);
      }),
    );
  }

  /** Resolves when no order in the customer's list has an open saga. */
  waitUntilSettled(): Promise<void> {
    const isSettled = async () =>
      (await this.#orders.list<{ saga?: string }>(`/orders?customerId=${this.#id}`)).every(
        ({ saga }) => saga === 'ended',
      );
    return waitUntil("the customer's sagas to end", isSettled, { everyMs: 300 });
  }

  async testify(): Promise<Omit<Evidence, 'namedLost' | 'knownUntil'>> {
    const requests = [...this.#orders.accepted.values()].map(({ orderId, productId, at }) => ({
      orderId,
      productId,
      acknowledgedAt: performance.timeOrigin + at,
      retried: this.#retried.get(orderId) ?? [],
    }));
    const listed = await this.#look();
    return { requests, listed, toldConfirmed: this.#toldConfirmed, scarce: await this.#readScarce() };
  }

  #orderOf(n: number): NewOrder {
    return {
      customerId: this.#id,
      productId: this.#wantsScarce && n % 2 === 0 ? this.#scarce : this.#plentiful,
      paymentMethod: n % 6 === 3 ? 'card-declined' : 'card-ok',
    };
  }

  /** Reads the customer's orders and notifications. @returns the status of each order */
  async #look(): Promise<Map<string, string>> {
    const [orders, notifications] = await Promise.all([
      this.#orders.list<{ orderId: string; status: string }>(`/orders?customerId=${this.#id}`),
      this.#orders.list<{ orderId: string; kind: string }>(`/notifications?customerId=${this.#id}`),
    ]);
    for (const { orderId, status } of orders) if (status === 'confirmed') this.#toldConfirmed.add(orderId);
    for (const { orderId, kind } of notifications) if (kind === 'order-confirmed') this.#toldConfirmed.add(orderId);
    return new Map(orders.map(({ orderId, status }) => [orderId, status]));
  }

  #readScarce(): Promise<Evidence['scarce']> {
    return this.#orders.client.call(`/products/${this.#scarce}`);
  }

  #waitUntilSold(units: number): Promise<void> {
    return waitUntil(`${units} units to be sold`, async () => (await this.#readScarce()).sold >= units, {
      everyMs: 200,
    });
  }
}
