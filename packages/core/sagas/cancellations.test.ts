import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { horizonLevel } from '@tradewind/event-store/horizon.ts';
import { commandExchange } from '@tradewind/messages/names.ts';
import { contract, get, handler, id, post, Refusal, saga, service, worker, z } from 'tradewind';
import { ending, expectLedgerToHold } from '../../../test/harness/endings.ts';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';
import { CommandWithdrawn, toCancelledNotice } from '../commands/withdrawal.ts';
import { EventWriter } from '../parts/own-events.ts';
import type { Part } from '../parts/part.ts';

const order = z.object({ orderId: id });
const desk = contract('desk', {});
const shop = contract('shop', {
  commands: { Ship: order, Recall: order, Charge: order, Refund: order, Stamp: order },
  events: { Shipped: order, Recalled: order, Charged: order, Refunded: order, Stamped: order },
});

let bed: SystemTestBed;
/** The calls that have begun, such as `ship o1`. */
let calls: string[];
/** A call for the order `first` waits for this, and so does the charge for `slow`. */
let carrier: PromiseWithResolvers<void>;

beforeEach(() => void ([bed, calls, carrier] = [new SystemTestBed(), [], Promise.withResolvers()]));
afterEach(() => (carrier.resolve(), bed.stop()));

async function perform(verb: string, { orderId }: { orderId: string }) {
  const call = `${verb} ${orderId}`;
  calls.push(call);
  if (['ship first', 'stamp first', 'charge slow'].includes(call)) await carrier.promise;
  if (call === 'charge declined')
    await bed.clock.sleep(1_000).then(() => Promise.reject(new Refusal('declined', 'No.')));
  if (call === 'ship failing') throw new Error('the carrier is down');
  return { orderId };
}

const receivers = () => [
  worker(shop.Ship, { limits: { atOnce: 1 }, run: async (data) => shop.Shipped(await perform('ship', data)) }),
  worker(shop.Recall, { run: async (data) => shop.Recalled(await perform('recall', data)) }),
  worker(shop.Charge, { run: async (data) => shop.Charged(await perform('charge', data)) }),
  worker(shop.Refund, { run: async (data) => shop.Refunded(await perform('refund', data)) }),
  handler([shop.Stamp], {
    create:
      ({ store }) =>
      async ({ data }, { inbox }) =>
        perform('stamp', data).then(() => store.append([], { inbox })),
  }),
];

const SHIP = { done: shop.Shipped, attempts: Infinity };
const begin = (name: string) => saga(shop, name, { input: order, id: 'orderId' });
const plain = begin('plain').step(shop.Ship, { ...SHIP, mayStay: true });
const parent = begin('parent').child(plain, { data: (input) => input });
const sagas = {
  plain,
  parent,
  hurried: begin('hurried').step(shop.Ship, { done: shop.Shipped, timeout: '2s', attempts: 1, mayStay: true }),
  beside: begin('beside')
    .step(shop.Ship, { ...SHIP, mayStay: true })
    .step(shop.Charge, { done: shop.Charged, alongside: true, mayStay: true }),
  listed: begin('listed').step(shop.Ship, {
    ...SHIP,
    each: () => [{ orderId: 'i1' }, { orderId: 'i2' }],
    by: 'orderId',
    mayStay: true,
  }),
  undone: begin('undone')
    .step(shop.Ship, SHIP)
    .undo(shop.Recall, { done: shop.Recalled })
    .step(shop.Charge, { done: shop.Charged, alongside: true })
    .undo(shop.Refund, { done: shop.Refunded }),
  stamped: begin('stamped').step(shop.Stamp, { done: shop.Stamped, attempts: Infinity, mayStay: true }),
};
const routesOf = (name: string, each: typeof plain): Part[] => [
  post(`/${name}`, each),
  post(`/${name}/{id}/cancel`, each.cancel),
  get(`/${name}/{id}`, each),
];
const declared = service(shop, [
  ...receivers(),
  ...Object.entries(sagas).flatMap(([name, each]) => routesOf(name, each as typeof plain)),
]);

async function place(replica: Replica, name: string, orderId: string) {
  await bed.request(replica, `POST /${name}`, { body: { orderId } });
  await bed.clock.sleep(500);
}
const cancel = (replica: Replica, path: string) => bed.request(replica, `POST ${path}/cancel`);
const reported = () =>
  bed.logged.filter((line) => line.includes('"command-not-undone"')).map((line) => JSON.parse(line) as object);

async function letCarrierAnswer() {
  await bed.clock.sleep(3_000);
  carrier.resolve();
  await bed.clock.sleep(35_000);
}

test.each([
  ['a request', 'plain', 'o2', true],
  ['a timeout', 'hurried', 'o2', false],
  ['the rejection of a step alongside', 'beside', 'declined', false],
  ['its parent', 'parent', 'o2', true],
  ['a request during a list', 'listed', 'o2', true],
])('a waiting command never runs if its saga is cancelled by %s', async (_, name, orderId, isRequested) => {
  const replica = await bed.start(declared);
  await place(replica, 'plain', 'first');
  await place(replica, name, orderId);
  if (isRequested) await cancel(replica, `/${name}/${orderId}`);
  await letCarrierAnswer();
  expect([calls.filter((call) => call.startsWith('ship')), reported()]).toEqual([['ship first'], []]);
  expect(await ending(bed, replica, `/${name}/${orderId}`)).toMatchObject({ outcome: 'cancelled' });
  expect(await ending(bed, replica, '/plain/first')).toMatchObject({ outcome: 'confirmed' });
  await expectLedgerToHold(bed, declared);
});

test('a command is withdrawn although its notice waits behind full slots', async () => {
  const replica = await bed.start(declared, { settings: { PREFETCH: 2 } });
  for (const orderId of ['first', 'o2', 'o3', 'o4']) await place(replica, 'plain', orderId);
  for (const orderId of ['o2', 'o3']) await cancel(replica, `/plain/${orderId}`);
  await letCarrierAnswer();
  expect(calls).toEqual(['ship first', 'ship o4']);
  await expectLedgerToHold(bed, declared);
});

test('a command is withdrawn while its compensation waits for that of another step', async () => {
  const replica = await bed.start(declared);
  const charging = carrier;
  await place(replica, 'plain', 'first');
  const slowCharge = (carrier = Promise.withResolvers());
  await place(replica, 'undone', 'slow');
  await cancel(replica, '/undone/slow');
  carrier = charging;
  await letCarrierAnswer();
  slowCharge.resolve();
  expect(await ending(bed, replica, '/undone/slow')).toMatchObject({ outcome: 'cancelled' });
  expect(calls).toEqual(['ship first', 'charge slow', 'refund slow']);
  await bed.clock.sleep(35_000);
  await expectLedgerToHold(bed, declared);
});

test('a receiver in another process gets the notice by its queue, and tries a failing command no more', async () => {
  const remote = saga(desk, 'remote', { input: order, id: 'orderId' }).step(shop.Ship, { ...SHIP, mayStay: true });
  const office = service(desk, [post('/remote', remote), post('/remote/{id}/cancel', remote.cancel)]);
  const store = service(shop, receivers());
  await bed.start(store);
  const replica = await bed.start(office);
  await place(replica, 'remote', 'failing');
  await cancel(replica, '/remote/failing');
  await bed.clock.sleep(500);
  const tried = calls.length;
  await letCarrierAnswer();
  expect([calls.length, reported()]).toMatchObject([tried, [{ queue: 'shop.ship', effect: 'begun' }]]);
  await expectLedgerToHold(bed, office, store);
});

test('a command that runs all the same, and has no undo, is reported once', async () => {
  const replica = await bed.start(declared);
  await place(replica, 'plain', 'first');
  await cancel(replica, '/plain/first');
  await letCarrierAnswer();
  expect([bed.happened('shop'), reported()]).toMatchObject([['shipped'], [{ message: 'shop.plain:ship:0:first' }]]);
  expect(await replica.metrics.metrics()).toContain('commands_not_undone_total{queue="shop.ship",effect="begun"} 1');
  await expectLedgerToHold(bed, declared);
});

test('a hand-written handler gets no withdrawn command, and one that it has handled is reported', async () => {
  const replica = await bed.start(declared, { settings: { PREFETCH: 1 } });
  for (const orderId of ['first', 'o2']) await place(replica, 'stamped', orderId);
  for (const orderId of ['first', 'o2']) await cancel(replica, `/stamped/${orderId}`);
  await letCarrierAnswer();
  expect([calls, reported()]).toMatchObject([
    ['stamp first'],
    [{ message: 'shop.stamped:stamp:0:first', effect: 'done' }],
  ]);
  await expectLedgerToHold(bed, declared);
});

test.each([
  ['before', []],
  ['after', ['receipt:shop.plain:ship:0:late']],
])("the notice of a cancellation %s retention's horizon leaves the receipts %j", async (when, receipts) => {
  const { store } = (await bed.start(service(shop, receivers(), { retention: '10s' }))).ports;
  const at = bed.clock.now();
  await bed.clock.sleep(20_000);
  await horizonLevel.replace(store!, { before: at + (when === 'before' ? 1 : -1), position: 0, firsts: [] });
  const cancelled = { commandId: 'shop.plain:ship:0:late', at, hasUndo: false, unless: [] };
  const writer = new EventWriter({ ...declared, runtime: bed }, 'late', { correlationid: 'late', causationid: 'late' });
  const notice = writer.message(CommandWithdrawn, toCancelledNotice(shop.Ship.definition.type, cancelled));
  const envelope = { ...notice, subject: 'plain-late' };
  await store!.append([], { tasks: [{ exchange: commandExchange.name, routingKey: shop.Ship.queue, envelope }] });
  await bed.clock.sleep(2_000);
  expect((await store!.listLevels('receipt:', '', 10)).map(({ name }) => name)).toEqual(receipts);
});
