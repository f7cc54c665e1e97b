import type { Upstream } from '@tradewind/core/programs/upstream.ts';
import type { FoundRoute } from '../directory/route-directory.ts';

/** `TRACE` would show a client the headers that the gateway adds. */
const REFUSED_METHODS = ['TRACE', 'CONNECT'];
/** Any other method is counted as `OTHER` in the metrics. */
const COMMON_METHODS = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS'];
/** Matches `..` as a segment in each spelling that some server resolves, which would lead out of the upstream's path. */
const CLIMBS = /(\/|\\|%2f|%5c)(\.|%2e){2}($|[/\\;#]|%2f|%5c|%3b)/i;

/** Creates the function that finds the upstream of a request. The longest path wins. */
export function createUpstreamRouter(upstreams: readonly Upstream[] = []) {
  const longestFirst = upstreams.toSorted((one, other) => other.path.length - one.path.length);
  return (method: string, path: string): FoundRoute | undefined => {
    const upstream = longestFirst.find((each) => `${path}/`.startsWith(`${prefixOf(each)}/`));
    if (!upstream || REFUSED_METHODS.includes(method) || CLIMBS.test(path)) return undefined;
    return {
      method: (COMMON_METHODS.includes(method) ? method : 'OTHER') as FoundRoute['method'],
      path: `${prefixOf(upstream)}/{rest+}`,
      service: `${upstream.program.name}-program`,
      tokenOptional: upstream.roles.length === 0,
      bodyLimit: upstream.bodyLimit,
      upstream,
    };
  };
}

/** Returns an upstream's path without a slash at its end. */
export function prefixOf({ path }: Upstream): string {
  return path === '/' ? '' : path;
}
