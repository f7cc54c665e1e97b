import { Problem } from './problem.ts';
import type { Route } from './route.ts';
import { createRouter, splitTarget } from './router.ts';

/** The largest body of a route that has no limit of its own, in bytes. */
export const DEFAULT_BODY_LIMIT = 100 * 1024;
/** The highest limit that a route may have, since a body is held in memory as a whole. */
export const MAX_BODY_LIMIT = 16 * 1024 * 1024;

/** What a server knows of a request before it reads the body. `path` has the query string too. */
export interface RequestLine {
  method: string;
  path: string;
}

/** Tells a server how large the body of each request may be, and learns of the requests that no handler gets. */
export interface BodyRules {
  limitOf(request: RequestLine): number;
  /** The most bytes that the server holds of all bodies that have not arrived in full. Default 64 MB. */
  unfinishedBytes?: number | undefined;
  /** How long a request may take to arrive with its body. Default 30 s. */
  withinMs?: number | undefined;
  /** Is called when the server refuses a request for its body. */
  onRefused?(request: RequestLine, problem: Problem): void;
}

/**
 * Creates the rules of a server that serves these routes. A request is routed for them only if some route has a limit of its own.
 * @param usual the limit of all other routes
 */
export function bodyRulesOf(
  routes: readonly Pick<Route, 'method' | 'path' | 'bodyLimit'>[],
  usual = DEFAULT_BODY_LIMIT,
): BodyRules {
  if (routes.every(({ bodyLimit }) => bodyLimit === undefined)) return { limitOf: () => usual };
  const find = createRouter(routes);
  return {
    limitOf({ method, path }) {
      const match = find(method, splitTarget(path).path);
      return (match.type === 'found' ? match.entry.bodyLimit : undefined) ?? usual;
    },
  };
}

export function bodyTooLarge(limit: number): Problem {
  return new Problem('body-too-large', `The body is larger than ${limit} bytes.`);
}
