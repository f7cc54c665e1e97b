import { cursor } from '@tradewind/chassis/http/fields.ts';
import type { Route } from '@tradewind/chassis/http/route.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { productId } from '@tradewind/contracts/ids.ts';
import { defineRoute, Problem, z } from 'tradewind';
import { findProducts, listProducts, type KeptProduct } from '../products.ts';
import { productCursor } from './cursor.ts';
import { productPageSchema, productSchema, toProductBody, type ProductBody } from './views.ts';

const ID_PATTERN = '[A-Za-z0-9_-][A-Za-z0-9_.-]{0,63}';
const query = z.strictObject({
  ids: z
    .string()
    .regex(new RegExp(`^${ID_PATTERN}(,${ID_PATTERN}){0,99}$`))
    .optional()
    .meta({ description: 'These products only, by id, with commas between, at most 100; unknown ones are left out.' }),
  cursor: cursor.optional(),
  limit: z.coerce.number().int().min(1).max(100).default(50),
});

export function productQueryRoutes(store: EventStore): Route[] {
  return [list(store), get(store)];
}

function list(store: EventStore): Route {
  return defineRoute({
    method: 'GET',
    path: '/products',
    operationId: 'listProducts',
    summary: 'Products by id: some, or all of them page by page.',
    tag: 'Products',
    audience: 'public',
    roles: [],
    shared: true,
    query,
    responses: { 200: { description: 'Products.', schema: productPageSchema } },
    problems: ['cursor-invalid'],
    async handle({ query: { ids, cursor, limit } }) {
      if (ids !== undefined) {
        const found = await findProducts(store, [...new Set(ids.split(','))]);
        return { status: 200, body: { items: toBodies(found) } };
      }
      const page = await listProducts(store, cursor === undefined ? '' : productCursor.decode(cursor), limit);
      const last = page.at(-1);
      const next = last && page.length === limit ? { nextCursor: productCursor.encode(last.productId) } : {};
      return { status: 200, body: { items: toBodies(page), ...next } };
    },
  });
}

function get(store: EventStore): Route {
  return defineRoute({
    method: 'GET',
    path: '/products/{productId}',
    operationId: 'getProduct',
    summary: 'A product and its stock.',
    tag: 'Products',
    audience: 'public',
    roles: [],
    shared: true,
    needsToken: true,
    params: z.strictObject({ productId }),
    responses: { 200: { description: 'The product.', schema: productSchema } },
    problems: ['product-unknown'],
    async handle({ params: { productId } }) {
      const [view] = toBodies(await findProducts(store, [productId]));
      if (!view) throw new Problem('product-unknown', `There is no product ${productId}.`);
      return { status: 200, headers: { etag: `"${view.version}"` }, body: view };
    },
  });
}

function toBodies(products: readonly KeptProduct[]): ProductBody[] {
  return products.flatMap((each) => toProductBody(each) ?? []);
}
