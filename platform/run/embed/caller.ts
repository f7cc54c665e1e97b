import {
  callerFromClaims,
  defaultClaims,
  lacksPlatformRole,
  type DeclaredCallers,
} from '@tradewind/chassis/auth/claims.ts';
import type { TokenVerifier } from '@tradewind/chassis/auth/token-verifier.ts';
import type { Handler, RawRequest, RawResponse } from '@tradewind/chassis/http/raw.ts';
import type { Caller } from '@tradewind/chassis/http/route.ts';
import { parseTraceparent } from '@tradewind/chassis/http/trace-context.ts';
import { traceFields } from '@tradewind/chassis/log-fields.ts';
import { activeTraceparent } from '@tradewind/host/tracing/active-span.ts';
import { embedErrors } from './errors.ts';
import type { AppCaller } from './types.ts';

/** Sends a request to the gateway in the name of a caller. */
export type Ask = (caller: Caller, request: RawRequest) => Promise<RawResponse>;

/** Believes the tokens that `askAs` writes. A gateway with this verifier must get its requests from `askAs` alone. */
export const trustingTokens: TokenVerifier = {
  verify: async (token) => JSON.parse(Buffer.from(token, 'base64url').toString()) as Caller,
};

/**
 * Creates the way into a gateway that has `trustingTokens`. It drops the `Authorization` header that a client sent, and
 * continues the application's trace.
 */
export function askAs(gateway: Handler): Ask {
  return (caller, request) => {
    const traceparent = chooseParent(request.headers['traceparent']);
    const headers: RawRequest['headers'] = { ...request.headers, ...(traceparent && { traceparent }) };
    if (caller.role === 'anonymous') delete headers['authorization'];
    else headers['authorization'] = `Bearer ${Buffer.from(JSON.stringify(caller)).toString('base64url')}`;
    return gateway({ ...request, headers });
  };
}

/** The application's active span is the nearer parent, unless the request names another trace. */
function chooseParent(header: string | undefined): string | undefined {
  const [given, active] = [parseTraceparent(header), activeTraceparent()];
  return given && traceFields(given).trace_id !== traceFields(active).trace_id ? given : active;
}

/**
 * Converts the application's caller. It is read as the claims of a token are.
 * @throws CodedError `caller-invalid`
 */
export function toCaller(given: AppCaller, declared: DeclaredCallers): Caller {
  if (given === undefined || given === null) return { role: 'anonymous' };
  const { tenant, roles, ...named } = given;
  const [[role = '', sub] = [], ...more] = Object.entries(named);
  checkMembership(given, role, declared);
  const claims = { sub, tenant, role: role === 'customer' ? (roles ?? role) : [role, roles].flat() };
  const isNamed = more.length === 0 && ['customer', 'operator'].includes(role);
  if (!isNamed) refuseCaller(false, declared);
  const caller = callerFromClaims(claims, defaultClaims, declared);
  return caller ?? refuseCaller(lacksPlatformRole(claims, defaultClaims, declared), declared);
}

function refuseCaller(reachesAll: boolean, { platformRole }: DeclaredCallers): never {
  const fault = reachesAll
    ? `an operator needs a tenant, or the role ${platformRole} to reach all`
    : 'a caller is { customer: id } or { operator: id }, with a text as id, or undefined';
  throw embedErrors.error('caller-invalid', fault);
}

function checkMembership(
  { tenant, roles = [] }: NonNullable<AppCaller>,
  role: string,
  declared: DeclaredCallers,
): void {
  const known = [role, declared.platformRole ?? role, ...(declared.roles ?? [])];
  if (!Array.isArray(roles) || !roles.every((each: string) => known.includes(each)))
    throw embedErrors.error('caller-invalid', "a caller's roles must be a list of roles that the system declares");
  if (tenant !== undefined && !declared.tenants)
    throw embedErrors.error('caller-invalid', 'a caller has a tenant, and the system declares no tenants');
}
