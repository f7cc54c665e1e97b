import { expect, test } from '@jest/globals';
import { formatCheckResult } from '@tradewind/upkeep/ledger/format.ts';
import { checkShop } from './conformance/check-shop.ts';
import { sampleRun, SAMPLE_TIME } from './conformance/sample-run.ts';
import { sampleSources } from './conformance/sample-sources.ts';

test('a result is a line an invariant, the orders, and the conclusion', async () => {
  const result = await checkShop(sampleSources(sampleRun()), { now: SAMPLE_TIME });
  const lines = formatCheckResult(result).split('\n');
  expect(lines).toHaveLength(result.invariants.length + 3);
  expect(lines[0]).toBe(
    '✓ streams-gap-free                           19 streams  the versions of each stream have no gap',
  );
  expect(lines).toContain(
    "✓ sagas-end                                    3 orders  each saga ends once, with its order's outcome  in flight 1",
  );
  expect(lines.slice(-3)).toEqual([
    '',
    '4 orders: 1 confirmed, 2 cancelled (stock-rejected 1, step-timed-out 1), 1 in flight. Duplicates delivered: 0.',
    'The ledger holds so far; the rest is in flight.',
  ]);
});

test('a breach names what broke on its one line', async () => {
  const run = sampleRun();
  run.notifications.splice(0);
  const lines = formatCheckResult(await checkShop(sampleSources(run), { now: SAMPLE_TIME })).split('\n');
  expect(lines.filter((line) => line.startsWith('✗'))).toEqual([
    '✗ notifications-match                          3 orders  3 breaches: o-sold: is confirmed, but the customer was not told; o-short: is cancelled, but the customer was not told; o-late: is cancelled, but the customer was not told  in flight 1',
  ]);
  expect(lines.at(-1)).toBe('The ledger is broken: notifications-match.');
});

test('of many breaches the first are shown and the rest are counted', async () => {
  const acknowledged = () => Array.from({ length: 1_200 }, (_, index) => `lost-${index}`);
  const text = formatCheckResult(await checkShop(sampleSources(sampleRun()), { now: SAMPLE_TIME, acknowledged }));
  expect(text).toContain(
    '1,200 breaches: lost-0: was acknowledged, but does not exist; lost-1: was acknowledged, but does not exist; lost-2: was acknowledged, but does not exist; and 1,197 more',
  );
});

test('an order with parked records is in flight, and counted on a line of its own', async () => {
  const run = sampleRun();
  async function* setAside() {
    for (const offset of [0, 1])
      yield {
        group: 'order-history.view.orders.v1',
        key: 'orders/o-sold',
        state: 'parked' as const,
        topic: 'tradewind.orders',
        partition: 0,
        offset,
      };
  }
  const result = await checkShop({ ...sampleSources(run), setAside }, { now: SAMPLE_TIME });
  expect(result).toMatchObject({
    holds: true,
    parkedRecords: [{ group: 'order-history.view.orders.v1', orders: 1, records: 2 }],
  });
  expect(result.invariants.find(({ name }) => name === 'views-equal-their-fold')).toMatchObject({ inFlight: 1 });
  expect(formatCheckResult(result).split('\n').at(-2)).toBe(
    'Parked by order-history.view.orders.v1: 2 records of 1 order, in flight until redriven (tradewind parked list).',
  );
});
