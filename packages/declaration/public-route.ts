import { defineRoute, type Route } from '@tradewind/chassis/http/route.ts';
import type { Service } from '@tradewind/chassis/service.ts';

/** A public operation and the service that handles it. */
export interface PublicRoute {
  method: Route['method'];
  /** The path in OpenAPI syntax, such as `/rooms/{roomId}`. */
  path: string;
  service: string;
  /** Whether the route can be called without a token. A token that is sent must still be valid. */
  tokenOptional?: boolean;
  /** Whether the service answers a repeated `Idempotency-Key` as it did the first time. */
  idempotent?: boolean;
  /** When there are too many requests, those of a lower priority are refused first. Default 0. */
  priority?: number;
}

export function toPublicRoute({ service, route }: { service: string; route: Route }): PublicRoute {
  const { method, path, roles, needsToken, idempotent, priority } = route;
  return {
    method,
    path,
    service,
    ...(roles.length === 0 && !needsToken && { tokenOptional: true }),
    ...(idempotent && { idempotent }),
    ...(priority !== undefined && { priority }),
  };
}

/** The path at which a service lists its public routes, for a gateway whose manifest does not have the service. */
export const ANNOUNCEMENT_PATH = '/.well-known/tradewind/routes';

export function announceRoutes({ name: service, routes }: Pick<Service, 'name' | 'routes'>): Route {
  const offered = routes.filter(({ audience }) => audience === 'public');
  const body = { routes: offered.map((route) => toPublicRoute({ service, route })) };
  return defineRoute({
    method: 'GET',
    path: ANNOUNCEMENT_PATH,
    operationId: 'listPublicRoutes',
    summary: 'The routes that a gateway may forward to this service',
    tag: 'service',
    audience: 'internal',
    roles: [],
    problems: [],
    responses: { 200: { description: 'Each with its method and path.' } },
    handle: () => Promise.resolve({ status: 200, body }),
  });
}
