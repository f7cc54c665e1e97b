import { afterEach, describe, expect, test } from '@jest/globals';
import { MAX_AMOUNT } from '@tradewind/messages/money.ts';
import { eur, ShopTestBed, toLines } from '../../test/harness/shop-test-bed.ts';
import { memoryAdapters } from './ledger/sources/memory.ts';
import { shop as system } from './loaded.ts';

let shop: ShopTestBed;
afterEach(() => shop.stop());

async function open(customer: object = {}) {
  shop = await new ShopTestBed(system).open();
  await shop.fill(customer);
}
const read = async (path: string) => (await shop.call(`GET ${path}`)).body;
const refused = (status: number, code: string, detail = '') => ({
  status,
  body: { code, detail: expect.stringContaining(detail) },
});
const idr = (amount: number) => ({ amount, currency: 'IDR' });

/** Places an order, and waits until the shop is at rest with a ledger that holds. */
async function buy(...order: Parameters<ShopTestBed['place']>) {
  await shop.place(...order);
  expect(await shop.settle()).toEqual({});
  return read(`/orders/${order[0]}`);
}

test('an order of ten trillion rupiah is paid and refunded to the last unit, and a larger one is refused', async () => {
  await open({ creditLimit: idr(MAX_AMOUNT) });
  await shop.call('POST /products', { productId: 'ship', name: 'Ship', price: idr(MAX_AMOUNT / 2 - 1) });
  await shop.call('POST /products/ship/stock', { quantity: 3 });
  expect(await shop.place('o0', { ship: 3 })).toMatchObject(refused(422, 'order-too-large', 'IDR 10000000000000.00.'));
  expect(await buy('o1', { ship: 2 })).toMatchObject({ status: 'confirmed', total: idr(MAX_AMOUNT - 2) });
  await shop.call('POST /orders/o1/refunds', { lines: toLines({ ship: 1 }) });
  expect(await shop.settle()).toEqual({});
  expect(await read('/customers/ada')).toMatchObject({ available: idr(MAX_AMOUNT / 2 + 1) });
});

test.each([
  [false, 'cancelled', 2_500],
  [true, 'confirmed', 0],
])('with a limit of 30.00 and revolving %s, the third order of 12.50 is %s', async (revolving, status, used) => {
  await open({ creditLimit: eur(3_000), revolving });
  for (const id of ['o1', 'o2']) await buy(id, { mug: 1 });
  expect(await buy('o3', { mug: 1 })).toMatchObject({ status });
  expect(await read('/customers/ada')).toMatchObject({ used: eur(used) });
});

test('a new price counts for new orders, and a refund pays the old one', async () => {
  await open();
  await buy('o1', { tea: 2 });
  expect(await shop.call('PATCH /products/tea', {})).toMatchObject({ status: 422 });
  expect(await shop.call('PATCH /products/rum', { name: 'Rum' })).toMatchObject(refused(404, 'product-unknown'));
  await shop.call('PATCH /products/tea', { price: eur(300) });
  expect((await shop.call('PATCH /products/tea', { name: 'Green tea' })).body).toMatchObject({
    name: 'Green tea',
    price: eur(300),
    available: 8,
  });
  await shop.settle();
  expect(await buy('o2', { tea: 2 })).toMatchObject({ total: eur(600) });
  expect((await shop.call('POST /orders/o1/refunds')).body).toMatchObject({ amount: eur(500) });
  expect(await shop.settle()).toEqual({});
});

test('a write-off counts once under its key, and takes no reserved unit', async () => {
  await open();
  await shop.place('o1', { tea: 4 }, 'card-slow');
  await shop.clock.until(async () => (await read('/products/tea')).reserved === 4);
  const writeOff = (quantity: number, key: string) =>
    shop.call('POST /products/tea/write-offs', { quantity, reason: 'damp' }, { key });
  expect(await writeOff(7, 'a')).toMatchObject(refused(409, 'write-off-too-large', 'At most 6'));
  await Promise.all([writeOff(3, 'b'), writeOff(3, 'b')]);
  await writeOff(3, 'c');
  expect(await shop.settle()).toEqual({});
  expect(await read('/products/tea')).toMatchObject({ available: 0, sold: 4, writtenOff: 6, received: 10 });
});

test('a correction that is sent again to a replica without the setting gets its first answer', async () => {
  await open();
  const correct = async () => [
    await shop.call('POST /products/tea/write-offs', { quantity: 3 }, { key: 'k' }),
    await shop.call('PATCH /products/tea', { name: 'Green tea' }, { key: 'k' }),
  ];
  const first = await correct();
  await shop.open({});
  expect(await correct()).toEqual(first);
});

test('an order with the longest id and a free line is refunded line by line', async () => {
  await open();
  const id = 'o'.repeat(64);
  await shop.call('PATCH /products/tea', { price: eur(0) });
  await shop.settle();
  await buy(id, { tea: 1, mug: 1 });
  for (const line of toLines({ tea: 1, mug: 1 })) await shop.call(`POST /orders/${id}/refunds`, { lines: [line] });
  expect(await shop.settle()).toEqual({});
  expect(await read(`/orders/${id}/refunds`)).toMatchObject({
    items: [{ status: 'refunded' }, { status: 'refunded' }],
    refunded: eur(1_250),
  });
});

describe('a refund', () => {
  const refund = (units?: Record<string, number>, more: object = {}, options = {}) =>
    shop.call('POST /orders/o1/refunds', { lines: units && toLines(units), ...more }, options);
  const paidBack = async () =>
    (await memoryAdapters(shop.memory).book.partRefunds('payment-o1')).map(({ amount }) => amount);
  async function openWithOrder(paymentMethod?: string, customer?: object) {
    await open(customer);
    await buy('o1', { tea: 2, mug: 1 }, paymentMethod);
  }

  test('of a part and then of the rest gives back money, credit and stock, and shows in history and notifications', async () => {
    await openWithOrder();
    expect(await refund({ tea: 1 }, { restock: false, reason: 'spilt' })).toMatchObject({
      status: 202,
      body: { refundId: 'o1~1', status: 'pending', amount: eur(250) },
    });
    expect(await shop.settle()).toEqual({});
    expect(await read('/customers/ada')).toMatchObject({ used: eur(1_500) });
    expect(await read('/orders/o1/refunds')).toMatchObject({
      refunded: eur(250),
      refundable: toLines({ tea: 1, mug: 1 }),
    });
    await refund();
    expect(await shop.settle()).toEqual({});
    expect(await paidBack()).toEqual([250, 1_500]);
    expect(await read('/customers/ada')).toMatchObject({ used: eur(0), available: eur(10_000) });
    expect((await read('/products')).items).toMatchObject([
      { available: 10, sold: 0 },
      { available: 9, sold: 1, received: 10 },
    ]);
    const trail: { summary: string; actor: string }[] = (await read('/orders/o1/events')).items;
    const [requested, ...following] = trail.slice(-10, -5);
    expect(requested).toMatchObject({
      summary: 'Refund o1~1 requested: 1 unit, EUR 2.50 (spilt)',
      actor: 'operator:olga',
    });
    expect(following.map(({ summary }) => summary).sort()).toEqual([
      'Credit of EUR 2.50 restored',
      'No stock comes back',
      expect.stringContaining('Payment of EUR 2.50 returned'),
      'Refund o1~1 of EUR 2.50 is paid',
    ]);
    expect((await read('/notifications')).items).toMatchObject([
      { kind: 'order-refunded', refundId: 'o1~2', text: 'We have refunded EUR 15.00 of your order o1.' },
      { kind: 'order-refunded', refundId: 'o1~1' },
      { kind: 'order-confirmed' },
    ]);
  });

  test('is paid once, whether two come at once or one is sent again', async () => {
    await openWithOrder();
    const [first, again] = await Promise.all([
      refund({ tea: 1 }, {}, { key: 'k' }),
      refund({ tea: 1 }, {}, { key: 'k' }),
    ]);
    expect(again).toEqual(first);
    const both = await Promise.all([refund(), refund()]);
    expect(both.map(({ status }) => status).sort()).toEqual([202, 409]);
    expect(await shop.settle()).toEqual({});
    expect(await refund({ tea: 1 }, {}, { key: 'k' })).toEqual(first);
    expect((await paidBack()).sort()).toEqual([1_500, 250]);
  });

  test('is refused for more than was paid, for an order that is not confirmed, and to a customer', async () => {
    await openWithOrder();
    expect(await refund({ tea: 3 })).toMatchObject(
      refused(409, 'refund-too-large', 'Left to refund: 2 of tea, 1 of mug'),
    );
    expect(await refund({ rum: 1 })).toMatchObject(refused(409, 'refund-too-large'));
    const twice = [...toLines({ tea: 2 }), ...toLines({ tea: 2 })];
    expect(await refund(undefined, { lines: twice })).toMatchObject(refused(422, 'product-repeated'));
    expect(await refund(undefined, {}, { as: 'customer:ada' })).toMatchObject({ status: 403 });
    expect(await shop.call('GET /orders/o1/refunds', undefined, { as: 'customer:bo' })).toMatchObject({ status: 404 });
    expect(await shop.call('POST /orders/o9/refunds')).toMatchObject(refused(404, 'order-unknown'));
    await shop.place('o2', { tea: 1 }, 'card-declined');
    const early = () => shop.call('POST /orders/o2/refunds', {}, { key: 'early' });
    expect(await early()).toMatchObject(refused(409, 'order-not-settled'));
    expect(await shop.settle()).toEqual({});
    expect(await early()).toMatchObject(refused(409, 'order-not-settled'));
    expect(await shop.call('POST /orders/o2/refunds')).toMatchObject(refused(409, 'order-not-refundable'));
    expect(await paidBack()).toEqual([]);
  });

  test('right after the confirmation waits until the stock is sold', async () => {
    await open();
    await shop.place('o1', { tea: 2 });
    await shop.clock.until(() => shop.happened('orders').includes('confirmed'));
    expect(await refund()).toMatchObject({ status: 202 });
    expect(await shop.settle()).toEqual({});
    expect(await read('/products/tea')).toMatchObject({ available: 10 });
  });

  test('whose answer from the provider is lost stays pending, and is paid once', async () => {
    await openWithOrder('card-late');
    await refund();
    await shop.clock.sleep(2_000);
    expect([await paidBack(), (await read('/orders/o1/refunds')).items[0].status]).toEqual([[1_750], 'pending']);
    expect(await shop.settle()).toEqual({});
    expect([await paidBack(), (await read('/orders/o1/refunds')).items[0].status]).toEqual([[1_750], 'refunded']);
  });

  test('that the provider refuses changes nothing, and can be asked for again', async () => {
    await openWithOrder('card-refund-fails');
    await refund();
    expect(await shop.settle()).toEqual({});
    expect((await read('/orders/o1/refunds')).items).toMatchObject([
      { status: 'rejected', detail: 'The card takes no refunds.' },
    ]);
    expect(await read('/customers/ada')).toMatchObject({ used: eur(1_750) });
    await memoryAdapters(shop.memory).book.allowRefund('payment-o1');
    await refund();
    expect(await shop.settle()).toEqual({});
    expect(await paidBack()).toEqual([0, 1_750]);
  });

  test('does not raise revolving credit above its limit', async () => {
    await openWithOrder('card-ok', { revolving: true });
    await refund();
    expect(await shop.settle()).toEqual({});
    expect(await read('/customers/ada')).toMatchObject({ available: eur(10_000), used: eur(0) });
  });

  test.each([
    ['paid twice', 'refund-o1~1', 'book: 500, where 250 is due'],
    ['paid without a request', 'refund-o1~2', 'has effects, but was never requested'],
  ])('that the provider has %s breaks the ledger', async (_, key, detail) => {
    await openWithOrder();
    await refund({ tea: 1 });
    await shop.settle();
    const outcome = { status: 'refunded', reference: 'r' } as const;
    await memoryAdapters(shop.memory).book.addPartRefund({
      chargeKey: 'payment-o1',
      number: 2,
      key,
      amount: 250,
      outcome,
      at: 0,
    });
    expect(await shop.settle()).toEqual({ 'refunds-add-up': detail });
  });
});
