import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import type { CommandOf } from '@tradewind/contracts/catalogue.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { streamName } from '@tradewind/contracts/ids.ts';
import { exchanges } from '@tradewind/contracts/topology.ts';
import { loseAppendResponses, ServiceTestBed } from '../../test/harness/service-test-bed.ts';
import inventory from './service.ts';

type Stock = 'ReserveStock' | 'ReleaseStock' | 'SellStock';
const stock = (type: Stock, orderId: string, wanted: Record<string, number>): CommandOf<Stock> => ({
  type,
  data: { orderId, lines: Object.entries(wanted).map(([productId, quantity]) => ({ productId, quantity })) },
});
let platform: ServiceTestBed;

beforeEach(async () => {
  platform = new ServiceTestBed(inventory);
  await platform.start();
});
afterEach(() => platform.stop());

async function shelve(products: Record<string, number>): Promise<void> {
  for (const [productId, quantity] of Object.entries(products)) {
    await platform.request('POST', '/products', {
      key: `p-${productId}`,
      body: { productId, name: productId, price: { amount: 250, currency: 'EUR' } },
    });
    if (quantity > 0)
      await platform.request('POST', `/products/${productId}/stock`, { key: `s-${productId}`, body: { quantity } });
  }
}

interface View {
  productId: string;
  available: number;
  reserved: number;
  sold: number;
  received: number;
  version: number;
}
const product = async (productId: string) => (await platform.request<View>('GET', `/products/${productId}`)).body;
const outcome = async (orderId: string) => platform.events(streamName.reservation(orderId));
const names = async (orderId: string) => (await outcome(orderId)).map((event) => event.type);

test('a product is registered and stocked once under each key', async () => {
  await shelve({ tea: 5 });
  await shelve({ tea: 5 });
  expect(await product('tea')).toEqual({
    productId: 'tea',
    name: 'tea',
    price: { amount: 250, currency: 'EUR' },
    available: 5,
    reserved: 0,
    sold: 0,
    received: 5,
    version: 2,
  });
  expect(
    await platform.request('POST', '/products', {
      key: 'other',
      body: { productId: 'tea', name: 'Tea', price: { amount: 1, currency: 'EUR' } },
    }),
  ).toMatchObject({ status: 409, body: { code: 'product-exists' } });
  expect(await platform.request('POST', '/products/rum/stock', { key: 'other', body: { quantity: 1 } })).toMatchObject({
    status: 404,
    body: { code: 'product-unknown' },
  });
});

test('an order is reserved, then sold, in one event each that counts for all its products', async () => {
  await shelve({ tea: 5, rum: 5 });
  await platform.send(stock('ReserveStock', 'one', { tea: 2, rum: 1 }));
  await platform.waitUntilSettled();
  expect(await product('tea')).toMatchObject({ available: 3, reserved: 2 });
  await platform.send(stock('SellStock', 'one', { tea: 2, rum: 1 }));
  await platform.waitUntilSettled();
  expect([await product('tea'), await product('rum')]).toMatchObject([
    { available: 3, reserved: 0, sold: 2 },
    { available: 4, reserved: 0, sold: 1 },
  ]);
  expect(await names('one')).toEqual(['StockReserved', 'StockSold']);
  expect((await platform.events(streamName.product('tea'))).map((event) => event.type)).toEqual([
    'ProductRegistered',
    'StockReceived',
  ]);
  const messages = (await platform.envelopes()).filter(({ correlationid }) => correlationid === 'one');
  expect(messages).toHaveLength(2);
  expect(
    messages.every(
      ({ causationid, traceparent }) => /^one:(Reserve|Sell)Stock$/.test(causationid) && traceparent !== undefined,
    ),
  ).toBe(true);
  expect(new Set(messages.map(({ subject, partitionkey }) => `${subject} by ${partitionkey}`))).toEqual(
    new Set(['reservation-one by one']),
  );
});

test('an order that is short is refused at the first look, though others buy the product meanwhile', async () => {
  await platform.stop();
  platform = new ServiceTestBed(inventory);
  let othersBuy = false;
  await platform.start({
    store: (store) => ({
      ...store,
      async findLevels(wanted) {
        const found = await store.findLevels(wanted);
        if (!wanted.includes(streamName.product('tea'))) return found;
        const bought = { name: streamName.product('tea'), expected: 'any' as const, free: -1, held: 1 };
        if (othersBuy) await store.append([], { levels: [bought] });
        return found;
      },
    }),
  });
  await shelve({ tea: 50 });
  othersBuy = true;
  await platform.send(stock('ReserveStock', 'one', { tea: 60 }));
  await platform.waitUntilSettled();
  othersBuy = false;
  expect(await names('one')).toEqual(['StockRejected']);
  expect(await product('tea')).toMatchObject({ available: 49 });
});

test('an order is not refused for want of units that arrive at that moment', async () => {
  await platform.stop();
  platform = new ServiceTestBed(inventory);
  let isLate = false;
  await platform.start({
    store: (store) => ({
      ...store,
      async findLevels(wanted) {
        const found = await store.findLevels(wanted);
        if (!wanted.includes(streamName.product('tea'))) return found;
        const arrives = { name: streamName.product('tea'), expected: 'any' as const, free: 20 };
        if (isLate) await store.append([], { levels: [arrives] });
        isLate = false;
        return found;
      },
    }),
  });
  await shelve({ tea: 50 });
  isLate = true;
  await platform.send(stock('ReserveStock', 'one', { tea: 60 }));
  await platform.waitUntilSettled();
  expect(await names('one')).toEqual(['StockReserved']);
  expect(await product('tea')).toMatchObject({ available: 10 });
});

test('an order with a line that is short or unknown reserves nothing', async () => {
  await shelve({ tea: 5, rum: 0 });
  await platform.send(
    stock('ReserveStock', 'one', { tea: 2, rum: 1 }),
    stock('ReserveStock', 'two', { tea: 2, rope: 1 }),
  );
  await platform.waitUntilSettled();
  expect(await outcome('one')).toMatchObject([
    { type: 'StockRejected', data: { reason: 'stock-insufficient', productIds: ['rum'] } },
  ]);
  expect(await outcome('two')).toMatchObject([
    { type: 'StockRejected', data: { reason: 'product-unknown', productIds: ['rope'] } },
  ]);
  expect(await product('tea')).toMatchObject({ available: 5, reserved: 0, version: 2 });
});

test('a release that overtakes its reservation bars it', async () => {
  await shelve({ tea: 5 });
  await platform.send(stock('ReleaseStock', 'one', { tea: 2 }));
  await platform.waitUntilSettled();
  await platform.send(stock('ReserveStock', 'one', { tea: 2 }));
  await platform.waitUntilSettled();
  expect(await outcome('one')).toMatchObject([
    { type: 'StockReleased', data: { lines: [] } },
    { type: 'StockRejected', data: { reason: 'released-before-reserved' } },
  ]);
  expect(await product('tea')).toMatchObject({ available: 5, version: 2 });
});

test('overlapping orders of fifteen lines, each command twice and at two replicas, take all lines or none', async () => {
  await platform.start();
  const random = seededRandom(3);
  const shelf = Object.fromEntries(Array.from({ length: 20 }, (_, index) => [`p-${index}`, 12]));
  await shelve(shelf);
  const orders = Array.from({ length: 25 }, (_, number) => {
    const chosen = Object.keys(shelf)
      .map((id) => ({ id, at: random.next() }))
      .sort((a, b) => a.at - b.at)
      .slice(0, 15);
    return {
      order: `o-${number}`,
      wanted: Object.fromEntries(chosen.map(({ id }) => [id, 1 + Math.floor(random.next() * 2)])),
    };
  });
  const reservations = orders.map(({ order, wanted }) => stock('ReserveStock', order, wanted));
  await platform.send(...reservations, ...reservations);
  await platform.waitUntilSettled();
  const second = orders.map(({ order, wanted }, index) =>
    stock(index % 2 ? 'SellStock' : 'ReleaseStock', order, wanted),
  );
  await platform.send(...second, ...reservations, ...second);
  await platform.waitUntilSettled();

  const sold: Record<string, number> = {};
  let taken = 0;
  for (const [index, { order, wanted }] of orders.entries()) {
    const story = await names(order);
    const settled = index % 2 ? 'StockSold' : 'StockReleased';
    if (story[0] === 'StockRejected') {
      expect(story).toEqual(settled === 'StockSold' ? ['StockRejected'] : ['StockRejected', 'StockReleased']);
      continue;
    }
    taken += 1;
    expect(story).toEqual(['StockReserved', settled]);
    if (settled === 'StockSold') add(sold, wanted);
  }
  expect(taken).toBeGreaterThan(3);
  expect(taken).toBeLessThan(orders.length);
  for (const productId of Object.keys(shelf)) {
    expect(await product(productId)).toMatchObject({
      received: 12,
      reserved: 0,
      sold: sold[productId] ?? 0,
      available: 12 - (sold[productId] ?? 0),
    });
  }
});

function add(totals: Record<string, number>, wanted: Record<string, number>): void {
  for (const [productId, quantity] of Object.entries(wanted)) totals[productId] = (totals[productId] ?? 0) + quantity;
}

test('units that arrive or come back can be ordered at once, at every replica', async () => {
  await platform.start();
  await shelve({ tea: 1 });
  const reserve = async (orderId: string, units: number) => {
    await platform.send(stock('ReserveStock', orderId, { tea: units }));
    await platform.waitUntilSettled();
    return (await names(orderId)).at(-1);
  };
  expect(await reserve('one', 2)).toBe('StockRejected');
  await platform.request('POST', '/products/tea/stock', { key: 'more', body: { quantity: 1 } });
  expect(await reserve('two', 2)).toBe('StockReserved');
  expect(await reserve('three', 1)).toBe('StockRejected');
  await platform.send(stock('ReleaseStock', 'two', { tea: 2 }));
  await platform.waitUntilSettled();
  expect(await reserve('four', 2)).toBe('StockReserved');
});

test('deliveries of a product that sells fast all arrive', async () => {
  await shelve({ tea: 1_000 });
  const deliver = (n: number) =>
    platform.request('POST', '/products/tea/stock', { key: `more-${n}`, body: { quantity: 1 } });
  const orders = Array.from({ length: 100 }, (_, n) => stock('ReserveStock', `o-${n}`, { tea: 1 }));
  const [answers] = await Promise.all([
    Promise.all(Array.from({ length: 60 }, (_, n) => deliver(n))),
    platform.send(...orders),
  ]);
  await platform.waitUntilSettled();
  expect(new Set(answers.map(({ status }) => status))).toEqual(new Set([200]));
  expect(await product('tea')).toMatchObject({ available: 960, reserved: 100, received: 1_060 });
});

test('commands whose commit is not heard of come again, and take effect once', async () => {
  await shelve({ tea: 200, rum: 200 });
  await platform.start({ store: (store) => loseAppendResponses(store, 2) });
  const orders = Array.from({ length: 20 }, (_, index) => `o-${index}`);
  await platform.send(...orders.map((order) => stock('ReserveStock', order, { tea: 5, rum: 5 })));
  await platform.waitUntilSettled();
  await platform.send(
    ...orders.map((order, index) => stock(index % 2 ? 'SellStock' : 'ReleaseStock', order, { tea: 5, rum: 5 })),
  );
  await platform.waitUntilSettled();
  for (const productId of ['tea', 'rum'])
    expect(await product(productId)).toMatchObject({ available: 150, reserved: 0, sold: 50, version: 42 });
});

test('orders for a product that has run out take one append each, and get it as soon as another replica has more', async () => {
  await platform.stop();
  platform = new ServiceTestBed(inventory);
  const append = jest.spyOn(platform.ports.store, 'append');
  await platform.start();
  await shelve({ tea: 1, rum: 9 });
  const reserve = async (orderId: string) => {
    append.mockClear();
    await platform.send(stock('ReserveStock', orderId, { tea: 2, rum: 1 }));
    await platform.waitUntilSettled();
    return [...(await names(orderId)), append.mock.calls.length];
  };
  expect(await reserve('one')).toEqual(['StockRejected', 2]);
  expect(await reserve('two')).toEqual(['StockRejected', 1]);
  await platform.ports.store.append([], { levels: [{ name: streamName.product('tea'), expected: 'any', free: 1 }] });
  expect(await reserve('three')).toEqual(['StockReserved', 1]);
  expect(await product('tea')).toMatchObject({ available: 0, reserved: 2 });
});

test('services that cache products are notified when the catalogue changes', async () => {
  const told: Envelope[] = [];
  await platform.ports.tasks.declare({
    exchanges: [],
    queues: [{ name: 'cache', temporary: true }],
    bindings: [{ exchange: exchanges.broadcast, queue: 'cache', pattern: '' }],
  });
  await platform.ports.tasks.consume('cache', { prefetch: 1 }, async ({ envelope }) => {
    told.push(envelope);
    return { type: 'done' };
  });
  await shelve({ tea: 1 });
  await platform.waitUntilSettled();
  expect(told).toMatchObject([
    { type: 'tradewind.catalogue.changed.v1', data: { productIds: ['tea'] }, subject: 'product-tea' },
  ]);
});

test('products are read by id, and all of them page by page', async () => {
  await shelve({ a: 1, b: 2, c: 3, d: 0, e: 1 });
  const some = await platform.request('GET', '/products?ids=c,nothing,a,c', { caller: '' });
  expect((some.body.items as View[]).map((each) => [each.productId, each.available])).toEqual([
    ['c', 3],
    ['a', 1],
  ]);
  const seen: string[] = [];
  let cursor = '';
  for (let page = 0; page < 4; page += 1) {
    const { body } = await platform.request('GET', `/products?limit=2${cursor}`);
    seen.push(...(body.items as View[]).map((each) => each.productId));
    if (body.nextCursor === undefined) break;
    cursor = `&cursor=${body.nextCursor as string}`;
  }
  expect(seen).toEqual(['a', 'b', 'c', 'd', 'e']);
});

test.each(['cursor=abc', `cursor=${Buffer.from('product:').toString('base64url')}`])(
  '%s is no cursor of ours',
  async (query) => {
    expect(await platform.request('GET', `/products?${query}`)).toMatchObject({
      status: 422,
      body: { code: 'cursor-invalid' },
    });
  },
);

test.each([
  'limit=0',
  'limit=101',
  'limit=x',
  'limit=1.5',
  'ids=a,,b',
  `ids=${Array(101).fill('a').join(',')}`,
  'other=1',
])('%s is no query for products', async (query) => {
  expect(await platform.request('GET', `/products?${query}`)).toMatchObject({
    status: 422,
    body: { code: 'request-invalid' },
  });
});

test.each([0, -1, 1.5, 1_000_001, '1', null])('a delivery of %p changes nothing', async (quantity) => {
  await shelve({ tea: 1 });
  expect(await platform.request('POST', '/products/tea/stock', { key: 'k', body: { quantity } })).toMatchObject({
    status: 422,
    body: { code: 'request-invalid' },
  });
  expect(await product('tea')).toMatchObject({ received: 1, version: 2 });
});

test('a customer registers and receives nothing', async () => {
  const request = { caller: 'customer:ada', key: 'k', body: { name: 'Tea', price: { amount: 1, currency: 'EUR' } } };
  expect(await platform.request('POST', '/products', request)).toMatchObject({
    status: 403,
    body: { code: 'forbidden' },
  });
  expect(await platform.request('POST', '/products/tea/stock', { ...request, body: { quantity: 1 } })).toMatchObject({
    status: 403,
  });
});
