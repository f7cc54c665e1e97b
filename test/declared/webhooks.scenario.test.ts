import { expect, test } from '@jest/globals';
import { simulate } from 'tradewind/testing';

test('a workload delivers signed webhooks, and each has one effect under faults', async () => {
  const { seen } = await simulate(new URL('till/system.ts', import.meta.url), { seeds: 5 });
  expect(seen['till.Noted']).toBeGreaterThan(0);
  expect(seen['till.Paid']).toBe(2 * (seen['POST /sales 202'] ?? NaN));
}, 60_000);
