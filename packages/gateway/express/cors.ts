import type { Middleware } from '@tradewind/chassis/http/node/middleware.ts';
import cors from 'cors';

/** Response headers that scripts may read, in addition to those that browsers always expose. */
const EXPOSED_HEADERS = [
  'ETag',
  'Idempotent-Replay',
  'Location',
  'Preference-Applied',
  'RateLimit',
  'RateLimit-Policy',
  'Retry-After',
  'Traceparent',
  'Tradewind-After',
  'WWW-Authenticate',
  'X-Request-Id',
];

/**
 * Allows front ends of these origins to call the API.  Pages that are
 * mounted, such as the console with its operator tokens, stay closed to other origins.
 * @param origins such as `https://shop.example`; `*` allows all
 * @param takesCookies whether the pages may send the user's cookies. With `*` they never may.
 */
export function createCors(origins: string[], takesCookies = false): Middleware[] {
  if (origins.length === 0) return [];
  const allowed = origins.includes('*') ? { origin: '*' } : { origin: origins, credentials: takesCookies };
  const options = { ...allowed, exposedHeaders: EXPOSED_HEADERS, maxAge: 600 };
  const [answering, passing] = [cors(options), cors({ ...options, preflightContinue: true })];
  // An `OPTIONS` that is no preflight may be for an upstream, as in WebDAV.
  return [
    (request, ...rest) => (request.headers['access-control-request-method'] ? answering : passing)(request, ...rest),
  ];
}
