import { streamName } from '@tradewind/contracts/ids.ts';
import { inventory } from '@tradewind/contracts/inventory.ts';
import { invariant } from '@tradewind/upkeep/ledger/invariant.ts';
import { describeUnits, move, NO_UNITS } from '../product-units.ts';

/**
 * The invariant on each product's stock, checked after each event. Events only move units between counts, or add them
 * to both sides of the equation, so only a negative count can break it.
 */
export const stockAddsUp = invariant('stock received = available + reserved + sold + written off, nothing negative', {
  name: 'stock-adds-up',
  of: 'products',
  from: [inventory],
  key: (data) => ('lines' in data ? data.lines : [data]).map(({ productId }) => streamName.product(productId)),
  initial: NO_UNITS,
  on: {
    ProductRegistered: (units) => units,
    StockReceived: (units, { quantity }) => move(units, 'StockReceived', quantity),
    StockWrittenOff: (units, { quantity }) => move(units, 'StockWrittenOff', quantity),
    StockReserved: (units, { lines }, { key }) => move(units, 'StockReserved', quantityOf(key, lines)),
    StockReleased: (units, { lines }, { key }) => move(units, 'StockReleased', quantityOf(key, lines)),
    StockSold: (units, { lines }, { key }) => move(units, 'StockSold', quantityOf(key, lines)),
    StockReturned: (units, { lines }, { key }) => move(units, 'StockReturned', quantityOf(key, lines)),
  },
  always: true,
  holds: (units) =>
    Math.min(units.available, units.reserved, units.sold) >= 0 || `${describeUnits(units)}: nothing may be negative`,
});

function quantityOf(key: string, lines: { productId: string; quantity: number }[]): number {
  return lines.reduce(
    (sum, { productId, quantity }) => (streamName.product(productId) === key ? sum + quantity : sum),
    0,
  );
}
