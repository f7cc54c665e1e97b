import { expect, test } from '@jest/globals';
import { VirtualClock } from '../../test/harness/virtual-clock.ts';
import { Readiness } from './readiness.ts';

const PATIENT = { readyForMs: 1_000 };

function setUp() {
  const clock = new VirtualClock();
  const reasons: string[] = [];
  return { clock, reasons, readiness: new Readiness({ unreadyReasons: () => Promise.resolve([...reasons]) }, clock) };
}

test('a service that was found ready counts as ready for as long as the caller allows', async () => {
  const { clock, reasons, readiness } = setUp();
  expect(await readiness.unreadyReasons(PATIENT)).toEqual([]);
  reasons.push('store-unavailable');
  await clock.sleep(999);
  expect(await readiness.unreadyReasons(PATIENT)).toEqual([]);
  await clock.sleep(1);
  expect(await readiness.unreadyReasons(PATIENT)).toEqual(['store-unavailable']);
});

test('what anybody found missing counts for all, and so does its return', async () => {
  const { reasons, readiness } = setUp();
  await readiness.unreadyReasons(PATIENT);
  reasons.push('store-unavailable');
  expect(await readiness.unreadyReasons()).toEqual(['store-unavailable']);
  expect(await readiness.unreadyReasons(PATIENT)).toEqual(['store-unavailable']);
  reasons.pop();
  expect(await readiness.unreadyReasons(PATIENT)).toEqual([]);
});

test.each([
  [600, 750],
  [5_000, 2_000],
])('with an outage that ends after %i ms, a probe waits %i ms', async (outageMs, waitedMs) => {
  const clock = new VirtualClock();
  const begun = clock.elapsed();
  const readiness = new Readiness(
    { unreadyReasons: async () => (clock.elapsed() - begun < outageMs ? ['store-unavailable'] : []) },
    clock,
  );
  await readiness.unreadyReasons();
  let waited: number | undefined;
  void readiness.untilReady(2_000, AbortSignal.abort()).then(() => (waited = clock.elapsed() - begun));
  await clock.until(() => waited !== undefined);
  expect(waited).toBe(waitedMs);
});
