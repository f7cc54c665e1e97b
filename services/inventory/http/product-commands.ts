import { requireIdempotencyKey } from '@tradewind/chassis/http/idempotency.ts';
import { keepRefusal } from '@tradewind/declaration/routes/keep-refusal.ts';
import { toLineage } from '@tradewind/declaration/routes/write-request.ts';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { name } from '@tradewind/chassis/http/fields.ts';
import type { RouteRequest, RouteResponse, Route } from '@tradewind/chassis/http/route.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import {
  IdempotentResponses,
  type RecoveredRequest,
  type RemakeResponse,
} from '@tradewind/event-store/idempotent-responses.ts';
import type { AppendEffects, EventStore, StoredResponse } from '@tradewind/event-store/port.ts';
import type { Lineage } from '@tradewind/messages/envelope.ts';
import { decodeEvent } from '@tradewind/contracts/codec.ts';
import { MAX_STOCK_RECEIPT, productId } from '@tradewind/contracts/ids.ts';
import { defineRoute, money, textLine, z } from 'tradewind';
import { evolveProduct } from '../domain/movements.ts';
import type { ProductCommand } from '../domain/product.ts';
import { catalogueChangedMessage } from '../messaging/catalogue-changed.ts';
import type { KeptProduct } from '../products.ts';
import { messageAttributes, type Stock } from '../stock.ts';
import { problems } from './problems.ts';
import { productSchema, toProductBody } from './views.ts';

interface Parts {
  stock: Stock;
  store: EventStore;
  clock: Clock;
  random: Random;
}
type Answers = IdempotentResponses;

const newProductSchema = z
  .strictObject({
    productId: productId.optional().meta({ description: 'Left out, one is made.' }),
    name,
    price: money,
  })
  .meta({ id: 'NewProduct' });
const stockReceiptSchema = z.strictObject({ quantity: z.int().min(1).max(MAX_STOCK_RECEIPT) }).meta({ id: 'Delivery' });

const productChangeSchema = z
  .strictObject({ name: name.optional(), price: money.optional() })
  .refine((change) => Object.keys(change).length > 0, 'Give a name, a price, or both.')
  .meta({ id: 'ProductChange', minProperties: 1 });
const writeOffSchema = stockReceiptSchema
  .extend({ reason: textLine(200).optional().meta({ description: 'Such as `broken` or `stocktaking`.' }) })
  .meta({ id: 'WriteOff' });

/** Creates the operators' routes that register and change products, receive stock and write it off. */
export function productCommandRoutes(parts: Parts): Route[] {
  const answers = new IdempotentResponses(parts.store);
  return [register(parts, answers), receiveStock(parts, answers), change(parts, answers), writeOff(parts, answers)];
}

function register(parts: Parts, answers: Answers): Route {
  return defineRoute({
    method: 'POST',
    path: '/products',
    operationId: 'registerProduct',
    summary: 'Register a product at its price, with no stock yet.',
    tag: 'Products',
    audience: 'public',
    roles: ['operator'],
    idempotent: true,
    body: newProductSchema,
    responses: {
      201: { description: 'The product.', schema: productSchema, headers: { location: 'Where the product is.' } },
    },
    problems: ['product-exists'],
    handle: (request) => {
      const productId = request.body.productId ?? parts.random.id();
      const command = { type: 'RegisterProduct' as const, data: { ...request.body, productId } };
      return changeProduct(parts, answers, request, {
        command,
        status: 201,
        headers: { location: `/products/${productId}` },
        tasks: (lineage) => [catalogueChangedMessage(productId, messageAttributes(parts, lineage))],
        remake: remakeRegistered,
      });
    },
  });
}

/**
 * Rebuilds the response to a product's registration from its event, for a recovery. Other responses cannot be rebuilt:
 * they show stock counts that orders were changing at the same time.
 */
function remakeRegistered({ events: [first] }: RecoveredRequest): RouteResponse {
  const event = decodeEvent<'ProductRegistered'>(first);
  const { productId } = event.data;
  const state = evolveProduct({ status: 'absent' }, event, productId);
  return {
    status: 201,
    headers: { location: `/products/${productId}`, etag: '"1"' },
    body: toProductBody({ productId, version: 1, state }),
  };
}

function receiveStock(parts: Parts, answers: Answers): Route {
  return defineRoute({
    method: 'POST',
    path: '/products/{productId}/stock',
    operationId: 'receiveStock',
    summary: 'Units arrived and can be ordered.',
    tag: 'Products',
    audience: 'public',
    roles: ['operator'],
    idempotent: true,
    conditional: true,
    params: z.strictObject({ productId }),
    body: stockReceiptSchema,
    responses: { 200: { description: 'The product with its new stock.', schema: productSchema } },
    problems: ['product-unknown'],
    handle: (request) => {
      const data = { productId: request.params.productId, quantity: request.body.quantity };
      return changeProduct(parts, answers, request, { command: { type: 'ReceiveStock', data }, status: 200 });
    },
  });
}

function change(parts: Parts, answers: Answers): Route {
  return defineRoute({
    method: 'PATCH',
    path: '/products/{productId}',
    operationId: 'changeProduct',
    summary: 'Change the name or the price. Orders that were placed keep their prices.',
    tag: 'Products',
    audience: 'public',
    roles: ['operator'],
    idempotent: true,
    conditional: true,
    params: z.strictObject({ productId }),
    body: productChangeSchema,
    responses: { 200: { description: 'The product as it is now.', schema: productSchema } },
    problems: ['product-unknown'],
    handle: (request) => {
      const { productId } = request.params;
      return changeProduct(parts, answers, request, {
        command: { type: 'ChangeProduct', data: { ...request.body, productId } },
        status: 200,
        tasks: (lineage) => [catalogueChangedMessage(productId, messageAttributes(parts, lineage))],
      });
    },
  });
}

function writeOff(parts: Parts, answers: Answers): Route {
  return defineRoute({
    method: 'POST',
    path: '/products/{productId}/write-offs',
    operationId: 'writeOffStock',
    summary: 'Take units out of the stock, but none that are reserved.',
    tag: 'Products',
    audience: 'public',
    roles: ['operator'],
    idempotent: true,
    conditional: true,
    params: z.strictObject({ productId }),
    body: writeOffSchema,
    responses: { 200: { description: 'The product with its new stock.', schema: productSchema } },
    problems: ['product-unknown', 'write-off-too-large'],
    handle: (request) => {
      const data = { ...request.params, ...request.body };
      return changeProduct(parts, answers, request, {
        command: { type: 'WriteOffStock', data },
        status: 200,
      });
    },
  });
}

interface ProductChange {
  command: ProductCommand;
  status: number;
  headers?: Record<string, string>;
  tasks?: (lineage: Lineage) => AppendEffects['tasks'];
  remake?: RemakeResponse;
}

/** Commits the events, the messages that follow, and the response under the request's key together. */
async function changeProduct(
  { stock, store, clock }: Parts,
  answers: Answers,
  request: RouteRequest,
  { command, status, headers = {}, tasks, remake }: ProductChange,
): Promise<RouteResponse> {
  const { checkVersion } = request;
  const idempotency = requireIdempotencyKey(request);
  const lineage = toLineage(command.data.productId, request);
  const answer = (after: KeptProduct): RouteResponse => ({
    status,
    headers: { ...headers, etag: `"${after.version}"` },
    body: toProductBody(after),
  });
  const work = async (keep: (response: RouteResponse) => StoredResponse) => {
    const more = tasks?.(lineage);
    const effects = (after: KeptProduct) => ({ response: keep(answer(after)), ...(more && { tasks: more }) });
    const keeping = { store, keep, problems, requestId: request.requestId, codes: ['write-off-too-large'] };
    return stock
      .change(command, { lineage, checkVersion }, effects)
      .then(answer, (error: unknown) => keepRefusal(error, keeping));
  };
  return answers.respondOnce(idempotency, clock.now(), work, remake);
}
