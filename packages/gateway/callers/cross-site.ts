import type { RawRequest } from '@tradewind/chassis/http/raw.ts';

const SAFE_METHODS = ['GET', 'HEAD', 'OPTIONS'];

/** Who may speak for a request's origin. */
export interface TrustedSenders {
  /** The other origins whose pages may write with the user's cookies. `*` names none. */
  origins: readonly string[];
  isProxy(address: string): boolean;
}

/**
 * Whether a page of another origin has made a browser send this write or open this WebSocket. The browser adds its
 * cookies by itself, so they do not show that the user wants it.
 */
export function isForged(request: RawRequest, trusted: TrustedSenders): boolean {
  if (SAFE_METHODS.includes(request.method) && !request.opensWebSocket) return false;
  const { origin, 'sec-fetch-site': site } = request.headers;
  if (origin !== undefined && origin !== '*' && trusted.origins.includes(origin)) return false;
  if (site !== undefined) return site !== 'same-origin' && site !== 'none';
  // Browsers send `Sec-Fetch-Site` only over HTTPS and to localhost, and Chromium never for a WebSocket.
  // A client that is no browser sends no `Origin`.
  return origin !== undefined && !listOwnHosts(request, trusted).some((host) => isHostOf(origin, host));
}

/** A page can add no header to a WebSocket's request, so there only a proxy can have written `X-Forwarded-Host`. */
function listOwnHosts({ headers, remote = '', opensWebSocket }: RawRequest, trusted: TrustedSenders): string[] {
  const { host = '', 'x-forwarded-host': forwarded } = headers;
  const isBelieved = forwarded !== undefined && (opensWebSocket || trusted.isProxy(remote));
  return isBelieved ? [host, forwarded.split(',')[0]?.trim() ?? ''] : [host];
}

/** The host is read under the origin's scheme, since a proxy may spell out a default port. */
function isHostOf(origin: string, host: string): boolean {
  const page = URL.parse(origin);
  return page !== null && host !== '' && URL.parse(`${page.protocol}//${host}`)?.host === page.host;
}
