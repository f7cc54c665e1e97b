import type { EventFilter } from '@tradewind/cli/index.ts';

/** The shop's options of `tradewind events tail`. */
export const eventFilters: EventFilter[] = [
  {
    flags: '--order <id>',
    description: 'show only the events of this order (or of this customer or product, if they belong to no order)',
    matches: ({ correlationid }, id) => correlationid === id,
  },
  {
    flags: '--product <id>',
    description: 'show only the events of this product and of the orders that contain it',
    matches: ({ data }, id) => concernsProduct(data, id),
  },
];

/** Whether the data of an event names a product, itself or in a line. */
function concernsProduct(data: unknown, productId: string): boolean {
  const { productId: own, lines } = data as { productId?: unknown; lines?: unknown };
  return own === productId || (Array.isArray(lines) && lines.some((line) => concernsProduct(line, productId)));
}
