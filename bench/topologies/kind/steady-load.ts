import { registerWorkload } from '@tradewind/shop/demo/register.ts';
import { createWorkload } from '@tradewind/shop/demo/workload.ts';
import type { LoadOptions } from '@tradewind/shop/load/open-loop-load.ts';
import type { Shop } from './installation.ts';

/** Registers products whose stock does not run out, and customers. @returns the options of steady loads for them. */
export async function prepareSteadyLoad(
  { origin, token, client }: Shop,
  run: string,
): Promise<Omit<LoadOptions, 'run' | 'perSecond'>> {
  const plan = createWorkload(1, { products: 50, customers: 20, orders: 1_000_000 });
  for (const product of plan.products) product.stock = 100_000;
  await registerWorkload(client, plan, run, () => undefined);
  return { origin, token, plan, persist: 120_000 };
}
