import { expect, test } from '@jest/globals';
import { simulate } from 'tradewind/testing';

// The worker has one attempt, so a failed question that counted would leave a dead letter.
test('questions that are delayed and fail are all answered in the end', async () => {
  const { seen } = await simulate(new URL('../../../test/systems/cinema/system.ts', import.meta.url), { seeds: 5 });
  expect(seen['tickets.Ordered']).toBeGreaterThan(0);
  expect(seen['tickets.Priced']).toBe(seen['tickets.Ordered']);
}, 60_000);
