import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { CommandOf } from '@tradewind/contracts/catalogue.ts';
import { memoryEventStore } from '@tradewind/event-store/memory/store.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { streamName } from '@tradewind/contracts/ids.ts';
import { commandQueues, topics } from '@tradewind/contracts/topology.ts';
import { loseAppendResponses, ServiceTestBed } from '../../test/harness/service-test-bed.ts';
import type { ChargeStore } from './simulated-provider/charge-store.ts';
import { createMemoryChargeStore } from './simulated-provider/memory/charge-store.ts';
import { paymentKey, providerErrors } from './provider/port.ts';
import {
  createSimulatedProvider,
  type CallingProvider,
  type SimulatedProvider,
} from './simulated-provider/simulated.ts';
import { simulatedProvider as providerPort } from './simulated-provider/port.ts';
import payments from './service.ts';

const eur = (amount: number) => ({ amount, currency: 'EUR' });
const take = (orderId: string, paymentMethod = 'card-ok'): CommandOf<'TakePayment'> => ({
  type: 'TakePayment',
  data: { orderId, customerId: 'ada', amount: eur(700), paymentMethod },
});
const refund = (orderId: string): CommandOf<'RefundPayment'> => ({ type: 'RefundPayment', data: { orderId } });
let platform: ServiceTestBed;
let book: ChargeStore;
let provider: SimulatedProvider;
/** The order id of each charge that the provider was asked for. */
let charged: string[];
/** Replaces calls of the provider. */
let instead: Partial<CallingProvider>;

/** The simulated provider, with a record of what it was asked. */
const observed = (): CallingProvider => ({
  charge(charge) {
    charged.push(charge.orderId);
    return (instead.charge ?? provider.charge.bind(provider))(charge);
  },
  lookup: (key) => provider.lookup(key),
  readCallback: (request) => (instead.readCallback ?? provider.readCallback.bind(provider))(request),
  refund: (key) => provider.refund(key),
  refundPart: (refund) => provider.refundPart(refund),
  onCallback: (listener) => provider.onCallback(listener),
});
const start = () => platform.start({ adapters: [[providerPort, observed()]] });
beforeEach(async () => {
  charged = [];
  instead = {};
  platform = new ServiceTestBed(payments);
  book = createMemoryChargeStore();
  provider = createSimulatedProvider({ book, clock: platform.clock, random: platform.random });
  await start();
});
afterEach(async () => {
  provider.close();
  await platform.stop();
});

const story = async (orderId: string) =>
  (await platform.events(streamName.payment(orderId))).map((event) => event.type);
const entry = (orderId: string) => book.find(paymentKey(orderId));

test('a payment is taken and refunded, and the book agrees', async () => {
  await platform.send(take('one'));
  await platform.waitUntilSettled();
  expect(await platform.request('GET', '/payments/one', { caller: 'service:orders' })).toMatchObject({
    status: 200,
    body: { orderId: 'one', status: 'taken', amount: eur(700), version: 1 },
  });
  await platform.send(refund('one'));
  await platform.waitUntilSettled();
  expect(await platform.events(streamName.payment('one'))).toMatchObject([
    { type: 'PaymentTaken', data: { amount: eur(700) } },
    { type: 'PaymentRefunded', data: { amount: eur(700) } },
  ]);
  expect(await entry('one')).toMatchObject({ status: 'refunded', charges: 1, refunds: 1, orderId: 'one' });
});

test('what a database that was put back has forgotten is learnt from the provider again', async () => {
  await platform.stop();
  platform = new ServiceTestBed(payments);
  const { clock, ports } = platform;
  let current: Pick<EventStore, 'load' | 'append' | 'findLevels' | 'findHandled'> = { ...ports.store };
  ports.store.load = (...args) => current.load(...args);
  ports.store.findLevels = (...args) => current.findLevels(...args);
  ports.store.findHandled = (...args) => current.findHandled!(...args);
  ports.store.append = (...args) => current.append(...args);
  await start();
  for (const command of [take('one'), refund('one')]) {
    await platform.send(command);
    await platform.waitUntilSettled();
    const before = await platform.request('GET', '/payments/one');
    current = memoryEventStore({ topic: topics.payments, name: 'payments', clock, wakeup: ports.wakeup });
    if (command.type === 'RefundPayment') await platform.send(take('one'));
    await platform.send(command);
    await platform.waitUntilSettled();
    expect((await platform.request('GET', '/payments/one')).body).toMatchObject({ status: before.body.status });
  }
  expect(await entry('one')).toMatchObject({ status: 'refunded' });
});

test('a declined card is declined, and its refund gives back nothing', async () => {
  await platform.send(take('one', 'card-declined'));
  await platform.waitUntilSettled();
  await platform.send(refund('one'));
  await platform.waitUntilSettled();
  expect(await platform.events(streamName.payment('one'))).toMatchObject([
    { type: 'PaymentDeclined', data: { reason: 'card-declined' } },
    { type: 'PaymentRefunded', data: { amount: eur(0) } },
  ]);
});

test('commands that come many times, to two replicas at once, move money once', async () => {
  await start();
  const orders = Array.from({ length: 8 }, (_, index) => `o-${index}`);
  const takes = orders.map((order) => take(order, 'card-twice'));
  const refunds = orders.slice(0, 4).map(refund);
  await platform.send(...takes, ...takes, ...takes);
  await platform.waitUntilSettled();
  await platform.send(...refunds, ...takes, ...refunds);
  await platform.waitUntilSettled();
  await platform.clock.sleep(5_000);
  for (const [index, order] of orders.entries()) {
    expect(await story(order)).toEqual(index < 4 ? ['PaymentTaken', 'PaymentRefunded'] : ['PaymentTaken']);
    expect(await entry(order)).toMatchObject({ charges: 1, refunds: index < 4 ? 1 : 0 });
  }
});

test('commands whose commit is not heard of come again, and move money once', async () => {
  await platform.start({ store: (store) => loseAppendResponses(store, 2), adapters: [[providerPort, observed()]] });
  const orders = Array.from({ length: 12 }, (_, index) => `o-${index}`);
  await platform.send(...orders.map((order) => take(order)));
  await platform.waitUntilSettled();
  await platform.send(...orders.map(refund));
  await platform.waitUntilSettled();
  for (const order of orders) {
    expect(await story(order)).toEqual(['PaymentTaken', 'PaymentRefunded']);
    expect(await entry(order)).toMatchObject({ charges: 1, refunds: 1 });
  }
});

test('a charge and its refund that run at once end in money given back, or none taken', async () => {
  await start();
  const orders = Array.from({ length: 20 }, (_, index) => `o-${index}`);
  await platform.send(...orders.flatMap((order) => [take(order), refund(order)]));
  await platform.waitUntilSettled();
  for (const order of orders) {
    const events = await story(order);
    const { charges = 0, refunds = 0 } = (await entry(order)) ?? {};
    expect(refunds).toBe(charges);
    expect([
      ['PaymentTaken', 'PaymentRefunded'],
      ['PaymentRefunded', 'PaymentDeclined'],
    ]).toContainEqual(events);
    expect(events[0] === 'PaymentTaken').toBe(charges === 1);
  }
});

test('a late charge after its refund is declined, and nothing is taken', async () => {
  await platform.send(refund('one'));
  await platform.waitUntilSettled();
  expect(await platform.request('GET', '/payments/one')).toMatchObject({ status: 200, body: { status: 'barred' } });
  await platform.send(take('one'));
  await platform.waitUntilSettled();
  expect(await platform.events(streamName.payment('one'))).toMatchObject([
    { type: 'PaymentRefunded', data: { amount: { amount: 0 } } },
    { type: 'PaymentDeclined', data: { reason: 'refunded-before-taken' } },
  ]);
  expect(await entry('one')).toMatchObject({ status: 'closed', charges: 0 });
  expect(charged).toEqual([]);
});

test('a charge whose answer comes too late is asked for again, and made once', async () => {
  await platform.send(take('one', 'card-late'));
  await platform.waitUntilSettled();
  await platform.clock.sleep(10_000);
  expect(await story('one')).toEqual(['PaymentTaken']);
  expect(await entry('one')).toMatchObject({ charges: 1 });
  expect(charged).toEqual(['one', 'one']);
});

test('a callback is believed while nothing else can be learnt', async () => {
  instead.charge = (charge) =>
    charged.length > 1 ? Promise.reject(providerErrors.error('provider-unavailable')) : provider.charge(charge);
  await platform.send(take('one', 'card-late'));
  await platform.waitUntilSettled();
  expect(await platform.events(streamName.payment('one'))).toMatchObject([
    { type: 'PaymentTaken', data: { amount: eur(700) } },
  ]);
  expect((await platform.envelopes()).filter(({ subject }) => subject === streamName.payment('one'))).toMatchObject([
    { causationid: expect.stringMatching(/^webhook:payment-provider:/), authid: 'payment-provider' },
  ]);
});

test('a refund that comes while the charge waits for its late answer gives the money back', async () => {
  await platform.send(take('one', 'card-late'));
  await platform.clock.sleep(1_000);
  await platform.send(refund('one'));
  await platform.waitUntilSettled();
  await platform.clock.sleep(10_000);
  expect(await story('one')).toEqual(['PaymentTaken', 'PaymentRefunded']);
  expect(await entry('one')).toMatchObject({ status: 'refunded', charges: 1, refunds: 1 });
});

test('an unavailable provider is asked again until it works', async () => {
  await platform.send(take('one', 'card-unavailable'));
  await platform.waitUntilSettled();
  expect(await story('one')).toEqual(['PaymentTaken']);
  expect(await platform.ports.tasks.deadLetters(commandQueues.TakePayment, 1)).toEqual([]);
});

test('a refund that the provider refuses is reported, and succeeds when it is asked for again after mending', async () => {
  await platform.send(take('one', 'card-refund-fails'));
  await platform.waitUntilSettled();
  await platform.send(refund('one'), refund('one'));
  await platform.waitUntilSettled();
  expect(await story('one')).toEqual(['PaymentTaken', 'RefundFailed']);
  await provider.allowRefund(paymentKey('one'));
  const again = platform.envelope(refund('one'), 'one:refund-payment:resumed-1');
  await platform.ports.tasks.publish([
    { exchange: 'tradewind.commands', routingKey: commandQueues.RefundPayment, envelope: again },
  ]);
  await platform.waitUntilSettled();
  expect(await story('one')).toEqual(['PaymentTaken', 'RefundFailed', 'PaymentRefunded']);
});

test('a callback over HTTP counts once, and only if the provider confirms it', async () => {
  const callBack = async () => {
    const { status, body } = await platform.request('POST', '/payments/provider-callbacks', { caller: '', body: 1 });
    return `${status} ${String(body['outcome'] ?? body['code'])}`;
  };
  expect(await callBack()).toBe('200 ignored');
  instead.readCallback = () => Promise.reject(new Error('the adapter has failed'));
  expect(await callBack()).toBe('503 service-unavailable');
  await provider.charge({ key: paymentKey('one'), orderId: 'one', amount: eur(700), paymentMethod: 'card-ok' });
  instead.readCallback = ({ headers }) => provider.readCallback({ body: Buffer.from(paymentKey('one')), headers });
  expect((await Promise.all([callBack(), callBack()])).sort()).toEqual(['200 done', '200 repeated']);
  await platform.waitUntilSettled();
  expect(await story('one')).toEqual(['PaymentTaken']);
});

test('a charge that the provider calls closed after it has refunded it is recorded as taken', async () => {
  await provider.charge({ key: paymentKey('one'), orderId: 'one', amount: eur(700), paymentMethod: 'card-ok' });
  await provider.refund(paymentKey('one'));
  instead.charge = async () => ({ status: 'closed' });
  for (const command of [take('one'), refund('one')]) {
    await platform.send(command);
    await platform.waitUntilSettled();
  }
  expect(await story('one')).toEqual(['PaymentTaken', 'PaymentRefunded']);
});

test("a payment is nobody else's business", async () => {
  expect(await platform.request('GET', '/payments/one')).toMatchObject({
    status: 404,
    body: { code: 'payment-unknown' },
  });
  expect(await platform.request('GET', '/payments/one', { caller: 'customer:ada' })).toMatchObject({ status: 403 });
});
