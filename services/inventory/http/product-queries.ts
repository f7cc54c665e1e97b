import { cursor } from '@tradewind/contracts/fields.ts';
import { productId } from '@tradewind/contracts/ids.ts';
import { route, z } from 'tradewind';
import { createCursorCodec } from 'tradewind/chassis/http/cursor.ts';
import { stock } from '../stock.ts';
import { productSchema, show, unknownProduct } from './product-body.ts';

const ID_PATTERN = '[A-Za-z0-9_-][A-Za-z0-9_.-]{0,63}';
const CURSOR_PREFIX = 'product:';

/** A cursor holds the id of the last product on a page. */
const cursors = createCursorCodec<string>({
  write: (id) => `${CURSOR_PREFIX}${id}`,
  read: (text) => productId.safeParse(text.slice(CURSOR_PREFIX.length)).data,
});

export const list = route('GET', '/products', {
  operationId: 'listProducts',
  summary: 'Products by id: some, or all of them page by page.',
  tag: 'Products',
  roles: [],
  shared: true,
  uses: [stock],
  query: z.strictObject({
    ids: z
      .string()
      .regex(new RegExp(`^${ID_PATTERN}(,${ID_PATTERN}){0,99}$`))
      .optional()
      .meta({
        description: 'These products only, by id, with commas between, at most 100; unknown ones are left out.',
      }),
    cursor: cursor.optional(),
    limit: z.coerce.number().int().min(1).max(100).default(50),
  }),
  answers: {
    200: {
      description: 'Products.',
      body: z
        .strictObject({
          items: z.array(productSchema),
          nextCursor: z.string().optional().meta({ description: 'Cursor of the next page, where there may be one.' }),
        })
        .meta({ id: 'ProductPage' }),
    },
  },
  refusals: { 'cursor-invalid': 422 },
  async read({ query: { ids, cursor, limit } }, { use }) {
    const found =
      ids === undefined
        ? await use(stock).list(cursor === undefined ? '' : cursors.decode(cursor), limit)
        : await use(stock).find([...new Set(ids.split(','))]);
    const items = found.flatMap((each) => (each.state.status === 'absent' ? [] : show(each).body));
    const last = ids === undefined ? items[limit - 1] : undefined;
    return { status: 200, body: { items, ...(last && { nextCursor: cursors.encode(last.productId) }) } };
  },
});

export const get = route('GET', '/products/{productId}', {
  operationId: 'getProduct',
  summary: 'A product and its stock.',
  tag: 'Products',
  roles: ['customer', 'operator'],
  shared: true,
  uses: [stock],
  params: z.strictObject({ productId }),
  answers: { 200: { description: 'The product.', body: productSchema } },
  refusals: unknownProduct,
  read: async ({ params }, { use }) => ({ status: 200, ...show(await use(stock).load(params.productId)) }),
});
