import { expect } from '@jest/globals';
import type { Checks } from './client.ts';
import { Session } from './session.ts';
import { euros, expectProblem, header, PRICE, Shop, type Order } from './shop.ts';

interface Page<Item> {
  items: Item[];
  nextCursor?: string;
}

/** The checks of the HTTP API's behaviour, shared by the clients of all releases. */
export const httpChecks: Checks = {
  async 'a confirmed order uses the credit and sells the stock that were registered'(shop) {
    const customer = header(await shop.registerCustomer('grace', 10_000), 'location');
    const product = header(await shop.registerProduct('compass', 9), 'location');
    const placed = await shop.place({ customerId: 'grace', lines: [{ productId: 'compass', quantity: 2 }] });
    expect(await shop.waitForSaga(placed.body.orderId)).toMatchObject({
      customerId: 'grace',
      status: 'confirmed',
      version: 2,
      lines: [{ productId: 'compass', quantity: 2, unitPrice: euros(PRICE) }],
      total: euros(2_500),
      placedAt: expect.stringMatching(/^\d{4}-.*Z$/),
      settledAt: expect.stringMatching(/^\d{4}-.*Z$/),
    });
    expect((await shop.operator.get(product)).body).toMatchObject({ available: 7, reserved: 0, sold: 2, received: 9 });
    expect((await shop.operator.get(customer)).body).toMatchObject({ available: euros(7_500), used: euros(2_500) });
    const body = { creditLimit: euros(20_000) };
    const raised = await shop.operator.send('PUT', '/customers/grace/credit-limit', { body });
    expect(raised).toMatchObject({ status: 200, body: { ...body, available: euros(17_500) } });
  },

  async 'a repeated idempotency key gets the first answer, and is refused for another request'(shop) {
    const first = await shop.place({}, 'checkout-1');
    await shop.waitForSaga(first.body.orderId);
    const again = await shop.place({}, 'checkout-1');
    expect(again.body).toEqual(first.body);
    expect(again.headers).toMatchObject({ location: header(first, 'location'), 'idempotent-replay': 'true' });
    expectProblem(await shop.tryToPlace({ paymentMethod: 'card-visa' }, 'checkout-1'), 422, 'idempotency-key-reused');
  },

  async "the answer's version as minVersion shows the write at once"(shop) {
    const { orderId, version } = (await shop.placeAndCancel()).body;
    expect(await shop.customer.get(`/orders/${orderId}?minVersion=${version}`)).toMatchObject({
      status: 200,
      body: { status: 'cancelled', reason: 'requested-by-customer' },
    });
  },

  async 'a cancellation can be repeated, and comes too late for a confirmed order'(shop) {
    const cancelled = (await shop.placeAndCancel()).body;
    expect(await shop.customer.post(`/orders/${cancelled.orderId}/cancel`)).toMatchObject({
      status: 200,
      body: cancelled,
    });
    const { orderId } = await shop.waitForSaga((await shop.place()).body.orderId);
    expectProblem(await shop.customer.post(`/orders/${orderId}/cancel`), 409, 'order-already-confirmed');
  },

  async 'an order that cannot be fulfilled is cancelled with its reason, and the customer is notified'(shop) {
    await shop.registerCustomer('poor', 1);
    await shop.registerProduct('scarce', 1);
    const orders = {
      'credit-rejected': { customerId: 'poor' },
      'stock-rejected': { lines: [{ productId: 'scarce', quantity: 2 }] },
      'payment-declined': { paymentMethod: 'card-declined' },
    };
    for (const [reason, order] of Object.entries(orders))
      expect(await shop.waitForSaga((await shop.place(order)).body.orderId)).toMatchObject({
        status: 'cancelled',
        reason,
      });
    const told = await shop.operator.poll<Page<object>>(
      '/notifications?customerId=poor',
      (page) => page.items.length > 0,
    );
    expect(told.body.items).toMatchObject([{ customerId: 'poor', kind: 'order-cancelled' }]);
  },

  async 'lists are read by cursor: orders newest first, products without a token'(shop) {
    await shop.registerCustomer('linus', 100_000);
    const ids = ['page-1', 'page-2', 'page-3'];
    for (const orderId of ids) {
      await shop.registerProduct(orderId, 1);
      await shop.place({ orderId, customerId: 'linus' });
      await shop.waitForSaga(orderId);
    }
    const orders = await readPages<Order>(shop.operator, '/orders?customerId=linus&status=confirmed&limit=2');
    expect(orders.map((page) => page.map(({ orderId }) => orderId))).toEqual([['page-3', 'page-2'], ['page-1']]);
    const products = await readPages<{ productId: string }>(new Session(shop.target.origin), '/products?limit=2');
    const listed = products.flat().map(({ productId }) => productId);
    expect(listed.filter((id) => ids.includes(id)).sort()).toEqual(ids);
    expectProblem(await shop.operator.get('/orders?cursor=abc'), 422, 'cursor-invalid');
  },

  async 'the audit trail tells what each service did, as JSON and as text'(shop) {
    const { orderId } = await shop.waitForSaga((await shop.place()).body.orderId);
    const told = ['OrderPlaced', 'CreditReserved', 'StockReserved', 'PaymentTaken', 'OrderConfirmed'];
    const eventsOf = ({ items }: Page<{ event: string }>) =>
      items.map(({ event }) => event).filter((event) => told.includes(event));
    const path = `/orders/${orderId}/events`;
    const { body } = await shop.customer.poll<Page<{ event: string }>>(path, (all) => eventsOf(all).length >= 5);
    expect(eventsOf(body)).toEqual(told);
    expect(body.items[0]).toMatchObject({
      type: 'tradewind.order.placed.v2',
      stream: `order-${orderId}`,
      version: 1,
      actor: `customer:${Shop.customerId}`,
    });
    expect(await shop.customer.get(path, { accept: 'text/plain' })).toMatchObject({
      headers: { 'content-type': expect.stringContaining('text/plain') },
      body: expect.stringContaining(orderId),
    });
  },

  async 'a refusal is a problem with a code'(shop) {
    await shop.registerCustomer('other', 100_000);
    await shop.place({ orderId: 'of-another', customerId: 'other' });
    await shop.waitForSaga('of-another');
    expectProblem(await shop.customer.get('/orders/of-another'), 404, 'order-unknown');
    expectProblem(await shop.customer.get('/orders/never-placed'), 404, 'order-unknown');
    expectProblem(await shop.operator.get('/products/never-made'), 404, 'product-unknown');
    expectProblem(await shop.tryToPlace({ orderId: 'of-another', customerId: 'other' }), 409, 'order-exists');
    expectProblem(await new Session(shop.target.origin).get('/orders'), 401, 'token-missing');
    expectProblem(await shop.customer.get('/sagas'), 403, 'forbidden');
    const invalid = await shop.tryToPlace({ lines: [] });
    expectProblem(invalid, 422, 'request-invalid');
    expect(invalid.body).toMatchObject({ errors: [{ pointer: '/body/lines' }] });
  },
};

async function readPages<Item>(session: Session, path: string, cursor?: string): Promise<Item[][]> {
  const reply = await session.get<Page<Item>>(cursor ? `${path}&cursor=${encodeURIComponent(cursor)}` : path);
  expect(reply).toMatchObject({ status: 200 });
  const { items, nextCursor } = reply.body;
  return [items, ...(nextCursor === undefined ? [] : await readPages<Item>(session, path, nextCursor))];
}
