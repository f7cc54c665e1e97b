import { randomUUID } from 'node:crypto';
import { expect } from '@jest/globals';
import { Session, type Reply, type Target } from './session.ts';

/** The fields of an order that the clients branch on. */
export interface Order {
  orderId: string;
  status: 'placed' | 'confirmed' | 'cancelled';
  version: number;
  saga?: string;
  reason?: string;
}

const euros = (amount: number) => ({ amount, currency: 'EUR' });
const PRICE = 1_250;

/** A platform with a customer who has credit, and a product that is in stock. */
export class Shop {
  static readonly customerId = 'ada';
  static readonly productId = 'lantern';
  readonly target: Target;
  readonly operator: Session;
  readonly customer: Session;
  /** Ids of the orders that `place` was told are accepted. */
  readonly acknowledged = new Set<string>();

  private constructor(target: Target, operator: Session, customer: Session) {
    this.target = target;
    this.operator = operator;
    this.customer = customer;
  }

  /** Signs in to a platform that has the customer and the product already. */
  static async enter(target: Target): Promise<Shop> {
    const [operator, customer] = await Promise.all([
      Session.open(target, '--role', 'operator'),
      Session.open(target, '--customer', Shop.customerId),
    ]);
    return new Shop(target, operator, customer);
  }

  static async create(target: Target): Promise<Shop> {
    const shop = await Shop.enter(target);
    await shop.registerCustomer(Shop.customerId, 10_000_000);
    await shop.registerProduct(Shop.productId, 1_000);
    return shop;
  }

  async registerCustomer(customerId: string, limit: number): Promise<Reply> {
    const body = { customerId, name: 'Ada', creditLimit: euros(limit) };
    const reply = await this.operator.post('/customers', { body });
    expect(reply).toMatchObject({ status: 201, body });
    return reply;
  }

  async registerProduct(productId: string, quantity: number): Promise<Reply> {
    const body = { productId, name: 'Lantern', price: euros(PRICE) };
    const reply = await this.operator.post('/products', { body });
    expect(reply).toMatchObject({ status: 201, body });
    const stocked = await this.operator.post(`/products/${productId}/stock`, { body: { quantity } });
    expect(stocked).toMatchObject({ status: 200, body: { available: quantity } });
    return reply;
  }

  /** Asks for two lanterns. An order that names a customer is the operator's, any other is the customer's own. */
  async tryToPlace(changes: object = {}, key: string = randomUUID()): Promise<Reply<Order>> {
    const body = { paymentMethod: 'card-ok', lines: [{ productId: Shop.productId, quantity: 2 }], ...changes };
    const caller = 'customerId' in changes ? this.operator : this.customer;
    const reply = await caller.post<Order>('/orders', { body, key });
    if (reply.status === 202) this.acknowledged.add(reply.body.orderId);
    return reply;
  }

  async place(changes: object = {}, key?: string): Promise<Reply<Order>> {
    const reply = await this.tryToPlace(changes, key);
    expect(reply).toMatchObject({ status: 202, body: { status: 'placed', version: 1 } });
    return reply;
  }

  /** Polls an order until its saga has reached a state, and returns it. */
  async waitForSaga(orderId: string, state = 'ended'): Promise<Order> {
    return (await this.operator.poll<Order>(`/orders/${orderId}`, ({ saga }) => saga === state)).body;
  }

  /** Runs a command with `--json`, and expects it to succeed. */
  async json<Value>(...args: string[]): Promise<Value> {
    const result = await this.target.tradewind(...args, '--json');
    if (result.code !== 0) throw new Error(`\`${args.join(' ')}\` ended with ${result.code}: ${result.err}`);
    return JSON.parse(result.out) as Value;
  }
}

export function expectProblem(reply: Reply, status: number, code: unknown): void {
  expect(reply).toMatchObject({
    status,
    headers: { 'content-type': expect.stringContaining('application/problem+json') },
    body: { status, code, type: expect.any(String), title: expect.any(String) },
  });
}

export function header({ headers }: Reply, name: string): string {
  const value = headers[name];
  if (value === undefined) throw new Error(`The answer has no header ${name}.`);
  return value;
}
