import { afterEach, expect, test } from '@jest/globals';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import { createMemoryChargeStore } from './memory/charge-store.ts';
import { createSimulatedProvider, type SimulatedProvider } from './simulated.ts';

const charge = (paymentMethod: string, key = 'k') => ({
  key,
  orderId: 'one',
  amount: { amount: 700, currency: 'EUR' },
  paymentMethod,
});
let provider: SimulatedProvider;
afterEach(() => provider.close());

function open() {
  const clock = new VirtualClock();
  const book = createMemoryChargeStore();
  provider = createSimulatedProvider({ book, clock, random: seededRandom(1) });
  const heard: string[] = [];
  provider.onCallback(async (body) => void heard.push(body));
  return { clock, book, heard, opened: provider };
}

test('the same key is charged once and gets the first answer, even after its refund', async () => {
  const { book, opened } = open();
  const first = await opened.charge(charge('card-ok'));
  expect(first).toMatchObject({ status: 'taken' });
  expect(await opened.charge(charge('card-ok'))).toEqual(first);
  expect(await opened.refund('k')).toMatchObject({ status: 'refunded', amount: { amount: 700 } });
  expect(await opened.refund('k')).toMatchObject({ status: 'refunded' });
  expect(await opened.charge(charge('card-ok'))).toEqual(first);
  expect(await opened.lookup('k')).toMatchObject({ status: 'refunded', amount: { amount: 700 } });
  expect(await book.find('k')).toMatchObject({ charges: 1, refunds: 1 });
});

test('a refund of nothing closes the key, and the late charge takes nothing', async () => {
  const { book, opened } = open();
  expect(await opened.lookup('k')).toEqual({ status: 'none' });
  expect(await opened.refund('k')).toEqual({ status: 'nothing-taken' });
  expect(await opened.charge(charge('card-ok'))).toEqual({ status: 'closed' });
  expect(await opened.lookup('k')).toEqual({ status: 'closed' });
  expect(await book.find('k')).toMatchObject({ charges: 0 });
});

test('a declined card takes nothing, and gives nothing back', async () => {
  const { opened } = open();
  expect(await opened.charge(charge('card-declined'))).toEqual({ status: 'declined', reason: 'card-declined' });
  expect(await opened.refund('k')).toEqual({ status: 'nothing-taken' });
});

test('a slow card takes two seconds', async () => {
  const { clock, opened } = open();
  const began = clock.now();
  expect(await opened.charge(charge('card-slow'))).toMatchObject({ status: 'taken' });
  expect(clock.now() - began).toBeGreaterThanOrEqual(2_000);
});

test('a late card takes the money at once, answers a repeat before its first call, and calls back', async () => {
  const { clock, heard, opened } = open();
  const [began, late] = [clock.now(), charge('card-late', 'payment-one')];
  const first = opened.charge(late);
  await clock.sleep(3_000);
  const repeated = await opened.charge(late);
  expect(clock.now() - began).toBeLessThan(4_000);
  expect(await first).toEqual(repeated);
  await clock.sleep(10_000);
  expect(heard).toEqual(['payment-one']);
  expect(await opened.readCallback({ body: Buffer.from('payment-one'), headers: {} })).toMatchObject({
    orderId: 'one',
    amount: { amount: 700 },
    outcome: { status: 'taken' },
  });
});

test('a card may call back twice, with one id', async () => {
  const { clock, heard, opened } = open();
  await opened.charge(charge('card-twice'));
  await clock.until(() => heard.length === 2);
  expect(heard[1]).toEqual(heard[0]);
});

test('a callback that is not taken comes again', async () => {
  const { clock, opened } = open();
  let calls = 0;
  provider.onCallback(async () => {
    calls += 1;
    if (calls < 3) throw new Error('not now');
  });
  await opened.charge(charge('card-late')).catch(() => undefined);
  await clock.until(() => calls === 3);
});

test('an unavailable provider turns the first calls away, without effect, then works', async () => {
  const { opened } = open();
  for (let call = 0; call < 2; call += 1)
    await expect(opened.charge(charge('card-unavailable'))).rejects.toMatchObject({
      code: 'provider-unavailable',
      canRetry: true,
    });
  expect(await opened.lookup('k')).toEqual({ status: 'none' });
  expect(await opened.charge(charge('card-unavailable'))).toMatchObject({ status: 'taken' });
});

test('a refund that is refused stays refused until someone allows it', async () => {
  const { opened } = open();
  await opened.charge(charge('card-refund-fails-17'));
  for (let call = 0; call < 2; call += 1)
    await expect(opened.refund('k')).rejects.toMatchObject({ code: 'refund-refused', canRetry: false });
  await provider.allowRefund('k');
  expect(await opened.refund('k')).toMatchObject({ status: 'refunded' });
});

test('the same seed gives the same references', async () => {
  const first = await open().opened.charge(charge('card-ok'));
  const second = await open().opened.charge(charge('card-ok'));
  expect(second).toEqual(first);
});
