import type { DomainEvent } from '@tradewind/contracts/catalogue.ts';
import type { Handlers } from './invariant.ts';

export interface Units {
  received: number;
  available: number;
  reserved: number;
  sold: number;
  /** What was negative first, if anything ever was. */
  negative?: string;
}

type Factors = { [Name in keyof Omit<Units, 'negative'>]?: 1 | -1 };

/** Counts the units of each product from the events of inventory. */
export class ProductUnits {
  readonly #products = new Map<string, Units>();

  readonly on: Handlers = { event: ({ event }) => this.#event(event) };

  get size(): number {
    return this.#products.size;
  }

  all(): Iterable<[productId: string, units: Units]> {
    return this.#products;
  }

  get(productId: string): Units | undefined {
    return this.#products.get(productId);
  }

  #event(event: DomainEvent | undefined): void {
    switch (event?.type) {
      case 'ProductRegistered':
        this.#product(event.data.productId);
        return;
      case 'StockReceived':
        return this.#move([event.data], { received: 1, available: 1 });
      case 'StockReserved':
        return this.#move(event.data.lines, { available: -1, reserved: 1 });
      case 'StockReleased':
        return this.#move(event.data.lines, { available: 1, reserved: -1 });
      case 'StockSold':
        return this.#move(event.data.lines, { reserved: -1, sold: 1 });
      default:
    }
  }

  #move(lines: { productId: string; quantity: number }[], by: Factors): void {
    for (const { productId, quantity } of lines) {
      const product = this.#product(productId);
      product.received += quantity * (by.received ?? 0);
      product.available += quantity * (by.available ?? 0);
      product.reserved += quantity * (by.reserved ?? 0);
      product.sold += quantity * (by.sold ?? 0);
      if (product.available < 0 || product.reserved < 0)
        product.negative ??= `available ${product.available}, reserved ${product.reserved}, sold ${product.sold}`;
    }
  }

  #product(id: string): Units {
    let product = this.#products.get(id);
    if (!product) this.#products.set(id, (product = { received: 0, available: 0, reserved: 0, sold: 0 }));
    return product;
  }
}
