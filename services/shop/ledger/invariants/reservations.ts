import type { Level } from '@tradewind/event-store/port.ts';
import { Breaches, type Invariant } from '../invariant.ts';
import type { ProductUnits } from '../product-units.ts';

const PREFIX = 'product-';

/** What inventory keeps of each product, and decides on, is what its reservations and deliveries add up to. */
export class ReservationsMatch implements Invariant {
  readonly name = 'reservations-match-products';
  readonly kind = 'always';
  readonly says = "reservations' units equal the products' units";
  readonly #products: ProductUnits;
  readonly #kept = new Map<string, Level>();

  readonly on = {
    level: ({ level }: { level: Level }) => {
      if (level.name.startsWith(PREFIX)) this.#kept.set(level.name.slice(PREFIX.length), level);
    },
  };

  constructor(products: ProductUnits) {
    this.#products = products;
  }

  findings() {
    const breaches = new Breaches();
    for (const [id, level] of this.#kept) {
      const kept = describe(level.free, level.held, level.spent);
      const { available, reserved, sold } = this.#products.get(id) ?? { available: 0, reserved: 0, sold: 0 };
      const told = describe(available, reserved, sold);
      if (kept !== told) breaches.add(`${PREFIX}${id}`, `kept is ${kept}, but the events say ${told}`);
    }
    // Before its first start in this version, a store keeps none.
    if (this.#kept.size > 0)
      for (const [id] of this.#products.all())
        if (!this.#kept.has(id)) breaches.add(`${PREFIX}${id}`, 'nothing is kept of it');
    return { breaches, judged: this.#kept.size, of: 'products', inFlight: 0 };
  }
}

function describe(available: number, reserved: number, sold: number): string {
  return `available ${available}, reserved ${reserved}, sold ${sold}`;
}
