import { productId } from '@tradewind/contracts/ids.ts';
import { money, z } from 'tradewind';
import type { KeptProduct } from '../products.ts';

const unitCount = (description: string) => z.int().min(0).meta({ description });

export const productSchema = z
  .strictObject({
    productId,
    name: z.string(),
    price: money,
    available: unitCount('Units that can be ordered.'),
    reserved: unitCount('Units set aside for open orders.'),
    sold: unitCount('Units that left with an order, and did not come back with a refund.'),
    writtenOff: unitCount('Units that were written off; absent if none were.').optional(),
    received: unitCount('Units that ever arrived.'),
    version: z.int().min(1).meta({ description: 'How often the product or its stock has changed.' }),
  })
  .meta({ id: 'Product' });

export const productPageSchema = z
  .strictObject({
    items: z.array(productSchema),
    nextCursor: z.string().optional().meta({ description: 'Cursor of the next page, where there may be one.' }),
  })
  .meta({ id: 'ProductPage' });

export type ProductBody = z.infer<typeof productSchema>;

/**
 * Builds the response body for a product.
 * @returns undefined if it is not registered.
 */
export function toProductBody({ productId, state, version }: KeptProduct): ProductBody | undefined {
  if (state.status === 'absent') return undefined;
  const { name, price, available, reserved, sold, writtenOff = 0 } = state;
  const received = available + reserved + sold + writtenOff;
  return {
    productId,
    name,
    price,
    available,
    reserved,
    sold,
    ...(writtenOff > 0 && { writtenOff }),
    received,
    version,
  };
}
