import type { Route } from '@tradewind/chassis/http/route.ts';
import { reviewOptions, type KnownOptions } from '@tradewind/messages/options.ts';
import { refuseAndGoOn } from '@tradewind/messages/refusals.ts';
import { checkOwnCode } from '../../http/exposure.ts';
import type { CreatedPart } from '../../parts/part.ts';

const OPTIONS: KnownOptions<Route> = {
  method: 'plain',
  path: 'plain',
  operationId: 'plain',
  keyScope: 'plain',
  summary: 'plain',
  tag: 'plain',
  audience: 'plain',
  roles: 'guard',
  checksCaller: 'plain',
  shared: 'plain',
  tenanted: 'plain',
  needsToken: 'guard',
  takesToken: 'plain',
  priority: 'plain',
  idempotent: 'guard',
  keyOptional: 'plain',
  takesUnfit: 'plain',
  conditional: 'guard',
  raw: 'plain',
  rawBody: 'plain',
  answersFreely: 'plain',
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

/** The guards of `get` and `post`, which a route that is written by hand would not keep. */
const UNKEPT = ['owner', 'allow', 'takes', 'fixed', 'shows'];

/** Looks for unknown options in a route, which may be written by hand. It throws as `reviewOptions`. */
export function reviewRoute(route: Route): string[] {
  const unkept = UNKEPT.find((option) => option in route);
  if (unkept) refuseAndGoOn(`${route.method} ${route.path} can have no ${unkept}: its "handle" must see to that`);
  return reviewOptions(`${route.method} ${route.path}`, route, OPTIONS);
}

/**
 * Refuses a public route of a hand-written part that is open beyond operators, and does not say whose data it reaches.
 * @throws CodedError `declaration-invalid`
 */
export function checkHandWritten({ routes = [] }: CreatedPart): void {
  for (const route of routes.filter(({ audience }) => audience === 'public'))
    checkOwnCode({ ...route, roles: route.roles ?? [] }, route.method, 'all that it serves');
}

/** Fills in what only OpenAPI needs, since no types are checked at the start and a route may be written by hand. */
export function completeRoute(route: Route): Route {
  const { problems = [], responses = {} } = route;
  return { ...route, problems, responses };
}
