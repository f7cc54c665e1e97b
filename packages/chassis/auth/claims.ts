import type { Caller, Membership } from '../http/route.ts';
import { subjectToId } from './subject.ts';

/** The claims that identify a token's bearer: names, or JSON pointers (RFC 6901) such as `/realm_access/roles`. */
export interface ClaimMapping {
  id: string;
  /** The claim that holds the bearer's role, or a list of roles. */
  role: string;
  /** Role that makes the bearer a customer; `*` makes everyone with a valid token a customer. */
  customer: string;
  operator: string;
  /** The role that makes the bearer a listener: a program that may read the log. Default: `LISTENER_ROLE`. */
  listener?: string;
  /** The claim that holds the bearer's tenant. Default: `TENANT_CLAIM`. */
  tenant?: string;
}

/** What a system declares about its callers. Claims of other roles, and of a tenant without `tenants`, are ignored. */
export interface DeclaredCallers {
  roles?: readonly string[] | undefined;
  tenants?: unknown;
  /** With upstreams, a caller also gets the claims as they were written. */
  upstreams?: readonly unknown[] | undefined;
  /** The role that an operator or a listener needs as well to reach all tenants. */
  platformRole?: string | undefined;
}

export const TENANT_CLAIM = 'tenant';

/** The claim by which the platform's own issuer lets its operators and listeners reach all tenants. */
export const ALL_TENANTS_CLAIM = 'tradewind_all_tenants';

/** The role has a prefix, since an identity provider may already give the role `listener` to people who must not read the log. */
export const LISTENER_ROLE = 'tradewind-listener';

export const defaultClaims: ClaimMapping = { id: 'sub', role: 'role', customer: 'customer', operator: 'operator' };

/**
 * Derives the caller from a token's claims. Of several roles, `operator` wins over `listener`, and `listener` over
 * `customer` and the system's own. The result is undefined if a claim is missing, has no known role, or names a tenant
 * that cannot be read, and for a token that would reach all tenants without the system's `platformRole`.
 */
export function callerFromClaims(
  payload: object,
  mapping: ClaimMapping,
  declared: DeclaredCallers = {},
): Caller | undefined {
  return lacksPlatformRole(payload, mapping, declared) ? undefined : readCaller(payload, mapping, declared);
}

/** Whether a token would reach all tenants only because it names none. */
export function lacksPlatformRole(payload: object, mapping: ClaimMapping, declared: DeclaredCallers = {}): boolean {
  const caller = declared.tenants ? readCaller(payload, mapping, declared) : undefined;
  if (!caller || caller.role === 'customer' || caller.tenant !== undefined) return false;
  const { platformRole } = declared;
  const hasRole = platformRole !== undefined && [findClaim(payload, mapping.role)].flat().includes(platformRole);
  return !hasRole && findClaim(payload, ALL_TENANTS_CLAIM) !== true;
}

function readCaller(payload: object, mapping: ClaimMapping, declared: DeclaredCallers): Caller | undefined {
  const subject = findClaim(payload, mapping.id);
  const tenantClaim = mapping.tenant ?? TENANT_CLAIM;
  const tenant = declared.tenants ? readTenant(payload, tenantClaim) : {};
  if (!isSubject(subject) || !tenant) return undefined;
  const caller = withRoles(subjectToId(subject), [findClaim(payload, mapping.role)].flat(), mapping, declared);
  const claimed = declared.upstreams && claimedOf(subject, tenant.tenant && String(findClaim(payload, tenantClaim)));
  return caller && { ...caller, ...(caller.role === 'operator' && actorOf(payload)), ...tenant, ...claimed };
}

function claimedOf(subject: string, tenant: string | undefined): Membership {
  const claimed = { subject, ...(tenant && { tenant }) };
  return Object.values(claimed).every((each) => subjectToId(each) === each) ? {} : { claimed };
}

function withRoles(
  name: string,
  claimed: unknown[],
  { customer, operator, listener = LISTENER_ROLE }: ClaimMapping,
  { roles = [] }: DeclaredCallers,
): Caller | undefined {
  const own = roles.filter((role) => claimed.includes(role));
  const beside = (...released: string[]) => (own.length > 0 ? { roles: [...released, ...own] } : {});
  if (claimed.includes(operator)) return { role: 'operator', name, ...beside('operator') };
  if (claimed.includes(listener)) return { role: 'listener', name };
  if (customer === '*' || claimed.includes(customer))
    return { role: 'customer', customerId: name, ...beside('customer') };
  return own.length > 0 ? { role: 'customer', customerId: name, ...beside() } : undefined;
}

/** A claim that is no tenant must not pass for an absent one, since an operator without a tenant reaches all. */
function readTenant(payload: object, name: string): Membership | undefined {
  const claim = findClaim(payload, name);
  if (claim === undefined) return fitsPointer(payload, stepsOf(name)) ? {} : undefined;
  const text = Number.isSafeInteger(claim) ? String(claim) : claim;
  return isSubject(text) ? { tenant: subjectToId(text) } : undefined;
}

/** Reads the claim `act` of RFC 8693, which names who acts on behalf of the token's subject. */
function actorOf(payload: object): { actor?: string } {
  const actor = findClaim(payload, '/act/sub');
  return isSubject(actor) ? { actor: subjectToId(actor) } : {};
}

/**
 * Whether the named claim holds one of the audiences, alone or in a list. A token without the claim is for no
 * audience, and neither is one whose claim is empty.
 */
export function isForAudience(payload: object, claim: string, audiences: readonly string[]): boolean {
  return [findClaim(payload, claim)].flat().some((each) => isSubject(each) && audiences.includes(each));
}

function isSubject(claim: unknown): claim is string {
  return typeof claim === 'string' && claim !== '' && claim.isWellFormed();
}

/** Whether the claims on a pointer's way have the shape that it expects: an object for a name, or a list for an index. */
function fitsPointer(value: unknown, [step, ...rest]: string[]): boolean {
  if (step === undefined || value === undefined) return true;
  if (!isObject(value) || (Array.isArray(value) && !/^\d+$/.test(step))) return false;
  return !Object.hasOwn(value, step) || fitsPointer(value[step], rest);
}

function stepsOf(name: string): string[] {
  return name.startsWith('/')
    ? name
        .slice(1)
        .split('/')
        .map((step) => step.replaceAll('~1', '/').replaceAll('~0', '~'))
    : [name];
}

function findClaim(payload: object, name: string): unknown {
  return stepsOf(name).reduce<unknown>(
    (value, step) => (isObject(value) && Object.hasOwn(value, step) ? value[step] : undefined),
    payload,
  );
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}
