import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { createInProcessHttpClient } from '@tradewind/chassis/http/in-process-client.ts';
import type { Handler } from '@tradewind/chassis/http/raw.ts';
import { storeErrors } from '@tradewind/event-store/port.ts';
import { decodeCommand, encodeEvent } from '@tradewind/contracts/codec.ts';
import type { CommandOf, DomainEvent } from '@tradewind/contracts/catalogue.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { everyStep } from '@tradewind/contracts/saga-events.ts';
import { streamName } from '@tradewind/contracts/ids.ts';
import { exchanges, notificationsQueue, commandQueues, topics } from '@tradewind/contracts/topology.ts';
import { notifications } from '@tradewind/contracts/notifications.ts';
import { commandExchange } from '@tradewind/messages/names.ts';
import { ServiceTestBed, type ReplicaOptions, type TestPorts } from '../../test/harness/service-test-bed.ts';
import { refundSaga } from './refunds/saga.ts';
import orders from './service.ts';

type Asked = CommandOf<Exclude<keyof typeof commandQueues, 'ReturnPayment' | 'RestoreCredit' | 'ReturnStock'>>;
type Answer = (command: Asked) => DomainEvent[];

const price = { amount: 500, currency: 'EUR' };
const total = { amount: 1000, currency: 'EUR' };
const lines = [{ productId: 'p1', quantity: 2 }];

/** Participants that do whatever they are asked. */
const willing: { [Name in Asked['type']]: (orderId: string) => DomainEvent } = {
  ReserveCredit: (orderId) => ({ type: 'CreditReserved', data: { orderId, customerId: 'ada', amount: total } }),
  UseCredit: (orderId) => ({ type: 'CreditUsed', data: { orderId, customerId: 'ada', amount: total } }),
  ReleaseCredit: (orderId) => ({ type: 'CreditReleased', data: { orderId, customerId: 'ada', amount: total } }),
  ReserveStock: (orderId) => ({ type: 'StockReserved', data: { orderId, lines } }),
  SellStock: (orderId) => ({ type: 'StockSold', data: { orderId, lines } }),
  ReleaseStock: (orderId) => ({ type: 'StockReleased', data: { orderId, lines } }),
  TakePayment: (orderId) => ({ type: 'PaymentTaken', data: { orderId, amount: total, providerReference: 'r1' } }),
  RefundPayment: (orderId) => ({ type: 'PaymentRefunded', data: { orderId, amount: total } }),
};

let platform: ServiceTestBed;
/** Ids of the commands that were delivered, in order. */
let asked: string[];
let traces: Set<string | undefined>;
let told: Envelope[];
let said: { topic: string; envelope: Envelope }[];
/** Replaces the answer of a participant; undefined for no answer. */
let instead: Partial<Record<Asked['type'], Answer>>;

const topicOf = (command: Asked['type']) =>
  command.endsWith('Credit') ? topics.customers : command.endsWith('Stock') ? topics.inventory : topics.payments;

/** Publishes events as a participant's relay does, each twice: the log delivers at least once. */
async function say(
  facts: DomainEvent[],
  orderId: string,
  topic: string,
  trace: Pick<Envelope, 'traceparent'> = {},
): Promise<void> {
  const messages = facts.map((fact) => {
    const stamp = {
      id: platform.random.id(),
      source: '/tradewind/test',
      partitionkey: orderId,
      correlationid: orderId,
      causationid: 'x',
      ...trace,
      now: platform.clock.now(),
    };
    return { key: orderId, envelope: { ...encodeEvent(fact, stamp), subject: 'a-stream', streamversion: 1 } };
  });
  said.push(...messages.map(({ envelope }) => ({ topic, envelope })));
  await platform.ports.log.publish(topic, [...messages, ...messages]);
}

async function startParticipants({ tasks }: TestPorts): Promise<void> {
  const queues = Object.values(commandQueues);
  await tasks.declare({
    exchanges: [commandExchange, notifications.NotifyCustomer.exchange],
    queues: [...queues, notificationsQueue].map((name) => ({ name })),
    bindings: [
      ...queues.map((name) => ({ exchange: exchanges.commands, queue: name, pattern: name })),
      ...['order.confirmed.*', 'order.cancelled.*'].map((pattern) => ({
        exchange: exchanges.notifications,
        queue: notificationsQueue,
        pattern,
      })),
    ],
  });
  for (const queue of queues)
    await tasks.consume(queue, { prefetch: 5 }, async ({ envelope }) => {
      asked.push(envelope.id);
      traces.add(envelope.traceparent);
      const command = decodeCommand<Asked['type']>(envelope);
      const { orderId } = command.data;
      const answer = instead[command.type] ?? (() => [willing[command.type](orderId)]);
      await say(
        answer(command),
        orderId,
        topicOf(command.type),
        envelope.traceparent === undefined ? {} : { traceparent: envelope.traceparent },
      );
      return { type: 'done' };
    });
  await tasks.consume(notificationsQueue, { prefetch: 5 }, async ({ envelope }) => {
    told.push(envelope);
    return { type: 'done' };
  });
}

const inventory: Handler = async () => ({
  status: 200,
  headers: {},
  body: JSON.stringify({ items: [{ productId: 'p1', name: 'Tea', price }] }),
});

type Store = TestPorts['store'];
type Options = Pick<ReplicaOptions, 'settings'> & { change?: (store: Store) => Store; held?: () => boolean };
/** Builds a replica's options. While `held` returns true, committed events do not reach the log. */
const make = ({ change = (store) => store, held = () => false, settings = {} }: Options = {}): ReplicaOptions => ({
  settings,
  http: createInProcessHttpClient(() => inventory, platform.clock),
  store: (store) =>
    differing(change(store), {
      scan: async (lane, floor, limit) => (lane === 'log' && held() ? [] : store.scan(lane, floor, limit)),
    }),
});

/** Returns a port with some of its methods replaced. */
const differing = <Port extends object>(port: Port, calls: Partial<Port>): Port =>
  new Proxy(port, { get: (real, name) => Reflect.get(name in calls ? calls : real, name) as unknown });

beforeEach(async () => {
  platform = new ServiceTestBed(orders);
  [asked, traces, told, said, instead] = [[], new Set(), [], [], {}];
  await startParticipants(platform.ports);
});
afterEach(() => platform.stop());

let keys = 0;
const place = (orderId = 'o1') =>
  platform.request('POST', '/orders', {
    caller: 'operator:olga',
    key: `key-${(keys += 1)}`,
    body: { orderId, customerId: 'ada', paymentMethod: 'card-visa', lines },
  });
const cancel = (orderId = 'o1') =>
  platform.request('POST', `/orders/${orderId}/cancel`, { caller: 'customer:ada', key: `key-${(keys += 1)}` });
const types = async (name: string) => (await platform.events(name)).map((event) => event.type);
const ended = (orderId = 'o1') =>
  platform.clock.until(async () => (await types(streamName.saga(orderId))).includes('SagaEnded'), 3_600_000);
const reached = (type: DomainEvent['type'], orderId = 'o1') =>
  platform.clock.until(
    async () =>
      [...(await types(streamName.saga(orderId))), ...(await types(streamName.order(orderId)))].includes(type),
    600_000,
  );
const notified = () => told.map(({ data }) => (data as CommandOf<'NotifyCustomer'>['data']).kind);
const timers = () => platform.ports.store.dueTimers(Number.MAX_SAFE_INTEGER, 10);
const metric = async (name: string) =>
  (await platform.metrics.getSingleMetric(name)?.get())?.values.map(({ value, labels }) => ({ value, labels }));

test('an order is secured, confirmed, settled and told of, once, though every fact comes twice', async () => {
  await platform.start(make());
  await place();
  await ended();
  await platform.waitUntilSettled();
  expect(await types(streamName.order('o1'))).toEqual(['OrderPlaced', 'OrderConfirmed']);
  expect(await types(streamName.saga('o1'))).toEqual([
    'SagaStarted',
    'SagaStepDone',
    'SagaStepDone',
    'SagaStepDone',
    'SagaStepDone',
    'SagaStepDone',
    'SagaEnded',
  ]);
  expect(asked.slice(0, 3)).toEqual(['o1:reserve-credit', 'o1:reserve-stock', 'o1:take-payment']);
  expect(asked.slice(3).sort()).toEqual(['o1:sell-stock', 'o1:use-credit']);
  expect(told.map(({ id, correlationid, data }) => ({ id, correlationid, data }))).toEqual([
    {
      id: 'o1:notify-confirmed',
      correlationid: 'o1',
      data: { orderId: 'o1', customerId: 'ada', kind: 'order-confirmed', total },
    },
  ]);
  expect(await timers()).toEqual([]);
  expect(await metric('sagas_ended_total')).toEqual([{ value: 1, labels: { outcome: 'confirmed' } }]);
  expect((await cancel()).body).toMatchObject({ status: 409, code: 'order-already-confirmed' });
});

test('metrics tell what becomes of orders, and at which step a saga has waited for how long', async () => {
  instead.TakePayment = () => [];
  await platform.start(make());
  await place();
  await platform.clock.until(() => asked.includes('o1:take-payment'));
  await platform.clock.sleep(15_000); // By now the command has been sent again.
  const at = async (name: string, step: string) =>
    (await metric(name))?.filter(({ labels, value }) => labels['step'] === step && value > 0);
  expect(await at('sagas_in_progress', 'take-payment')).toEqual([
    { value: 1, labels: { step: 'take-payment', waits_for: 'answer' } },
  ]);
  const [oldest] = (await at('saga_oldest_step_seconds', 'take-payment')) ?? [];
  expect(Math.round(oldest?.value ?? 0)).toBe(15);
  await cancel();
  await ended();
  expect((await metric('sagas_in_progress'))?.filter(({ value }) => value > 0)).toEqual([]);
  expect(await metric('orders_placed_total')).toEqual([{ value: 1, labels: {} }]);
  expect(await metric('orders_confirmed_total')).toEqual([{ value: 0, labels: {} }]);
  expect((await metric('orders_cancelled_total'))?.filter(({ value }) => value > 0)).toEqual([
    { value: 1, labels: { reason: 'requested-by-customer' } },
  ]);
});

test('every message of an order names it, its cause and its trace', async () => {
  await platform.start(make());
  await place();
  await ended();
  const envelopes = await platform.envelopes();
  const placed = envelopes.find(({ type }) => type.startsWith('tradewind.order.placed'));
  const started = envelopes.find(({ type }) => type.startsWith('tradewind.saga.started'));
  expect(started).toMatchObject({
    causationid: placed?.id,
    traceparent: placed?.traceparent,
    correlationid: 'o1',
    partitionkey: 'o1',
    subject: 'saga-o1',
    streamversion: 1,
  });
  expect(new Set(envelopes.map(({ correlationid }) => correlationid))).toEqual(new Set(['o1']));
});

test('an order whose stock is short gives its credit back and is cancelled', async () => {
  instead.ReserveStock = ({ data: { orderId } }) => [
    { type: 'StockRejected', data: { orderId, reason: 'stock-insufficient', productIds: ['p1'] } },
  ];
  await platform.start(make());
  await place();
  await ended();
  await platform.waitUntilSettled();
  expect(await platform.events(streamName.order('o1'))).toMatchObject([
    { type: 'OrderPlaced' },
    { type: 'OrderCancelled', data: { reason: 'stock-rejected', detail: 'stock-insufficient: p1' } },
  ]);
  expect(asked).toEqual(['o1:reserve-credit', 'o1:reserve-stock', 'o1:release-credit']);
  expect(notified()).toEqual(['order-cancelled']);
  expect(await timers()).toEqual([]);
});

test('a customer who cancels while the payment is in flight gets everything back, and is notified once', async () => {
  instead.TakePayment = () => [];
  await platform.start(make());
  await place();
  await platform.clock.until(() => asked.includes('o1:take-payment'));
  expect(await cancel()).toMatchObject({
    status: 202,
    headers: { etag: expect.stringMatching(/^"2\./) },
    body: { orderId: 'o1', status: 'cancelled', version: 2 },
  });
  expect(await cancel()).toMatchObject({ status: 200, body: { version: 2 } });
  await say([willing.TakePayment('o1')], 'o1', topics.payments);
  await ended();
  await platform.waitUntilSettled();
  expect(await types(streamName.order('o1'))).toEqual(['OrderPlaced', 'OrderCancelled']);
  expect(asked.slice(3)).toEqual(['o1:refund-payment', 'o1:release-stock', 'o1:release-credit']);
  expect(notified()).toEqual(['order-cancelled']);
});

test('a payment that comes after a cancellation that has not reached the saga is refunded, and nothing is confirmed', async () => {
  instead.TakePayment = () => [];
  let held = false;
  await platform.start(make({ held: () => held }));
  await place();
  await platform.clock.until(() => asked.includes('o1:take-payment'));
  held = true;
  const cancelled: DomainEvent = {
    type: 'OrderCancelled',
    data: { orderId: 'o1', customerId: 'ada', reason: 'requested-by-customer' },
  };
  const stamp = {
    id: 'e1',
    source: '/tradewind/orders',
    partitionkey: 'o1',
    correlationid: 'o1',
    causationid: 'x',
    now: platform.clock.now(),
  };
  await platform.ports.store.append([
    { stream: streamName.order('o1'), expected: 1, events: [encodeEvent(cancelled, stamp)] },
  ]);
  await say([willing.TakePayment('o1')], 'o1', topics.payments);
  await platform.clock.until(() => asked.includes('o1:refund-payment'));
  held = false;
  await ended();
  expect(await types(streamName.order('o1'))).toEqual(['OrderPlaced', 'OrderCancelled']);
  expect(await platform.events(streamName.saga('o1'))).toContainEqual({
    type: 'SagaCompensating',
    data: {
      orderId: 'o1',
      reason: 'requested-by-customer',
      steps: ['refund-payment', 'release-stock', 'release-credit'],
    },
  });
});

test('a payment that is never answered is asked for by two replicas until the order is cancelled, then taken back', async () => {
  instead.TakePayment = () => [];
  await platform.start(make());
  await platform.start(make());
  await place();
  await platform.clock.sleep(60_000);
  expect(asked.filter((id) => id === 'o1:take-payment')).toHaveLength(3);
  expect([...traces]).toStrictEqual([expect.stringMatching(/^00-/)]);
  await cancel();
  await ended();
  expect(await platform.events(streamName.order('o1'))).toMatchObject([
    { type: 'OrderPlaced' },
    { type: 'OrderCancelled', data: { reason: 'requested-by-customer' } },
  ]);
  expect(asked.slice(5)).toEqual(['o1:refund-payment', 'o1:release-stock', 'o1:release-credit']);
});

test('a step whose timer was set by a clock that was hours ahead is sent again as if it began now', async () => {
  instead.TakePayment = () => [];
  await platform.start(make());
  await place();
  await platform.clock.until(() => asked.includes('o1:take-payment'));
  const [timer] = await timers();
  await platform.ports.store.append([], { timers: { set: [{ ...timer!, dueAt: timer!.dueAt + 3 * 3_600_000 }] } });
  const begun = platform.clock.now();
  await platform.clock.until(() => asked.filter((id) => id === 'o1:take-payment').length > 1, 60_000);
  expect(platform.clock.now() - begun).toBeGreaterThanOrEqual(10_000);
  expect(platform.clock.now() - begun).toBeLessThan(60_000);
});

test('a settling step that goes unheard is asked for until it is done, with growing patience', async () => {
  let heard = 0;
  instead.SellStock = ({ data: { orderId } }) => ((heard += 1) < 7 ? [] : [willing.SellStock(orderId)]);
  await platform.start(make({ settings: { STEP_TIMEOUT_MS: 500 } }));
  const begun = platform.clock.now();
  await place();
  await ended();
  expect(asked.filter((id) => id === 'o1:sell-stock')).toHaveLength(7);
  expect(asked.filter((id) => id === 'o1:use-credit')).toHaveLength(1);
  expect(platform.clock.now() - begun).toBeGreaterThanOrEqual((1 + 2 + 4 + 8 + 16 + 32) * 500);
  expect(await types(streamName.order('o1'))).toEqual(['OrderPlaced', 'OrderConfirmed']);
});

test('an order whose saga an operator cancels is cancelled by the shop, and its steps are undone', async () => {
  instead.TakePayment = () => [];
  await platform.start(make());
  await place();
  await platform.clock.until(() => asked.includes('o1:take-payment'));
  const body = { step: 'take-payment', dryRun: false };
  expect((await platform.request('POST', '/sagas/saga/cancellations', { body })).body).toMatchObject({
    sagas: [{ id: 'o1' }],
  });
  await ended();
  expect(asked.slice(3)).toEqual(['o1:refund-payment', 'o1:release-stock', 'o1:release-credit']);
  expect((await platform.events(streamName.order('o1'))).at(-1)).toMatchObject({
    type: 'OrderCancelled',
    data: { reason: 'requested-by-customer', detail: 'by the shop' },
  });
});

test('a refund that fails permanently parks the saga until an operator resumes it', async () => {
  instead.TakePayment = () => [];
  instead.RefundPayment = ({ data: { orderId } }) => [
    { type: 'RefundFailed', data: { orderId, detail: 'account closed' } },
  ];
  await platform.start(make({ settings: { REMINDER_MS: 15_000 } }));
  await place();
  await platform.clock.until(() => asked.includes('o1:take-payment'));
  expect(await platform.request('POST', '/sagas/saga/o1/resume')).toMatchObject({
    status: 409,
    body: { code: 'saga-not-failed' },
  });
  await cancel();
  await reached('SagaParked');
  const since = new Date(platform.clock.now()).toISOString().slice(0, 16);
  await platform.clock.sleep(70_000);
  const parked = await platform.request('GET', '/sagas/saga?state=compensation-failed');
  expect(parked).toMatchObject({
    status: 200,
    body: {
      sagas: [
        {
          id: 'o1',
          failure: { step: 'refund-payment', detail: 'account closed' },
          since: expect.stringContaining(since),
        },
      ],
    },
  });
  // Every step's counter starts at 0, so that Prometheus sees the first event as an increase.
  const parkings = await metric('sagas_parked_total');
  expect([parkings?.length, parkings?.filter(({ value }) => value !== 0)]).toEqual([
    everyStep.length + refundSaga.definition.steps.size,
    [{ value: 1, labels: { step: 'refund-payment' } }],
  ]);
  expect((await metric('sagas_in_progress'))?.filter(({ value }) => value !== 0)).toEqual([
    { value: 1, labels: { step: 'refund-payment', waits_for: 'operator' } },
  ]);
  instead.RefundPayment = () => [];
  expect(await platform.request('POST', '/sagas/saga/o1/resume', { caller: 'customer:ada' })).toMatchObject({
    status: 403,
  });
  expect(await platform.request('POST', '/sagas/saga/o1/resume')).toMatchObject({ status: 202 });
  await platform.clock.until(() => asked.includes('o1:refund-payment:resumed-1'));
  for (const { topic, envelope } of said) await platform.ports.log.publish(topic, [{ key: 'o1', envelope }]);
  await platform.clock.sleep(1_000);
  expect((await platform.request('GET', '/sagas/saga?state=compensation-failed')).body).toMatchObject({ sagas: [] });
  await say([willing.RefundPayment('o1')], 'o1', topics.payments);
  await ended();
  expect(asked.slice(3)).toEqual([
    'o1:refund-payment',
    'o1:refund-payment:resumed-1',
    'o1:release-stock',
    'o1:release-credit',
  ]);
  expect(await platform.events(streamName.saga('o1'))).toContainEqual({
    type: 'SagaResumed',
    data: { orderId: 'o1', step: 'refund-payment', by: 'operator:olga' },
  });
  expect(await platform.request('POST', '/sagas/saga/nobody/resume')).toMatchObject({
    status: 404,
    body: { code: 'saga-unknown' },
  });
});

test('a refund that an operator skips keeps who and why, although the released events have no place for that', async () => {
  instead.TakePayment = () => [];
  instead.RefundPayment = ({ data: { orderId } }) => [{ type: 'RefundFailed', data: { orderId, detail: 'closed' } }];
  await platform.start(make());
  await place();
  await platform.clock.until(() => asked.includes('o1:take-payment'));
  await cancel();
  await reached('SagaParked');
  const body = { step: 'refund-payment', reason: 'paid back in cash' };
  await platform.request('POST', '/sagas/saga/o1/skip', { body });
  await platform.clock.sleep(2_000);
  expect((await platform.request('GET', '/sagas/saga/o1')).body).toMatchObject({
    state: 'cancelled',
    byHand: [{ ...body, by: 'operator:olga' }],
  });
  expect(asked.filter((id) => id.startsWith('o1:')).slice(-2)).toEqual(['o1:release-stock', 'o1:release-credit']);
});

test('a store that loses its answers after the commit makes nothing happen twice', async () => {
  let appends = 0;
  const losing = (store: Store) =>
    differing(store, {
      async append(...call) {
        const versions = await store.append(...call);
        if ((appends += 1) % 2 === 0) throw storeErrors.error('store-unavailable', 'the answer was lost');
        return versions;
      },
    });
  await platform.start(make({ change: losing }));
  for (const orderId of ['o1', 'o2', 'o3']) await place(orderId);
  for (const orderId of ['o1', 'o2', 'o3']) {
    await ended(orderId);
    expect(await types(streamName.order(orderId))).toEqual(['OrderPlaced', 'OrderConfirmed']);
  }
  await platform.waitUntilSettled();
  expect(asked.length).toBe(new Set(asked).size);
  expect(notified()).toHaveLength(3);
  expect(appends).toBeGreaterThan(18);
});

test('facts that concern no saga cost no call of the store', async () => {
  const calls: string[] = [];
  const counting = (store: Store) =>
    differing(store, {
      load: (wanted) => (calls.push('load'), store.load(wanted)),
      // Appends without streams are not counted: they renew the saga engine's roster, and can come at any time.
      append: (writes, effects) => (writes.length > 0 && calls.push('append'), store.append(writes, effects)),
    });
  await platform.start(make({ change: counting }));
  const facts: DomainEvent[] = [
    { type: 'ProductRegistered', data: { productId: 'p1', name: 'Tea', price } },
    { type: 'QuantityReserved', data: { productId: 'p1', orderId: 'o1', quantity: 2 } },
    { type: 'SagaEnded', data: { orderId: 'o1', outcome: 'confirmed' } },
    { type: 'OrderConfirmed', data: { orderId: 'o1', customerId: 'ada', total } },
    { type: 'OrderCancelled', data: { orderId: 'o1', customerId: 'ada', reason: 'step-timed-out' } },
  ];
  await say(facts, 'o1', topics.inventory);
  const { envelope: known } = said[0]!;
  await platform.ports.log.publish(topics.inventory, [
    { key: 'o1', envelope: { ...known, id: 'n1', type: 'tradewind.product.praised.v1' } },
  ]);
  await platform.clock.until(async () => {
    const lags = (await platform.ports.log.lag('orders.saga')).filter(({ topic }) => topic === topics.inventory);
    return lags.some(({ next }) => next > 0) && lags.every(({ committed, next }) => committed === next);
  });
  expect(calls).toEqual([]);
  await say([willing.ReserveCredit('o1')], 'o1', topics.customers);
  await platform.clock.until(() => calls.includes('append'));
});

test('a saga goes on where it was when its replica stops and another starts', async () => {
  instead.TakePayment = () => [];
  const first = await platform.start(make());
  await place();
  await platform.clock.until(() => asked.includes('o1:take-payment'));
  await first.stop();
  delete instead.TakePayment;
  await say([willing.TakePayment('o1')], 'o1', topics.payments);
  await platform.start(make());
  await ended();
  expect(await types(streamName.order('o1'))).toEqual(['OrderPlaced', 'OrderConfirmed']);
});

const byHand = (orderId: string, type: string, data: object): { key: string; envelope: Envelope } => ({
  key: orderId,
  envelope: {
    specversion: '1.0',
    id: `by-hand-${type}-${orderId}`,
    source: '/tradewind/elsewhere',
    type,
    subject: `order-${orderId}`,
    time: '2026-01-01T00:00:00.000Z',
    datacontenttype: 'application/json',
    partitionkey: orderId,
    correlationid: orderId,
    causationid: 'x',
    data,
  },
});
interface Listed {
  records: { id: string; key: string; code: string; reason: string; attempts: number; state: string }[];
  complete: boolean;
}
const parkedNow = async () => (await platform.request<Listed>('GET', '/parked/orders.saga')).body.records;

test('an order with an event from the future waits, with what comes later; others are confirmed; dropped, it goes on once redriven', async () => {
  await platform.start(make());
  await platform.ports.log.publish(topics.orders, [byHand('o1', 'tradewind.order.placed.v9', { orderId: 'o1' })]);
  await place('o1');
  await place('o2');
  await ended('o2');
  expect((await parkedNow()).map(({ key, code, attempts }) => [key, code, attempts])).toEqual([
    ['o1', 'message-from-the-future', 1],
    ['o1', 'waits-behind', 0],
  ]);
  expect(asked.filter((id) => id.startsWith('o1'))).toEqual([]);
  expect(await metric('parked_total')).toEqual([
    { value: 1, labels: { group: 'orders.saga', code: 'message-from-the-future' } },
    { value: 1, labels: { group: 'orders.saga', code: 'waits-behind' } },
  ]);
  expect((await platform.request('POST', '/parked/orders.saga/redrive', { body: {} })).body).toEqual({
    group: 'orders.saga',
    records: 2,
  });
  await platform.clock.until(async () => (await parkedNow())[0]?.attempts === 2);
  const [first] = await parkedNow();
  expect((await platform.request('GET', `/parked/orders.saga/${first!.id}`)).body).toMatchObject({
    envelope: { type: 'tradewind.order.placed.v9' },
    topic: topics.orders,
  });
  const drop = () =>
    platform.request('POST', `/parked/orders.saga/${first!.id}/drop`, { body: { reason: 'nobody wrote it' } });
  expect(await drop()).toMatchObject({
    status: 200,
    body: { state: 'dropped', dropped: { by: 'operator:olga', reason: 'nobody wrote it' } },
  });
  expect(await drop()).toMatchObject({ status: 404, body: { code: 'parked-unknown' } });
  await platform.request('POST', '/parked/orders.saga/redrive', { body: { key: 'o1' } });
  await ended('o1');
  expect((await platform.request<Listed>('GET', '/parked/orders.saga?state=dropped')).body.records).toHaveLength(1);
  expect((await platform.request<Listed>('GET', '/parked/orders.saga?state=parked')).body).toMatchObject({
    records: [],
    complete: true,
  });
});

test.each([
  ['of a placing', 'tradewind.order.placed.v2', { orderId: 'o9' }],
  ['of an answer, without an order', 'tradewind.credit.reserved.v1', {}],
])('a payload %s that no schema knows is parked, and says why', async (_, type, data) => {
  await platform.start(make());
  await platform.ports.log.publish(topics.orders, [byHand('o9', type, data)]);
  await platform.clock.until(async () => (await parkedNow()).length > 0);
  expect(await parkedNow()).toEqual([
    expect.objectContaining({ key: 'o9', code: 'message-invalid', attempts: 1, reason: expect.stringContaining(type) }),
  ]);
});

test('an event of a type that the saga does not use is skipped, in any version', async () => {
  await platform.start(make());
  await platform.ports.log.publish(topics.orders, [
    byHand('o1', 'tradewind.order.eaten.v1', {}),
    byHand('o1', 'tradewind.saga.started.v9', {}),
  ]);
  await place('o1');
  await ended('o1');
  expect(await parkedNow()).toEqual([]);
});

test('a bug that hits one order parks it after a few tries, and it is confirmed once the bug is fixed', async () => {
  let fixed = false;
  await platform.start(
    make({
      change: (store) =>
        differing(store, {
          append: async (writes, act) => {
            if (!fixed && writes[0]?.stream === streamName.saga('o1'))
              throw new TypeError('cannot read properties of undefined');
            return store.append(writes, act);
          },
        }),
    }),
  );
  await Promise.all([place('o1'), place('o2')]);
  await ended('o2');
  await platform.clock.until(async () => (await parkedNow()).length > 0);
  expect(await parkedNow()).toEqual([expect.objectContaining({ key: 'o1', code: 'handler-failed', attempts: 5 })]);
  fixed = true;
  await platform.request('POST', '/parked/orders.saga/redrive', { body: {} });
  await ended('o1');
  expect(notified()).toEqual(['order-confirmed', 'order-confirmed']);
});

test('only operators see and touch what is parked', async () => {
  await platform.start(make());
  expect((await platform.request('GET', '/parked/orders.saga', { caller: 'customer:ada' })).status).toBe(403);
  expect(
    (await platform.request('POST', '/parked/orders.saga/redrive', { caller: 'customer:ada', body: {} })).status,
  ).toBe(403);
});
