import type { Principal } from '@tradewind/messages/envelope.ts';
import { id } from '@tradewind/messages/id.ts';
import { formatPrincipal } from '@tradewind/messages/principal.ts';
import { tenantField } from '@tradewind/messages/tenant.ts';
import { bearerChallenge } from './bearer-challenge.ts';
import { Problem } from './problem.ts';
import type { Caller, Membership, Route } from './route.ts';

/** The name of a role that a system declares. */
export const ROLE_NAME = /^[\w.:/-]{1,64}$/;
const X_CALLER = /^([a-z]+):([^;]+)(?:;tenant=([^;]+))?(?:;roles=([^;]+))?$/;

/**
 * Returns the value of `x-caller`, such as `customer:ada` or `customer:ada;tenant=acme;roles=customer,staff`; undefined
 * for an anonymous caller. A service that calls for a tenant names it here too, so that the callers' proof covers it.
 */
export function encodeCaller(caller: Caller): string | undefined {
  const { tenant, roles } = caller;
  const identity = identityOf(caller);
  return identity && identity + (tenant ? `;tenant=${tenant}` : '') + (roles ? `;roles=${roles.join(',')}` : '');
}

/** Lists all roles of a caller. */
export function rolesOf({ role, roles }: Caller): readonly string[] {
  return roles ?? [role];
}

/** Returns `customer:ID`, `operator:NAME`, `listener:NAME` or `service:NAME`; undefined for an anonymous caller. */
export function identityOf(caller: Caller): string | undefined {
  switch (caller.role) {
    case 'anonymous':
      return undefined;
    case 'customer':
      return `customer:${caller.customerId}`;
    case 'operator':
    case 'listener':
    case 'service':
      return `${caller.role}:${caller.name}`;
  }
}

/** Converts a request's caller into the principal that is recorded on the events that the request causes. */
export function toPrincipal(caller: Caller): Principal {
  switch (caller.role) {
    case 'anonymous':
      return { authtype: 'unauthenticated' };
    case 'customer':
      return { authtype: 'app_user', authid: caller.customerId, ...ownRolesOf(caller) };
    case 'operator':
      return { authtype: 'user', authid: caller.actor ?? caller.name, ...ownRolesOf(caller) };
    case 'listener':
    case 'service':
      return { authtype: 'service_account', authid: caller.name };
  }
}

function ownRolesOf({ role, roles }: Caller): Pick<Principal, 'authroles'> {
  const authroles = roles?.filter((each) => each !== role).join(',');
  return authroles ? { authroles } : {};
}

/** Formats a caller as the audit trail names them, such as `operator:olga`. */
export function formatCaller(caller: Caller): string {
  return formatPrincipal(toPrincipal(caller));
}

/**
 * Parses the caller from the `x-caller` header, which the gateway or another service sent.
 * @param actor the header `x-caller-actor`. It counts only beside an operator's `x-caller`.
 * @throws Problem `token-invalid` if the header is malformed
 */
export function decodeCaller(header: string | undefined, actor?: string): Caller {
  if (header === undefined) return { role: 'anonymous' };
  const [, role, name = '', tenant, roles] = X_CALLER.exec(header) ?? [];
  const membership = readMembership(tenant, roles);
  if (membership && id.safeParse(name).success) {
    if (role === 'customer') return { role, customerId: name, ...membership };
    if (role === 'operator') return { ...toOperator(name, actor), ...membership };
    if (role === 'listener' || role === 'service') return { role, name, ...membership };
  }
  throw new Problem('token-invalid', 'The header x-caller is malformed.');
}

/**
 * Checks that the caller has one of the route's roles, and no tenant unless the route keeps tenants apart.
 * @throws Problem `token-missing` · `forbidden`
 */
export function authorize(caller: Caller, route: Pick<Route, 'roles' | 'tenanted'>): void {
  if (caller.role === 'service') return;
  if (caller.tenant !== undefined && !route.tenanted)
    throw new Problem('forbidden', 'This concerns all tenants, so it needs a token without a tenant.');
  if (route.roles.length === 0 || rolesOf(caller).some((role) => route.roles.includes(role))) return;
  if (caller.role === 'anonymous') throw new Problem('token-missing', 'This needs a bearer token.');
  const description = `The role ${rolesOf(caller).join(' or ')} may not do this.`;
  const challenge = bearerChallenge({ error: 'insufficient_scope', description, scope: route.roles });
  throw new Problem('forbidden', description, { headers: { 'www-authenticate': challenge } });
}

function toOperator(name: string, actor: string | undefined): Caller {
  return actor !== undefined && id.safeParse(actor).success
    ? { role: 'operator', name, actor }
    : { role: 'operator', name };
}

function readMembership(tenant: string | undefined, roles: string | undefined): Membership | undefined {
  if (tenant !== undefined && !id.safeParse(tenant).success) return undefined;
  return { ...tenantField(tenant), ...(roles !== undefined && { roles: roles.split(',') }) };
}
