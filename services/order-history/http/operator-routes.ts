import type { Route } from '@tradewind/chassis/http/route.ts';
import { defineRoute, z } from 'tradewind';
import type { ReadModel } from '../read-model/port.ts';
import { countsSchema, toOrderBody, orderPageSchema } from './schemas.ts';

interface Parts {
  model: ReadModel;
}

/** Creates the operators' routes. The gateway does not offer `recent`: the console calls it directly. */
export function operatorRoutes(parts: Parts): Route[] {
  return [counts(parts), recent(parts)];
}

function counts({ model }: Parts): Route {
  return defineRoute({
    method: 'GET',
    path: '/history/counts',
    operationId: 'countOrders',
    summary: 'Orders by status, sagas by state.',
    tag: 'History',
    audience: 'public',
    roles: ['operator'],
    responses: { 200: { description: 'How many of each.', schema: countsSchema } },
    problems: [],
    handle: async () => ({ status: 200, body: await model.counts() }),
  });
}

function recent({ model }: Parts): Route {
  return defineRoute({
    method: 'GET',
    path: '/history/recent',
    operationId: 'recentOrders',
    summary: 'The newest orders of all customers.',
    tag: 'History',
    audience: 'internal',
    roles: ['operator'],
    query: z.strictObject({ limit: z.coerce.number().int().min(1).max(100).default(20) }),
    responses: { 200: { description: 'Newest first.', schema: orderPageSchema } },
    problems: [],
    handle: async ({ query: { limit } }) => ({
      status: 200,
      body: { items: (await model.list({}, undefined, limit)).orders.map(toOrderBody) },
    }),
  });
}
