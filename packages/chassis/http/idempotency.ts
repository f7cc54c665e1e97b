import { hash } from 'node:crypto';
import { identityOf } from './caller.ts';
import { Problem } from './problem.ts';
import type { RawRequest } from './raw.ts';
import type { Caller, IdempotencyKey, Route, RouteRequest } from './route.ts';

const BARE_KEY = /^[\x21-\x7e]{1,128}$/;
/**
 * Matches an idempotency key in quotes (an RFC 9651 String), as the IETF's draft writes it. Its parameters have no
 * meaning, and are ignored.
 */
const QUOTED_KEY = /^"((?:[\x20\x21\x23-\x5b\x5d-\x7e]|\\["\\]){1,128})"(?:; *[a-z*][a-z0-9_.*-]*(?:=[^\s,;]+)?)*$/;

export { DEFAULT_KEYS_KEPT } from './keys-kept.ts';

/** Whether a request counts as one with an idempotency key, which may be sent again. */
export function hasKey(
  { idempotent, keyOptional }: Pick<Route, 'idempotent' | 'keyOptional'>,
  headers: Record<string, string>,
): boolean {
  return idempotent === true || (keyOptional === true && headers['idempotency-key'] !== undefined);
}

/**
 * Reads a request's idempotency key, with its scope (caller and operation) and a fingerprint of method, path and body.
 * The order of the body's fields does not matter.
 * @throws Problem `idempotency-key-missing`
 */
export function readIdempotencyKey(route: Route, caller: Caller, raw: RawRequest, body: unknown): IdempotencyKey {
  const key = parseKey(raw.headers['idempotency-key'] ?? '');
  if (key === undefined)
    throw new Problem(
      'idempotency-key-missing',
      'Send one Idempotency-Key of 1 to 128 visible ASCII characters, bare or in double quotes.',
    );
  const content = `${raw.method} ${raw.path}\n${canonicalJson(body)}`;
  const fingerprint = hash('sha256', content, 'base64url');
  return {
    scope: `${identityOf(caller) ?? 'anonymous'} ${route.keyScope ?? route.operationId}`,
    key,
    fingerprint,
  };
}

function parseKey(header: string): string | undefined {
  const key = QUOTED_KEY.exec(header)?.[1]?.replaceAll(/\\(.)/g, '$1');
  const fitsBare = BARE_KEY.test(header);
  if (key === undefined) return fitsBare ? header : undefined;
  if (!key.startsWith('"')) return key;
  // Responses are stored under such a key with its outer quotes.
  return fitsBare ? header : JSON.stringify(key);
}

/**
 * Returns the key of a request to a route with `idempotent: true`.
 * @throws Problem `idempotency-key-missing` on any other route
 */
export function requireIdempotencyKey({ idempotency }: RouteRequest): IdempotencyKey {
  if (!idempotency) throw new Problem('idempotency-key-missing', 'This needs an Idempotency-Key.');
  return idempotency;
}

/** Serialises a value as JSON with sorted keys, so that equal values give equal texts. Undefined gives `''`. */
export function canonicalJson(value: unknown): string {
  return (
    JSON.stringify(value, (_, inner: unknown) =>
      typeof inner === 'object' && inner !== null && !Array.isArray(inner)
        ? Object.fromEntries(Object.entries(inner).sort(([a], [b]) => (a < b ? -1 : 1)))
        : inner,
    ) ?? ''
  );
}
