import { expect, test } from '@jest/globals';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { waitUntilSettled } from '@tradewind/upkeep/ledger/wait.ts';
import { checkShop } from './conformance/check-shop.ts';
import { append, sampleRun, SAMPLE_TIME, type SampleRun } from './conformance/sample-run.ts';
import { sampleSources } from './conformance/sample-sources.ts';

const checkRun = (run: SampleRun) => checkShop(sampleSources(run), { now: SAMPLE_TIME });

/** Creates a fake clock that calls `meanwhile` during each sleep. */
function clockWith(meanwhile: (now: number) => void): Clock & { slept: number } {
  const clock = {
    slept: 0,
    now: () => SAMPLE_TIME + clock.slept,
    elapsed: () => clock.slept,
    sleep(ms: number) {
      clock.slept += ms;
      meanwhile(clock.slept);
      return Promise.resolve();
    },
    after: () => () => undefined,
  };
  return clock;
}

function cancelFlying(run: SampleRun): void {
  const orderId = 'o-flying';
  append(run, 'orders', `order-${orderId}`, [
    { type: 'OrderCancelled', data: { orderId, customerId: 'c-1', reason: 'requested-by-customer' } },
  ]);
  append(run, 'customers', 'customer-c-1', [
    { type: 'CreditReleased', data: { orderId, customerId: 'c-1', amount: { amount: 2_500, currency: 'EUR' } } },
  ]);
  append(run, 'orders', `saga-${orderId}`, [{ type: 'SagaEnded', data: { orderId, outcome: 'cancelled' } }]);
  run.notifications.push({ orderId, kind: 'order-cancelled', at: SAMPLE_TIME });
}

test('what is in flight is waited for', async () => {
  const run = sampleRun();
  const clock = clockWith((slept) => {
    if (slept === 1_500) cancelFlying(run);
  });
  const result = await waitUntilSettled(() => checkRun(run), { clock, waitMs: 60_000 });
  expect(result).toMatchObject({ holds: true, inFlight: 0, orders: { cancelled: 3 } });
  expect(clock.slept).toBe(1_500);
});

test('waiting ends when its time is over', async () => {
  const clock = clockWith(() => undefined);
  expect(await waitUntilSettled(() => checkRun(sampleRun()), { clock, waitMs: 1_200 })).toMatchObject({
    holds: true,
    inFlight: 1,
  });
  expect(clock.slept).toBe(1_200);
});

test('a breach is not waited on', async () => {
  const run = sampleRun();
  run.notifications.splice(0);
  const clock = clockWith(() => undefined);
  expect((await waitUntilSettled(() => checkRun(run), { clock, waitMs: 60_000 })).holds).toBe(false);
  expect(clock.slept).toBe(0);
});
