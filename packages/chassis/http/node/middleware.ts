import type { IncomingMessage, ServerResponse } from 'node:http';
import { sendError } from './exchange.ts';
import { normalizeHead } from './target.ts';

/** Connect middleware: it answers the request, or passes it on by `next`. */
export type Middleware = (request: IncomingMessage, response: ServerResponse, next: (error?: unknown) => void) => void;

type Answer = (request: IncomingMessage, response: ServerResponse) => void;

/**
 * Validates a request's head before all pages and routes, so that they read the same host and path. It also answers
 * `OPTIONS *` (RFC 9110, 9.3.7).
 */
export const acceptHead: Middleware = (request, response, next) => {
  try {
    normalizeHead(request);
  } catch (error) {
    return next(error);
  }
  if (request.url === '*' && request.method === 'OPTIONS') response.writeHead(204).end();
  else next();
};

/** Passes requests through the middleware, in order, to `last`. */
export function chain(middleware: Middleware[], last: Answer): Answer {
  return middleware.reduceRight<Answer>(
    (next, each) => (request, response) =>
      each(request, response, (error) => (error ? sendError(request, response, error) : next(request, response))),
    last,
  );
}
