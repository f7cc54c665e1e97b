import { MAX_BODY_LIMIT } from '@tradewind/chassis/http/body-rules.ts';
import { CLIENT_ADDRESS, mayNameHeader } from '@tradewind/chassis/http/named-headers.ts';
import { defineRoute, type Route } from '@tradewind/chassis/http/route.ts';
import type { Service } from '@tradewind/chassis/service.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';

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
  /** Whether it does so for a request that has such a key, and takes requests without one too. */
  keyOptional?: boolean;
  /** Whether the route's errors have the shape that the system declares. */
  ownShape?: boolean;
  /** When there are too many requests, those of a lower priority are refused first. Default 0. */
  priority?: number;
  /** The lower-case names of the headers that the gateway forwards besides its usual ones. */
  headers?: string[];
  /** The largest body that the route takes, in bytes. Default 100 KB. */
  bodyLimit?: number;
  /** The name of the webhook that the route belongs to. */
  webhook?: string;
  /** For a `GET` that the gateway can serve as an event stream: the name of its source of changes. */
  live?: string;
}

/** @throws CodedError `declaration-invalid` for a header that the gateway must not forward */
export function toPublicRoute({ service, route }: { service: string; route: Route }): PublicRoute {
  const { method, path, roles, needsToken, idempotent, keyOptional, ownShape, priority, live } = route;
  return {
    method,
    path,
    service,
    ...(roles.length === 0 && !needsToken && { tokenOptional: true }),
    ...(idempotent && { idempotent }),
    ...(priority !== undefined && { priority }),
    ...(keyOptional && { keyOptional }),
    ...(ownShape && { ownShape }),
    ...toHeaderFields(route),
    ...(live && { live }),
    ...toBodyFields(route),
  };
}

function toHeaderFields({ method, path, headers: needed, optionalHeaders }: Route): Pick<PublicRoute, 'headers'> {
  if (!needed && !optionalHeaders) return {};
  const headers = [needed ?? [], optionalHeaders ?? []].flat().map((name) => name.toLowerCase());
  const refused = headers.find((name) => name !== CLIENT_ADDRESS && !mayNameHeader(name));
  if (refused !== undefined)
    refuseDeclaration(`${method} ${path} names the header "${refused}", which the gateway does not take from a client`);
  return { headers };
}

function toBodyFields({ method, path, bodyLimit, webhook }: Route): Pick<PublicRoute, 'bodyLimit' | 'webhook'> {
  if (bodyLimit !== undefined && !(Number.isInteger(bodyLimit) && bodyLimit > 0 && bodyLimit <= MAX_BODY_LIMIT))
    refuseDeclaration(`the bodyLimit of ${method} ${path} must be a number of bytes, from 1 to ${MAX_BODY_LIMIT}`);
  return { ...(bodyLimit !== undefined && { bodyLimit }), ...(webhook !== undefined && { webhook }) };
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
