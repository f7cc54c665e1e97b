import { readCookies, withoutCookies } from '@tradewind/chassis/http/cookies.ts';
import type { RawRequest } from '@tradewind/chassis/http/raw.ts';
import type { Identification } from '@tradewind/core/identify/protocol.ts';

/** What a request has of the headers and cookies that `identify` reads. */
export interface Credentials {
  /** The body of the question to `identify`. */
  json: string;
  /** Whether a header is among them. A client has then chosen to send them, where a browser sends cookies by itself. */
  hasHeader: boolean;
}

/** @returns undefined if the request has none of them */
export function readCredentials(named: Identification, given: RawRequest['headers']): Credentials | undefined {
  const headers = pick(given, named.headers);
  const cookies = named.cookies.length > 0 ? pick(readCookies(given['cookie']), named.cookies) : [];
  if (headers.length + cookies.length === 0) return undefined;
  const json = JSON.stringify({ headers: Object.fromEntries(headers), cookies: Object.fromEntries(cookies) });
  return { json, hasHeader: headers.length > 0 };
}

function pick(values: Record<string, string | undefined>, names: readonly string[]): [string, string][] {
  return names.flatMap((name) => (Object.hasOwn(values, name) && values[name] ? [[name, values[name]]] : []));
}

/** Returns a request without the headers and cookies by which its receiver could act as the caller. `toUpstreamRequest` withholds `Authorization`. */
export function withoutCredentials(named: Identification, raw: RawRequest): RawRequest {
  const isKept = (name: string) => name === 'authorization' || (name !== 'cookie' && !named.headers.includes(name));
  const kept = Object.entries(raw.headers).filter(([name]) => isKept(name));
  const cookie = withoutCookies(raw.headers['cookie'] ?? '', named.cookies);
  return { ...raw, headers: { ...Object.fromEntries(kept), ...(cookie && { cookie }) } };
}

export function withoutCookieHeader({ headers: { cookie: _, ...headers }, ...raw }: RawRequest): RawRequest {
  return { ...raw, headers };
}
