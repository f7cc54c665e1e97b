import { createWorkload, type Workload } from '../demo/workload.ts';

const SIZE = { products: 200, customers: 100, orders: 10_000_000 };
const SCARCE = 150;
const PLENTY = 1_000;

/**
 * Creates a workload with enough stock for a long run, except for one product in 200, so that some orders are rejected.
 */
export function createLongWorkload(seed: number): Workload {
  const { products, customers, steps } = createWorkload(seed, SIZE);
  return {
    customers,
    steps,
    products: products.map((each, at) => (at === SCARCE ? each : { ...each, stock: each.stock * PLENTY })),
  };
}
