import { createHash } from 'node:crypto';
import { encodeCaller } from './caller.ts';
import { Problem } from './problem.ts';
import type { RawRequest } from './raw.ts';
import type { Caller, IdempotencyKey, Route, RouteRequest } from './route.ts';

const KEY = /^[\x21-\x7e]{1,128}$/;

/**
 * The key with its scope (caller and operation) and a fingerprint of method, path and body. The order of the body's
 * fields does not matter.
 * @throws Problem `idempotency-key-missing`
 */
export function readIdempotencyKey(route: Route, caller: Caller, raw: RawRequest, body: unknown): IdempotencyKey {
  const key = raw.headers['idempotency-key'];
  if (key === undefined || !KEY.test(key))
    throw new Problem('idempotency-key-missing', 'Send an Idempotency-Key of 1 to 128 visible ASCII characters.');
  const content = `${raw.method} ${raw.path}\n${canonicalJson(body)}`;
  const fingerprint = createHash('sha256').update(content).digest('base64url');
  return { scope: `${encodeCaller(caller) ?? 'anonymous'} ${route.operationId}`, key, fingerprint };
}

/** The key of a request to a route with `idempotent: true`. @throws Problem `idempotency-key-missing` on any other route */
export function requireIdempotencyKey({ idempotency }: RouteRequest): IdempotencyKey {
  if (!idempotency) throw new Problem('idempotency-key-missing', 'This needs an Idempotency-Key.');
  return idempotency;
}

/** JSON with sorted keys: equal values give equal texts. `''` for undefined. */
export function canonicalJson(value: unknown): string {
  return (
    JSON.stringify(value, (_, inner: unknown) =>
      typeof inner === 'object' && inner !== null && !Array.isArray(inner)
        ? Object.fromEntries(Object.entries(inner).sort(([a], [b]) => (a < b ? -1 : 1)))
        : inner,
    ) ?? ''
  );
}
