import type { RawRequest } from '@tradewind/chassis/http/raw.ts';

const SAFE_METHODS = ['GET', 'HEAD', 'OPTIONS'];

/**
 * Whether a page of another origin has made a browser send this write or open this WebSocket. The browser adds its
 * cookies by itself, so they do not show that the user wants it.
 * @param trusted the origins whose pages may do that. `*` names none.
 */
export function isForged({ method, headers, opensWebSocket }: RawRequest, trusted: readonly string[]): boolean {
  if (SAFE_METHODS.includes(method) && !opensWebSocket) return false;
  const { origin, host, 'sec-fetch-site': site } = headers;
  if (origin !== undefined && origin !== '*' && trusted.includes(origin)) return false;
  if (site !== undefined) return site !== 'same-origin' && site !== 'none';
  // Browsers send `Sec-Fetch-Site` only over HTTPS and to localhost. A client that is no browser sends no `Origin`.
  return origin !== undefined && URL.parse(origin)?.host !== host;
}
