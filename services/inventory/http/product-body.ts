import { productId } from '@tradewind/contracts/ids.ts';
import { money, Refusal, z } from 'tradewind';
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

export const unknownProduct = {
  'product-unknown': { status: 404, title: 'No such product', help: 'Register the product first, or choose another.' },
};

/** Makes the body of a product, and names the version for its `ETag`. */
export function show({ productId, state, version }: KeptProduct) {
  if (state.status === 'absent') throw new Refusal('product-unknown', `There is no product ${productId}.`);
  const { name, price, available, reserved, sold, writtenOff = 0 } = state;
  const received = available + reserved + sold + writtenOff;
  const units = { available, reserved, sold, ...(writtenOff > 0 && { writtenOff }), received };
  return { version, body: { productId, name, price, ...units, version } };
}
