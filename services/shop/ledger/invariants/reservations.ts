import type { InventoryEvent } from '@tradewind/contracts/catalogue.ts';
import { streamName } from '@tradewind/contracts/ids.ts';
import { inventory } from '@tradewind/contracts/inventory.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { formatMoney } from '@tradewind/messages/format-money.ts';
import type { Money } from '@tradewind/messages/money.ts';
import { audit } from '@tradewind/upkeep/ledger/audit.ts';
import type { StateTable } from '@tradewind/upkeep/ledger/tables.ts';
import { describeUnits, move, NO_UNITS, type Units } from '../product-units.ts';

/** The data that a product's level holds besides its units. */
interface Listing {
  name?: string;
  price?: Money;
  writtenOff?: number;
}

type Product = Omit<Units, 'received'> & Listing;

/** Checks that each product's level, on which inventory decides, has the units, name and price that its events give. */
export const reservationsMatch = audit({
  from: [inventory],
  levels: [streamName.product('')],
  resumable: true,
  begin(context) {
    const told = context.keep<Units>('units');
    const listed = context.keep<Listing>('listings');
    const kept = context.table<Product>();
    return {
      on: {
        event({ event }) {
          if (!event) return;
          count(told, event);
          list(listed, event);
        },
        level: ({ level: { name, free, held, spent, data } }) =>
          kept.set(name, { ...(asRecord(data) as Listing), available: free, reserved: held, sold: spent }),
      },
      findings() {
        const breaches = context.breaches();
        let judged = 0;
        for (const [name, level] of kept.entries()) {
          judged += 1;
          const folded = { ...(told.get(name) ?? NO_UNITS), ...listed.get(name) };
          const [has, due] = [describe(level), describe(folded)];
          if (has !== due) breaches.add(name, `kept is ${has}, but the events say ${due}`, difference(level, folded));
        }
        // A store that has not been migrated yet has no levels, which is no breach.
        if (judged > 0)
          for (const [name] of told.entries()) if (!kept.get(name)) breaches.add(name, 'nothing is kept of it');
        const says = 'each product has the units, name and price that its events give';
        return [
          { name: 'reservations-match-products', kind: 'always', says, breaches, judged, of: 'products', inFlight: 0 },
        ];
      },
    };
  },
});

function describe(product: Product): string {
  return `${describeUnits(product)}, written off ${product.writtenOff ?? 0}, ${describeListing(product)}`;
}

function describeListing({ name, price }: Listing): string {
  return price ? `${JSON.stringify(name)} at ${formatMoney(price)}` : 'no price';
}

/**
 * Returns the difference between a product's stored level and the fold of its events. Unlike the counts themselves, the
 * difference stays the same while the product goes on selling.
 */
function difference(level: Product, folded: Product): string {
  const counts = (['available', 'reserved', 'sold', 'writtenOff'] as const).map(
    (each) => (level[each] ?? 0) - (folded[each] ?? 0),
  );
  const listings = new Set([level, folded].map(describeListing));
  return JSON.stringify([counts, listings.size > 1 ? [...listings] : []]);
}

function list(listed: StateTable<Listing>, { type, data }: InventoryEvent): void {
  if (type !== 'ProductRegistered' && type !== 'ProductChanged' && type !== 'StockWrittenOff') return;
  const key = streamName.product(data.productId);
  const before = listed.get(key) ?? {};
  const change =
    type === 'StockWrittenOff'
      ? { writtenOff: (before.writtenOff ?? 0) + data.quantity }
      : { name: data.name, price: data.price };
  listed.set(key, { ...before, ...change });
}

function count(told: StateTable<Units>, event: InventoryEvent): void {
  const add = (type: Parameters<typeof move>[1], { productId, quantity }: { productId: string; quantity: number }) => {
    const name = streamName.product(productId);
    told.set(name, move(told.get(name) ?? NO_UNITS, type, quantity));
  };
  switch (event.type) {
    case 'ProductRegistered':
      return add('StockReceived', { productId: event.data.productId, quantity: 0 });
    case 'StockReceived':
    case 'StockWrittenOff':
      return add(event.type, event.data);
    case 'StockReserved':
    case 'StockReleased':
    case 'StockSold':
    case 'StockReturned':
      return event.data.lines.forEach((line) => add(event.type, line));
    default:
  }
}
