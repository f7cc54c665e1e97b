import { bodyRulesOf, type BodyRules } from '@tradewind/chassis/http/body-rules.ts';
import { hasKey } from '@tradewind/chassis/http/idempotency.ts';
import type { RawRequest } from '@tradewind/chassis/http/raw.ts';
import { createRouter, splitTarget, type RouteMatch } from '@tradewind/chassis/http/router.ts';
import type { Upstream } from '@tradewind/core/programs/upstream.ts';
import type { FoundRoute } from '../directory/route-directory.ts';
import { createUpstreamRouter } from '../upstreams/routes.ts';
import { mayWait } from './database-waits.ts';

/** Creates a router that is rebuilt whenever `current` returns a different array. Upstreams get what no route takes. */
export function createChangingRouter(
  current: () => readonly FoundRoute[],
  bodyLimit: number,
  upstreams?: readonly Upstream[],
) {
  const findUpstream = createUpstreamRouter(upstreams);
  const compile = (routes: readonly FoundRoute[]) => {
    const findRoute = createRouter<RoutedOperation>([...routes, ...ownOperations]);
    if (!upstreams) return { routes, find: findRoute, limitOf: bodyRulesOf(routes, bodyLimit).limitOf };
    const find: typeof findRoute = (method, path) => {
      const match = findRoute(method, path);
      const entry = match.type === 'found' ? undefined : findUpstream(method, path);
      return entry ? { type: 'found', entry, params: {} } : match;
    };
    const limitOf: BodyRules['limitOf'] = ({ method, path }) => {
      const match = find(method, splitTarget(path).path);
      return (match.type === 'found' && isServiceRoute(match.entry) && match.entry.bodyLimit) || bodyLimit;
    };
    return { routes, find, limitOf };
  };
  let router = compile(current());
  return () => (router.routes === current() ? router : (router = compile(current())));
}

/** The operations that the gateway answers itself. */
const ownOperations = [
  { method: 'GET', path: '/openapi.json' },
  { method: 'GET', path: '/calls' },
] as const;

type RoutedOperation = FoundRoute | (typeof ownOperations)[number];

export function isServiceRoute(entry: RoutedOperation): entry is FoundRoute {
  return 'service' in entry;
}

/** Whether the errors of a request get the system's shape: it has no route, or one of `route(…)`. */
export function hasOwnShape(match: RouteMatch<RoutedOperation>): boolean {
  return match.type !== 'found' || (isServiceRoute(match.entry) && match.entry.ownShape === true);
}

/** Whether a request is for a service of ours, and may be held while a database is away. */
export function mayWaitAt(match: RouteMatch<RoutedOperation>, raw: RawRequest): boolean {
  return match.type === 'found' && isServiceRoute(match.entry) && !match.entry.upstream && mayWaitFor(match.entry, raw);
}

/** Whether a request to this route may be held while a database is away. */
export function mayWaitFor(entry: FoundRoute, { method, headers }: RawRequest): boolean {
  return mayWait({ method, headers, repeatable: hasKey(entry, headers) });
}
