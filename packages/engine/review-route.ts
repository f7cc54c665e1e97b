import type { Route } from '@tradewind/chassis/http/route.ts';
import { reviewOptions, type KnownOptions } from '@tradewind/messages/options.ts';

const OPTIONS: KnownOptions<Route> = {
  method: 'plain',
  path: 'plain',
  operationId: 'plain',
  keyScope: 'plain',
  summary: 'plain',
  tag: 'plain',
  audience: 'plain',
  roles: 'guard',
  tenanted: 'plain',
  needsToken: 'guard',
  takesToken: 'plain',
  priority: 'plain',
  idempotent: 'guard',
  keyOptional: 'plain',
  conditional: 'guard',
  raw: 'plain',
  rawBody: 'plain',
  headers: 'plain',
  optionalHeaders: 'plain',
  bodyLimit: 'plain',
  idField: 'plain',
  impliesId: 'plain',
  webhook: 'plain',
  live: 'plain',
  params: 'plain',
  query: 'plain',
  body: 'plain',
  responses: 'plain',
  problems: 'plain',
  ownProblems: 'plain',
  ownShape: 'plain',
  handle: 'plain',
};

/** Looks for unknown options in a route, which may be written by hand. It throws as `reviewOptions`. */
export function reviewRoute(route: Route): string[] {
  return reviewOptions(`${route.method} ${route.path}`, route, OPTIONS);
}

/** Fills in what only OpenAPI needs, since no types are checked at the start and a route may be written by hand. */
export function completeRoute(route: Route): Route {
  const { problems = [], responses = {} } = route;
  return { ...route, problems, responses };
}
