import type { Manifest, PublicRoute } from '@tradewind/declaration/manifest.ts';

/** The route that a request is for: of those that fit, the one with the fewest parameters. */
export function findRoute({ routes }: Manifest, method: string, target: string): PublicRoute | undefined {
  const segments = target.replace(/\?.*/s, '').split('/');
  const fits = (own: string[]) =>
    own.length === segments.length && own.every((each, at) => each === segments[at] || each.startsWith('{'));
  return routes
    .filter((route) => route.method === method && fits(route.path.split('/')))
    .sort((a, b) => a.path.split('{').length - b.path.split('{').length)[0];
}
