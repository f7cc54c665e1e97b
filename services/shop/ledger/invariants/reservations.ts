import type { InventoryEvent } from '@tradewind/contracts/catalogue.ts';
import { streamName } from '@tradewind/contracts/ids.ts';
import { inventory } from '@tradewind/contracts/inventory.ts';
import { audit } from '@tradewind/ledger/audit.ts';
import { Breaches } from '@tradewind/ledger/breaches.ts';
import type { StateTable } from '@tradewind/ledger/states.ts';
import { describeUnits, move, NO_UNITS, type Units } from '../product-units.ts';

/** The level that inventory keeps of each product, and decides on, is what its reservations and deliveries add up to. */
export const reservationsMatch = audit({
  from: [inventory],
  levels: [streamName.product('')],
  begin(context) {
    const told = context.table<Units>();
    const kept = context.table<string>();
    return {
      on: {
        event: ({ event }) => event && count(told, event),
        level: ({ level: { name, free, held, spent } }) =>
          kept.set(name, describeUnits({ available: free, reserved: held, sold: spent })),
      },
      findings() {
        const breaches = new Breaches();
        let judged = 0;
        for (const [name, level] of kept.entries()) {
          judged += 1;
          const folded = describeUnits(told.get(name) ?? NO_UNITS);
          if (level !== folded) breaches.add(name, `kept is ${level}, but the events say ${folded}`);
        }
        // Before its first start in this version, a store keeps none.
        if (judged > 0)
          for (const [name] of told.entries()) if (!kept.get(name)) breaches.add(name, 'nothing is kept of it');
        const says = "reservations' units equal the products' units";
        return [
          { name: 'reservations-match-products', kind: 'always', says, breaches, judged, of: 'products', inFlight: 0 },
        ];
      },
    };
  },
});

function count(told: StateTable<Units>, event: InventoryEvent): void {
  const add = (type: Parameters<typeof move>[1], { productId, quantity }: { productId: string; quantity: number }) => {
    const name = streamName.product(productId);
    told.set(name, move(told.get(name) ?? NO_UNITS, type, quantity));
  };
  switch (event.type) {
    case 'ProductRegistered':
      return add('StockReceived', { productId: event.data.productId, quantity: 0 });
    case 'StockReceived':
      return add(event.type, event.data);
    case 'StockReserved':
    case 'StockReleased':
    case 'StockSold':
      return event.data.lines.forEach((line) => add(event.type, line));
    default:
  }
}
