import { encodeCaller } from '@tradewind/chassis/http/caller.ts';
import { connectionOptions } from '@tradewind/chassis/http/end-to-end.ts';
import { mayNameHeader } from '@tradewind/chassis/http/named-headers.ts';
import type { Caller } from '@tradewind/chassis/http/route.ts';
import type { TraceContext } from '@tradewind/chassis/http/trace-context.ts';

/** The headers that reach a service. All others are dropped, so that no caller can send an identity of its own. */
const FORWARDED_HEADERS = [
  'accept',
  'accept-language',
  'content-type',
  'content-encoding',
  'idempotency-key',
  'if-match',
  'if-none-match',
  'if-unmodified-since',
  'prefer',
  'user-agent',
];

/** The gateway's `Via` header, which RFC 9110, 7.6.3, requires. */
const VIA = '1.1 tradewind';

/**
 * Returns the request headers that the service gets.
 * @param named the headers that the route names. They are checked again, since any program can write a manifest.
 */
export function toServiceHeaders(
  given: Record<string, string>,
  caller: Caller,
  { requestId, traceparent, tracestate }: TraceContext,
  named?: readonly string[],
): Record<string, string> {
  const headers: Record<string, string> = {
    'x-request-id': requestId,
    traceparent,
    via: given['via'] === undefined ? VIA : `${given['via']}, ${VIA}`,
  };
  const forThisHop = connectionOptions(given);
  for (const name of forwardedWith(named)) {
    const value = given[name];
    if (value !== undefined && !forThisHop.includes(name)) headers[name] = value;
  }
  if (tracestate !== undefined) headers['tracestate'] = tracestate;
  const identity = encodeCaller(caller);
  if (identity !== undefined) headers['x-caller'] = identity;
  if (caller.role === 'operator' && caller.actor !== undefined) headers['x-caller-actor'] = caller.actor;
  return headers;
}

function forwardedWith(named: readonly string[] | undefined): readonly string[] {
  return named ? [...FORWARDED_HEADERS, ...named.filter(mayNameHeader)] : FORWARDED_HEADERS;
}
