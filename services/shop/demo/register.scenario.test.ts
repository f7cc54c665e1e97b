import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { RetryingClient } from '@tradewind/client/client.ts';
import { RunningPlatform } from '../../../test/harness/running-platform.ts';
import { registerWorkload } from './register.ts';
import { createWorkload } from './workload.ts';

jest.setTimeout(60_000);

let running: RunningPlatform;
let client: RetryingClient;
beforeAll(async () => {
  running = await RunningPlatform.start();
  client = new RetryingClient({
    origin: () => running.platform.origin,
    token: () => running.token('operator'),
    retryWindowMs: 10_000,
  });
});
afterAll(async () => {
  await client.close();
  await running.stop();
});

test('each run gives its customers the credit of its own seed, whatever earlier runs gave them', async () => {
  for (const [run, seed] of [1, 2, 1].entries()) {
    const plan = createWorkload(seed, { products: 5, customers: 12, orders: 1 });
    await registerWorkload(client, plan, `run-${run}`, () => undefined);
    for (const { customerId, creditLimit } of plan.customers)
      expect(
        (await running.request<{ available: { amount: number } }>('GET', `/customers/${customerId}`)).body.available
          .amount,
      ).toBe(creditLimit);
  }
});
