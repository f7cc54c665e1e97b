import type { RawResponse } from '@tradewind/chassis/http/raw.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import proxyaddr from 'proxy-addr';

/**
 * Matches a safe path prefix: no character has a meaning in HTML, in a header or in a URL, and no segment is only dots.
 */
const PREFIX = /^(\/(?!(\.|%2e)+(\/|$))([\w.~:@+=-]|%[0-9a-f]{2})+)*$/i;
const MAX_LENGTH = 200;
/** The paths that the gateway serves itself, besides the routes of the system. */
const OWN_PATHS = ['/docs/{file+}', '/console/{file+}', '/health/{probe}', '/openapi.json', '/calls', '/metrics'];

/**
 * Normalises a path prefix: `/shop` for `/shop` or `/shop/`, and an empty string for `/`.
 * @returns undefined if the text is not a plain path.
 */
export function parsePathPrefix(text: string): string | undefined {
  const prefix = text.trim().replace(/\/$/, '');
  return prefix.length <= MAX_LENGTH && PREFIX.test(prefix) ? prefix : undefined;
}

export interface PathPrefixOptions {
  /** The configured prefix, as `parsePathPrefix` returns it. */
  configured: string;
  /** Proxies whose `X-Forwarded-Prefix` is trusted. */
  proxies: string[];
  /** Returns the system's routes, as a new array whenever they have changed. */
  routes(): readonly { path: string }[];
  logger: Pick<Logger, 'warn'>;
}

/** The path under which clients reach the gateway, such as `/shop` behind an ingress. */
export interface PathPrefix {
  /** The prefix that the client of this request sees; an empty text if there is none. */
  of(request: { headers: Record<string, string | string[] | undefined>; remote?: string | undefined }): string;
  /** Removes the configured prefix from a request target, unless a proxy has done so. */
  strip(target: string): string;
}

export function createPathPrefix({ configured, proxies, routes, logger }: PathPrefixOptions): PathPrefix {
  const isTrusted = proxyaddr.compile(proxies);
  const leading = new RegExp(`^(https?://[^/?]+)?${RegExp.escape(configured)}(?:/|(?=\\?|$))`);
  let checked: { routes: unknown; clashes: boolean } | undefined;

  /**
   * Whether the prefix clashes with a route. With the prefix `/orders`, it is unclear whether a proxy has already
   * removed it from `/orders/7`.
   */
  const clashes = (): boolean => {
    const current = routes();
    if (checked?.routes === current) return checked.clashes;
    const clash = [...OWN_PATHS, ...current.map(({ path }) => path)].find((path) => mayBeginWith(path, configured));
    if (clash !== undefined && !checked?.clashes)
      logger.warn({ route: clash }, 'a route may begin like PATH_PREFIX, so the proxy must remove the prefix itself');
    checked = { routes: current, clashes: clash !== undefined };
    return checked.clashes;
  };

  return {
    of({ headers: { 'x-forwarded-prefix': forwarded }, remote }) {
      if (forwarded === undefined || remote === undefined || !isTrusted(remote, 0)) return configured;
      // Each proxy of a chain adds the part that it has removed.
      const parts = String(forwarded).split(',').map(parsePathPrefix);
      return (parts.includes(undefined) ? undefined : parsePathPrefix(parts.join(''))) ?? configured;
    },
    strip: (target) => (configured === '' || clashes() ? target : target.replace(leading, '$1/')),
  };
}

function mayBeginWith(template: string, prefix: string): boolean {
  const segments = template.split('/');
  const tail = template.endsWith('+}') ? '{}' : undefined;
  return prefix.split('/').every((wanted, at) => {
    const segment = segments[at] ?? tail;
    return segment === wanted || segment?.includes('{');
  });
}

/**
 * Puts the prefix before each path in `Location`, `Content-Location` and `Link`.
 * Relative references stay, and so do URLs, unless they have one of the `hosts`.
 */
export function prefixLinks(
  headers: RawResponse['headers'],
  prefix: string,
  hosts: (string | undefined)[] = [],
): RawResponse['headers'] {
  if (prefix === '') return headers;
  const prefixed = (reference: string) =>
    reference.replace(/^(?:https?:\/\/([^/?#]+))?(?=\/(?!\/))/, (origin, host?: string) =>
      host === undefined || hosts.includes(host) ? origin + prefix : origin,
    );
  const { location, 'content-location': contentLocation, link } = headers;
  return {
    ...headers,
    ...(location !== undefined && { location: prefixed(location) }),
    ...(contentLocation !== undefined && { 'content-location': prefixed(contentLocation) }),
    ...(link !== undefined && {
      link: link.replaceAll(/"(?:[^"\\]|\\.)*"|<([^<>]*)>/g, (quoted, target?: string) =>
        target === undefined ? quoted : `<${prefixed(target)}>`,
      ),
    }),
  };
}
