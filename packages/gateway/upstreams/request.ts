import { createHmac } from 'node:crypto';
import { rolesOf } from '@tradewind/chassis/http/caller.ts';
import type { HttpRequest } from '@tradewind/chassis/http/client.ts';
import { endToEndHeaders } from '@tradewind/chassis/http/end-to-end.ts';
import type { RawRequest } from '@tradewind/chassis/http/raw.ts';
import type { Caller } from '@tradewind/chassis/http/route.ts';
import type { Upstream } from '@tradewind/core/programs/upstream.ts';
import type { Identified } from '../callers/find-caller.ts';
import { prefixOf } from './routes.ts';

/** Matches the headers by which a client could pose as somebody else, reach another path, or confuse the next hop. */
const NOT_FROM_CLIENTS =
  /^(x-(caller|forwarded|console)(-.*)?|x-(real-ip|deadline|original-url|rewrite-url)|forwarded|proxy|tracestate|content-length|expect)$/;
const TOKEN_LIFE_S = 60;

/** An admitted request, with what a service of ours would get of it. */
export interface Admitted extends Identified {
  request: HttpRequest;
}

/** What the gateway knows of a request's way. */
export interface Way {
  /** The client's address. */
  address: string;
  /** Whether the request comes from a trusted proxy, whose `X-Forwarded-*` count. */
  isProxied: boolean;
  now: number;
}

export interface UpstreamTarget {
  secret: string | undefined;
  /** Whether the program gets the client's `Host`. Over TLS it needs its own, by which its certificate is checked. */
  keepsHost: boolean;
}

/** Builds the request to an upstream: the client's own, with a caller that only the gateway can name. */
export function toUpstreamRequest(
  upstream: Upstream,
  target: UpstreamTarget,
  admitted: Admitted,
  way: Way,
): HttpRequest {
  const { raw, caller, request } = admitted;
  const { program, strip, idempotent, deadlineMs } = upstream;
  const headers = {
    ...passedHeaders(admitted, target, upstream),
    ...request.headers,
    ...forwardedHeaders(raw, way),
    ...callerHeaders(caller, { audience: program.name, secret: target.secret, now: way.now }),
  };
  return {
    ...request,
    path: strip ? raw.path.slice(prefixOf(upstream).length).replace(/^(?!\/)/, '/') : raw.path,
    headers,
    streamsAtOnce: true,
    ...(raw.opensWebSocket && { opensWebSocket: true }),
    ...(deadlineMs !== undefined && { deadline: way.now + deadlineMs }),
    ...(idempotent && headers['idempotency-key'] && { repeatable: true }),
  };
}

/** By default a valid token stays at the gateway, since the program could call every other service with it. */
function passedHeaders(
  { raw, caller }: Admitted,
  { keepsHost }: UpstreamTarget,
  { passToken }: Upstream,
): Record<string, string> {
  const withheld = [
    ...(keepsHost ? [] : ['host']),
    ...(caller.role === 'anonymous' || passToken ? [] : ['authorization']),
  ];
  // Servers with CGI's names read `x_caller_id` and `x.caller.id` as `x-caller-id`.
  const mayPass = (name: string) =>
    !NOT_FROM_CLIENTS.test(name.replaceAll(/[^a-z0-9]/g, '-')) && !withheld.includes(name);
  // A server writes the `Date` of an answer itself, but that of a request may be signed.
  const { date } = raw.headers;
  return Object.fromEntries(
    Object.entries({ ...endToEndHeaders(raw.headers), ...(date && { date }) }).filter(([name]) => mayPass(name)),
  );
}

function forwardedHeaders({ headers }: RawRequest, { address, isProxied }: Way): Record<string, string> {
  const { 'x-forwarded-proto': proto = 'http', 'x-forwarded-host': host = headers['host'] } = isProxied ? headers : {};
  return {
    'x-forwarded-proto': proto,
    ...(address && { 'x-forwarded-for': address }),
    ...(host && { 'x-forwarded-host': host }),
  };
}

/** Names the caller in plain headers, and in a JSON Web Token for a program that others than the gateway can reach. */
function callerHeaders(
  caller: Caller,
  { audience, secret, now }: { audience: string; secret: string | undefined; now: number },
): Record<string, string> {
  if (caller.role === 'anonymous') return {};
  const sub = caller.role === 'customer' ? caller.customerId : caller.name;
  const [roles, { tenant }] = [rolesOf(caller), caller];
  const { subject, tenant: tenantClaim } = caller.claimed ?? { subject: sub, tenant };
  const plain = {
    'x-caller-id': sub,
    'x-caller-subject': toHeaderValue(subject),
    ...(tenantClaim && { 'x-caller-tenant-claim': toHeaderValue(tenantClaim) }),
    'x-caller-roles': roles.join(','),
    ...(tenant && { 'x-caller-tenant': tenant }),
  };
  if (secret === undefined) return plain;
  const claims = {
    sub,
    subject,
    roles,
    tenant,
    tenant_claim: tenantClaim,
    aud: audience,
    exp: Math.floor(now / 1_000) + TOKEN_LIFE_S,
  };
  const signed = [{ alg: 'HS256', typ: 'JWT' }, claims]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  return { ...plain, 'x-caller-token': `${signed}.${createHmac('sha256', secret).update(signed).digest('base64url')}` };
}

/** Percent-encodes only `%`, blanks and what is no printable ASCII, so that the usual subjects arrive as they are. */
function toHeaderValue(claim: string): string {
  return claim.replaceAll(/[^!-$&-~]+/g, encodeURIComponent);
}
