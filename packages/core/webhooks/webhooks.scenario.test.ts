import { expect, test } from '@jest/globals';
import { simulate } from 'tradewind/testing';

test('a workload delivers signed webhooks, and each has one effect under faults', async () => {
  const { seen } = await simulate(new URL('../../../test/systems/till/system.ts', import.meta.url), { seeds: 5 });
  expect(seen['till.Noted']).toBeGreaterThan(0);
  expect(seen['till.Paid']).toBe(2 * (seen['POST /sales 202'] ?? NaN));
}, 60_000);

const POSTROOM = new URL('../../../test/systems/postroom/system.ts', import.meta.url);

test('a simulated port sends its webhook, sometimes twice, and each of its messages has one effect under faults', async () => {
  const { seen } = await simulate(POSTROOM, { seeds: 5 });
  expect(seen['postroom.Clicked']).toBe(15);
  expect(seen['POST /webhooks/mail 200']).toBeGreaterThan(15);
}, 60_000);

test('a port whose webhook is never taken fails the simulation', async () => {
  await expect(
    simulate(new URL('../../../test/systems/postroom/astray.ts', import.meta.url), { seeds: 1 }),
  ).rejects.toThrow('/webhooks/other is answered with 404');
}, 60_000);
