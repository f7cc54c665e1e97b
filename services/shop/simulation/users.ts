import { asRecord } from '@tradewind/messages/as-record.ts';
import type { Clients } from '@tradewind/simulation/client/clients.ts';
import type { GatewayClient, GatewayReply, GatewayRequest } from '@tradewind/simulation/client/gateway-client.ts';
import { SimulatedRefunds } from './refunds.ts';
import type { Catalogue, PlannedOrder, WorkloadStep } from './workload.ts';

const OPERATOR = 'operator:olga';
const CURRENCY = 'EUR';

/**
 * A request to place an order. An operator sends it, since customers may choose only UUIDs, and short ids make traces
 * easier to read.
 */
type PlaceOrderRequest = GatewayRequest & { body: { orderId: string } };

/** Simulates customers and operators, records what the platform answered them, and checks that it came true. */
export class SimulatedUsers {
  /** Orders that were answered with 202. */
  readonly acknowledged = new Set<string>();
  /** The platform's answer to each cancellation, by order. */
  readonly cancelled = new Map<string, 'cancelled' | 'too-late'>();
  /** Units that the platform confirmed as received, by product. */
  readonly delivered = new Map<string, number>();
  /** Units that the platform confirmed as written off, by product. */
  readonly writtenOff = new Map<string, number>();
  /** The orders for which order-history could not reach the orders service during a read, so the read may be stale. */
  readonly uncheckedOrders = new Set<string>();
  /**
   * Every price that each product was given. An order may get the previous one until the service orders has heard of a
   * change.
   */
  readonly #prices = new Map<string, number[]>();
  readonly refunds: SimulatedRefunds;
  readonly #clients: Clients;
  readonly #client: GatewayClient;

  constructor(clients: Clients) {
    this.refunds = new SimulatedRefunds(clients);
    this.#clients = clients;
    this.#client = clients.gateway;
  }

  /** Registers products, stock and customers. */
  setUp({ products, customers }: Catalogue): void {
    for (const { productId, price } of products) this.#prices.set(productId, [price]);
    for (const { productId, price, stock } of products.filter(({ productId }) => !this.#clients.omits(productId)))
      this.#clients.start(async () => {
        await this.#create('/products', `p-${productId}`, {
          productId,
          name: productId,
          price: { amount: price, currency: CURRENCY },
        });
        if (stock > 0) await this.#receiveStock(productId, `s-${productId}`, stock);
      });
    for (const { customerId, creditLimit, revolving } of customers.filter(
      ({ customerId }) => !this.#clients.omits(customerId),
    ))
      this.#clients.start(() =>
        this.#create('/customers', `c-${customerId}`, {
          customerId,
          name: customerId,
          revolving,
          creditLimit: { amount: creditLimit, currency: CURRENCY },
        }),
      );
  }

  perform(step: WorkloadStep): void {
    this.#clients.start(() => {
      switch (step.type) {
        case 'place':
          return this.#place(step.order);
        case 'restock':
          return this.#receiveStock(step.productId, `r-${step.delivery}`, step.quantity);
        case 'write-off':
          return this.#writeOff(step);
        case 'reprice':
          return this.#reprice(step);
        case 'limit':
          return this.#changeCreditLimit(step.customerId, step.creditLimit);
        case 'query':
          return this.#query(step);
      }
    });
  }

  /** Resumes a saga whose compensation failed, as an operator would. */
  async resume(orderId: string): Promise<void> {
    const reply = await this.#client.send({
      method: 'POST',
      path: `/sagas/saga/${orderId}/resume`,
      as: OPERATOR,
      body: {},
    });
    this.#clients.expectStatus(reply, [202, 409], `resuming ${orderId}`);
  }

  async #place(order: PlannedOrder): Promise<void> {
    const { orderId, customerId, paymentMethod, lines, again } = order;
    const request = {
      method: 'POST' as const,
      path: '/orders',
      as: OPERATOR,
      who: 'operator',
      key: `place-${orderId}`,
      body: { orderId, customerId, paymentMethod, lines },
    };
    const reply = await this.#submit(request, again);
    this.#clients.expectStatus(reply, [202], `placing ${orderId}`);
    if (reply.status === 202) {
      this.acknowledged.add(orderId);
      this.#checkTotal(order, reply);
    }
    if (order.stranger !== undefined)
      await this.#checkStrangerRefused(request, `customer:${order.stranger}`, Number(reply.body['version']));
    if (order.readsBack) await this.#readBack(orderId, reply, `customer:${customerId}`);
    if (order.cancelAfterMs !== undefined) await this.#cancel(order, order.cancelAfterMs);
    if (order.refund) await this.refunds.perform(order, order.refund);
  }

  /** Places the order once, or twice under the same key: both answers must be equal. */
  async #submit(request: PlaceOrderRequest, again: PlannedOrder['again']): Promise<GatewayReply> {
    const twin = again === 'at-once' ? this.#client.send(request) : undefined;
    const reply = await this.#client.send(request);
    const second = again === 'later' ? await this.#client.send(request) : await twin;
    if (second && (second.status !== reply.status || second.text !== reply.text))
      this.#reportBreach(
        'same-answer-under-one-key',
        request.body.orderId,
        `${reply.status} ${reply.text}, then ${second.status} ${second.text}`,
      );
    if (again === 'other') {
      const other = await this.#client.send({ ...request, body: { ...request.body, paymentMethod: 'card-other' } });
      this.#clients.expectStatus(other, [422], `another request under the key of ${request.body.orderId}`);
    }
    return reply;
  }

  /** Checks that an order costs the sum of its lines, each at a price that its product has had. */
  #checkTotal({ orderId, lines }: PlannedOrder, { body, text }: GatewayReply): void {
    const costs = lines.reduce(
      (sums, { productId, quantity }) =>
        sums.flatMap((sum) => (this.#prices.get(productId) ?? []).map((price) => sum + quantity * price)),
      [0],
    );
    if (!costs.includes(Number(asRecord(body['total']).amount)))
      this.#reportBreach('orders-cost-their-lines', orderId, `${costs.join(' or ')} expected, got ${text}`);
  }

  /**
   * Checks that another customer can neither read nor cancel the order, and a key belongs to the caller who used it.
   */
  async #checkStrangerRefused(request: PlaceOrderRequest, as: string, version: number): Promise<void> {
    const path = `/orders/${request.body.orderId}`;
    await this.#readOwnWrite(request.body.orderId, version, OPERATOR);
    this.#clients.expectStatus(await this.#client.send({ method: 'GET', path, as }), [404], `a stranger reads ${path}`);
    this.#clients.expectStatus(
      await this.#client.send({ method: 'POST', path: `${path}/cancel`, as, key: `stranger-${request.key}`, body: {} }),
      [404],
      `a stranger cancels ${path}`,
    );
    this.#clients.expectStatus(
      await this.#client.send({ ...request, as: 'operator:otto' }),
      [409],
      `another operator uses the key of ${path}`,
    );
  }

  /**
   * Checks read-your-writes, at the response's `Location` or by `minVersion`. A read of the `Location` must show the
   * write unless order-history could not reach the orders service.
   */
  async #readBack(orderId: string, written: GatewayReply, as: string): Promise<void> {
    const version = Number(written.body['version']);
    const path = written.headers['location'];
    if (path === undefined || this.#client.happens(0.5)) return this.#readOwnWrite(orderId, version, as);
    const reply = await this.#client.send({ method: 'GET', path, as });
    if (Number(reply.body['version']) >= version || this.uncheckedOrders.has(orderId)) return;
    this.#reportBreach(
      'location-shows-the-write',
      orderId,
      `wrote version ${version}, got ${reply.status} ${reply.text}`,
    );
  }

  /** Checks that a read which asks for a version gets it or is told to retry, and never gets an older view. */
  async #readOwnWrite(orderId: string, version: number, as: string): Promise<void> {
    const reply = await this.#client.send({ method: 'GET', path: `/orders/${orderId}?minVersion=${version}`, as });
    if (reply.status !== 200 || Number(reply.body['version']) < version)
      this.#reportBreach(
        'reads-own-writes',
        orderId,
        `asked for version ${version}, got ${reply.status} ${reply.text}`,
      );
  }

  async #cancel({ orderId, customerId }: PlannedOrder, afterMs: number): Promise<void> {
    await this.#clients.sleep(afterMs);
    const as = `customer:${customerId}`;
    const reply = await this.#client.send({
      method: 'POST',
      path: `/orders/${orderId}/cancel`,
      as,
      who: customerId,
      key: `cancel-${orderId}`,
      body: {},
    });
    this.#clients.expectStatus(reply, [200, 202, 409], `cancelling ${orderId}`);
    this.cancelled.set(orderId, reply.status === 409 ? 'too-late' : 'cancelled');
    if (reply.status === 202 && this.#client.happens(0.5)) await this.#readBack(orderId, reply, as);
  }

  async #changeCreditLimit(customerId: string, creditLimit: number): Promise<void> {
    const body = { creditLimit: { amount: creditLimit, currency: CURRENCY } };
    const reply = await this.#client.send({
      method: 'PUT',
      path: `/customers/${customerId}/credit-limit`,
      as: OPERATOR,
      who: 'operator',
      body,
    });
    this.#clients.expectStatus(reply, [200, 409, 422], `the limit of ${customerId}`);
  }

  /** Sends a query, and checks only its status, since during faults the content may be of any moment. */
  async #query({ path, as, text }: Omit<Extract<WorkloadStep, { type: 'query' }>, 'type' | 'at'>): Promise<void> {
    const reply = await this.#client.sendOnce({ method: 'GET', path, as, ...(text && { accept: 'text/plain' }) });
    if (!reply) return;
    this.#clients.expectStatus(reply, [200, 404, 503, 504], `GET ${path}`);
    const { nextCursor } = reply.body;
    if (typeof nextCursor === 'string')
      await this.#query({ path: `${path.replace(/&?cursor=[^&]*/, '')}&cursor=${encodeURIComponent(nextCursor)}`, as });
  }

  async #receiveStock(productId: string, key: string, quantity: number): Promise<void> {
    await this.#create(`/products/${productId}/stock`, key, { quantity });
    this.delivered.set(productId, (this.delivered.get(productId) ?? 0) + quantity);
  }

  async #writeOff({ productId, quantity, number }: Extract<WorkloadStep, { type: 'write-off' }>): Promise<void> {
    const path = `/products/${productId}/write-offs`;
    const reply = await this.#client.send({
      method: 'POST',
      path,
      as: OPERATOR,
      who: 'operator',
      key: `w-${number}`,
      body: { quantity },
    });
    this.#clients.expectStatus(reply, [200, 409], `POST ${path}`);
    if (reply.status === 200 || reply.body['code'] === 'request-already-done')
      this.writtenOff.set(productId, (this.writtenOff.get(productId) ?? 0) + quantity);
  }

  async #reprice({ productId, price }: Extract<WorkloadStep, { type: 'reprice' }>): Promise<void> {
    this.#prices.get(productId)?.push(price);
    const path = `/products/${productId}`;
    const body = { name: `${productId}, new`, price: { amount: price, currency: CURRENCY } };
    const reply = await this.#client.send({
      method: 'PATCH',
      path,
      as: OPERATOR,
      who: 'operator',
      key: `price-${productId}`,
      body,
    });
    this.#clients.expectStatus(reply, [200], `PATCH ${path}`);
  }

  async #create(path: string, key: string, body: object): Promise<void> {
    this.#clients.expectStatus(
      await this.#client.send({ method: 'POST', path, as: OPERATOR, who: 'operator', key, body }),
      [200, 201],
      `POST ${path}`,
    );
  }

  #reportBreach(invariant: string, subject: string, detail: string): void {
    this.#clients.report({ invariant, subject, detail });
  }
}
