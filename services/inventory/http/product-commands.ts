import { MAX_STOCK_RECEIPT, productId } from '@tradewind/contracts/ids.ts';
import { money, route, textLine, z } from 'tradewind';
import { stock } from '../stock.ts';
import { productSchema, show, unknownProduct } from './product-body.ts';

const name = textLine(200);
const delivery = z.strictObject({ quantity: z.int().min(1).max(MAX_STOCK_RECEIPT) }).meta({ id: 'Delivery' });

/** The options of each route that changes a registered product. */
const changing = {
  tag: 'Products',
  key: 'required',
  conditional: true,
  uses: [stock],
  params: z.strictObject({ productId }),
  answers: { 200: { description: 'The product as it is now.', body: productSchema } },
  refusals: unknownProduct,
} as const;

export const register = route('POST', '/products', {
  operationId: 'registerProduct',
  summary: 'Register a product at its price, with no stock yet.',
  tag: 'Products',
  key: 'required',
  uses: [stock],
  body: z
    .strictObject({
      productId: productId.optional().meta({ description: 'Left out, one is made.' }),
      name,
      price: money,
    })
    .meta({ id: 'NewProduct' }),
  answers: {
    201: { description: 'The product.', body: productSchema, headers: { location: 'Where the product is.' } },
  },
  refusals: {
    'product-exists': {
      status: 409,
      title: 'The product is registered already',
      help: 'Choose another id, or leave it out and get one.',
    },
  },
  write: ({ body }, { use, newId }) =>
    use(stock).change({ type: 'RegisterProduct', data: { ...body, productId: body.productId ?? newId() } }),
  answer: (product) => ({ status: 201, headers: { location: `/products/${product.productId}` }, ...show(product) }),
});

export const receive = route('POST', '/products/{productId}/stock', {
  ...changing,
  operationId: 'receiveStock',
  summary: 'Units arrived and can be ordered.',
  body: delivery,
  write: ({ params, body }, { use }) => use(stock).change({ type: 'ReceiveStock', data: { ...params, ...body } }),
  answer: (product) => ({ status: 200, ...show(product) }),
});

export const change = route('PATCH', '/products/{productId}', {
  ...changing,
  operationId: 'changeProduct',
  summary: 'Change the name or the price. Orders that were placed keep their prices.',
  body: z
    .strictObject({ name: name.optional(), price: money.optional() })
    .refine((change) => Object.keys(change).length > 0, 'Give a name, a price, or both.')
    .meta({ id: 'ProductChange', minProperties: 1 }),
  write: ({ params, body }, { use }) => use(stock).change({ type: 'ChangeProduct', data: { ...params, ...body } }),
  answer: (product) => ({ status: 200, ...show(product) }),
});

export const writeOff = route('POST', '/products/{productId}/write-offs', {
  ...changing,
  operationId: 'writeOffStock',
  summary: 'Take units out of the stock, but none that are reserved.',
  body: delivery
    .extend({ reason: textLine(200).optional().meta({ description: 'Such as `broken` or `stocktaking`.' }) })
    .meta({ id: 'WriteOff' }),
  refusals: {
    ...unknownProduct,
    'write-off-too-large': {
      status: 409,
      title: 'The write-off is larger than the available stock',
      help: '`detail` says how many units are available. To write off reserved units, cancel their orders first.',
      // The stock may grow. A stalled attempt under the same key must not succeed after its client was refused.
      kept: true,
    },
  },
  write: ({ params, body }, { use }) => use(stock).change({ type: 'WriteOffStock', data: { ...params, ...body } }),
  answer: (product) => ({ status: 200, ...show(product) }),
});
