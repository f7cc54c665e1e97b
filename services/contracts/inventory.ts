import { z } from 'zod';
import { contract } from '@tradewind/messages/contract.ts';
import { orderId, productId, quantity, refundId } from './ids.ts';
import { money } from '@tradewind/messages/money.ts';

const lines = z.array(z.strictObject({ productId, quantity })).max(15);
const stock = z.strictObject({ orderId, lines: lines.min(1) });
const returned = z.strictObject({ refundId, orderId, lines });
const listing = z.strictObject({ productId, name: z.string().min(1).max(200), price: money });
const ofProduct = z.strictObject({ productId, orderId, quantity });

/**
 * The contract of inventory, which has two kinds of stream. A reservation's stream (`reservation-{order}`) says what
 * happened to an order's stock. A product's stream (`product-{product}`) has its registration, changes, deliveries and
 * write-offs.
 */
export const inventory = contract('inventory', {
  commands: {
    ReserveStock: { type: 'tradewind.stock.reserve', schema: stock, summary: 'Set all lines aside, or none.' },
    ReleaseStock: { type: 'tradewind.stock.release', schema: stock, summary: 'Give reserved stock back.' },
    SellStock: { type: 'tradewind.stock.sell', schema: stock, summary: 'Turn reserved stock into sold stock.' },
    ReturnStock: { schema: returned, summary: 'Make sold units available again for a refund.' },
    CatalogueChanged: {
      type: 'tradewind.catalogue.changed',
      schema: z.strictObject({ productIds: z.array(productId).max(1000) }),
      summary: 'Broadcast: caches of these products are stale.',
      exchange: { name: 'tradewind.broadcast', kind: 'fanout' },
    },
  },
  events: {
    ProductRegistered: {
      type: 'tradewind.product.registered',
      schema: listing,
      summary: 'A product can be ordered, at this price.',
    },
    ProductChanged: {
      schema: listing,
      summary: 'The product now has this name and price. Orders that were placed keep theirs.',
    },
    StockReceived: {
      type: 'tradewind.stock.received',
      schema: z.strictObject({ productId, quantity: z.int().min(1).max(1_000_000) }),
      summary: 'Units arrived and are available.',
    },
    StockWrittenOff: {
      schema: z.strictObject({
        productId,
        quantity: z.int().min(1).max(1_000_000),
        reason: z.string().max(400).optional(),
      }),
      summary: 'Available units are lost, broken or were never there.',
    },
    StockReserved: {
      type: 'tradewind.stock.reserved',
      schema: z.strictObject({ orderId, lines }),
      summary: 'Every line of the order is set aside.',
    },
    StockRejected: {
      type: 'tradewind.stock.rejected',
      schema: z.strictObject({
        orderId,
        reason: z.enum(['product-unknown', 'stock-insufficient', 'released-before-reserved']),
        productIds: z.array(productId).max(15),
      }),
      summary: 'Nothing was set aside, and why.',
    },
    StockReleased: {
      type: 'tradewind.stock.released',
      schema: z.strictObject({ orderId, lines }),
      summary: 'Reserved units are available again; no lines mark a release that came before its reservation.',
    },
    StockSold: {
      type: 'tradewind.stock.sold',
      schema: z.strictObject({ orderId, lines }),
      summary: 'Reserved units left with the order.',
    },
    StockReturned: {
      schema: returned,
      summary: 'Sold units are available again; no lines for a refund that does not restock.',
    },
    QuantityReserved: {
      type: 'tradewind.product.quantity-reserved',
      schema: ofProduct,
      summary: 'A line of StockReserved, which says the same for the whole order. Only found in stored data.',
    },
    QuantityReleased: {
      type: 'tradewind.product.quantity-released',
      schema: ofProduct,
      summary: 'A line of StockReleased, which says the same for the whole order. Only found in stored data.',
    },
    QuantitySold: {
      type: 'tradewind.product.quantity-sold',
      schema: ofProduct,
      summary: 'A line of StockSold, which says the same for the whole order. Only found in stored data.',
    },
  },
});
