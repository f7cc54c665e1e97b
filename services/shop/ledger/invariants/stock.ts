import { Breaches, type Invariant } from '../invariant.ts';
import type { ProductUnits } from '../product-units.ts';

/** For each product, after each event: received = available + reserved + sold, and nothing is negative. */
export function stock(products: ProductUnits): Invariant {
  return {
    name: 'stock-adds-up',
    kind: 'always',
    says: 'stock received = available + reserved + sold, nothing negative',
    on: {},
    findings() {
      const breaches = new Breaches();
      for (const [id, { received, available, reserved, sold, negative }] of products.all())
        if (negative !== undefined) breaches.add(`product-${id}`, `${negative}: nothing may be negative`);
        else if (received !== available + reserved + sold)
          breaches.add(
            `product-${id}`,
            `received ${received}, but available ${available} + reserved ${reserved} + sold ${sold}`,
          );
      return { breaches, judged: products.size, of: 'products', inFlight: 0 };
    },
  };
}
