import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { aggregate, contract, get, id, post, saga, service, worker, z, type Part } from 'tradewind';
import { ending, expectLedgerToHold } from '../../../test/harness/endings.ts';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';

const order = z.object({ orderId: id });
const shop = contract('shop', {
  commands: { Hold: order, Free: order, Pay: order, Revoke: order },
  events: { Held: order, Freed: order, Paid: order, Declined: order, Revoked: order },
});

let bed: SystemTestBed;
let calls: string[];
/** The call of this step is answered only when the test says so. */
let slow: { step: string } & PromiseWithResolvers<void>;

beforeEach(() => void ([bed, calls, slow] = [new SystemTestBed(), [], { step: 'pay', ...Promise.withResolvers() }]));
afterEach(() => (slow.resolve(), bed.stop()));

async function perform(step: string): Promise<void> {
  calls.push(step);
  if (step === slow.step) await slow.promise;
}

const answers = { declined: shop.Declined, odd: shop.Held };
const receivers = [
  worker(shop.Hold, { run: (data) => perform('hold').then(() => shop.Held(data)) }),
  worker(shop.Free, { run: (data) => perform('free').then(() => shop.Freed(data)) }),
  worker(shop.Pay, {
    run: (data) => perform('pay').then(() => (new Map(Object.entries(answers)).get(data.orderId) ?? shop.Paid)(data)),
  }),
  aggregate(shop, 'revocation', { id: 'orderId', initial: {}, decide: { Revoke: shop.Revoked }, evolve: {} }),
  post('/revocations', shop.Revoke),
];

const begin = (name = 'order') => saga(shop, name, { input: order, id: 'orderId' });
const held = begin().step(shop.Hold, { done: shop.Held }).undo(shop.Free, { done: shop.Freed });
const PAY = { done: shop.Paid, rejected: shop.Declined };
const PIVOT = { ...PAY, pivot: true };
const paying = held.step(shop.Pay, PIVOT).cancelOn(shop.Revoked, ({ orderId }) => ({ id: orderId, reason: 'revoked' }));

const shopWith = (...parts: Part[]) => service(shop, [...receivers, ...parts]);
const serving = (each: typeof paying) =>
  shopWith(post('/orders', each), post('/orders/{id}/cancel', each.cancel), get('/orders/{id}', each));
const declared = serving(paying);

async function place(orderId: string, release = declared): Promise<Replica> {
  const replica = await bed.start(release);
  await bed.request(replica, 'POST /orders', { body: { orderId } });
  await bed.clock.sleep(500);
  return replica;
}

test.each([
  ['o1', 'confirmed', ['hold', 'pay']],
  ['declined', 'cancelled', ['hold', 'pay', 'free']],
])('once the pivot of %s is sent, only its answer decides: %s', async (orderId, outcome, expected) => {
  const replica = await place(orderId);
  const refused = await bed.request(replica, `POST /orders/${orderId}/cancel`);
  expect(refused).toMatchObject({ status: 409, body: { code: 'saga-at-pivot' } });
  await bed.request(replica, 'POST /revocations', { body: { orderId } });
  await bed.clock.sleep(2_000);
  slow.resolve();
  expect(await ending(bed, replica, `/orders/${orderId}`)).toMatchObject({ outcome });
  expect(calls).toEqual(expected);
  await expectLedgerToHold(bed, declared);
});

test('before its pivot, a saga can be cancelled', async () => {
  slow.step = 'hold';
  const replica = await place('o1');
  expect((await bed.request(replica, 'POST /orders/o1/cancel')).status).toBe(202);
  slow.resolve();
  expect(await ending(bed, replica, '/orders/o1')).toMatchObject({ outcome: 'cancelled' });
  expect(calls).toEqual(['hold', 'free']);
});

test('an answer that the pivot does not list leaves its saga open', async () => {
  slow.resolve();
  const replica = await place('odd');
  await bed.clock.sleep(120_000);
  expect((await bed.request(replica, 'GET /orders/odd')).body).toMatchObject({ status: 'running', steps: ['pay'] });
  expect(calls).toEqual(['hold', 'pay']);
});

test('a step that becomes the pivot guards the sagas that are open', async () => {
  await place('o1', serving(held.step(shop.Pay, { ...PAY, mayStay: true })));
  const next = await bed.start(declared);
  expect((await bed.request(next, 'POST /orders/o1/cancel')).status).toBe(409);
  slow.resolve();
  expect(await ending(bed, next, '/orders/o1')).toMatchObject({ outcome: 'confirmed' });
});

const FREE = { name: 'back', done: shop.Freed };
const payout = begin('payout').step(shop.Pay, PIVOT);
const always = () => true;

test.each<[string, () => Part]>([
  ['the step pay of the saga order has no undo', () => held.step(shop.Pay, PAY)],
  ['the step pay of the saga order has no undo', () => held.step(shop.Pay, PAY).wait('1s')],
  ['the step pay of the saga order has no undo', () => held.step(shop.Pay, PAY).confirm()],
  ['has no undo', () => held.step(shop.Pay, PAY).undo(shop.Free, { ...FREE, retired: true })],
  ['has no undo', () => held.branch('if', { when: always, then: (arm) => arm.step(shop.Pay, PAY) })],
  ['after it, or pivot: true if', () => held.step(shop.Pay, PAY)],
  ['after it, or mayStay', () => held.step(shop.Pay, { ...PAY, each: (input) => [input] })],
  [
    'after it, or mayStay',
    () => held.repeat('try', (round) => round.step(shop.Pay, PAY), { until: always, atMost: 2 }),
  ],
  ['remove timeout and attempts', () => held.step(shop.Pay, { ...PIVOT, timeout: '1m' })],
  ['remove timeout and attempts', () => held.step(shop.Pay, { ...PIVOT, attempts: 5 })],
  ['remove alongside', () => held.step(shop.Pay, { ...PIVOT, alongside: true })],
  ['has a list', () => held.step(shop.Pay, { ...PIVOT, each: (input) => [input] })],
  ['is in a repeat', () => held.repeat('try', (round) => round.step(shop.Pay, PIVOT), { until: always, atMost: 2 })],
  ['comes after confirm()', () => held.confirm().step(shop.Pay, PIVOT)],
  ['follows a pivot', () => paying.undo(shop.Free, FREE)],
  ['put .confirm() before it', () => paying.wait('1s')],
  ['put this child after confirm()', () => held.child(payout)],
])('a saga is refused with "%s"', (message, declare) => expect(() => shopWith(declare())).toThrow(message));

test('a pivot may end each arm of a branch, and a child after the confirmation', () => {
  const branched = held
    .branch('if', {
      when: always,
      then: (arm) => arm.step(shop.Pay, PIVOT),
      otherwise: (arm) => arm.step(shop.Pay, { ...PIVOT, name: 'pay-later' }),
    })
    .confirm()
    .child(payout, { tolerated: true });
  expect(shopWith(branched).parts).toContain(payout);
});
