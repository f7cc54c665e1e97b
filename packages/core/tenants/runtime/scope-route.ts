import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { Route, RouteRequest } from '@tradewind/chassis/http/route.ts';
import { inTenant } from '@tradewind/chassis/tenant.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { id } from '@tradewind/messages/id.ts';
import { scopedId, tenantField } from '@tradewind/messages/tenant.ts';
import { z } from 'zod';
import { firstOf, toStoredTenant, type Tenants } from '../tenants.ts';
import type { TenantGate } from './gate.ts';

/** The roles that, without a tenant, are the platform's and may see all tenants. */
const PLATFORM_ROLES: readonly string[] = ['operator', 'listener', 'service'];

const namedTenant = id
  .optional()
  .meta({ description: 'The tenant, for an operator of the platform or a caller of a public route.' });

/**
 * Makes a route run for the tenant of each request. Every route of a service passes here.
 * @throws CodedError `declaration-invalid` for a route that users of a tenant would call, and that keeps no tenants apart
 */
export function scopeRoute(route: Route, tenants: Tenants | undefined, gate?: TenantGate): Route {
  if (!tenants) return { ...route, tenanted: false };
  if (route.tenanted === 'by-content') return route;
  if (route.tenanted)
    return { ...withTenantQuery(route), handle: (request) => handleFor(route, request, tenants, gate) };
  const { method, path, roles, audience } = route;
  if (audience === 'public' && (roles.length === 0 || !roles.every((role) => PLATFORM_ROLES.includes(role))))
    refuseDeclaration(
      `${method} ${path} is written by hand, and would serve all tenants alike: keep them apart in it and say "tenanted: true", or leave it to operators`,
    );
  // Only another service gets here with a tenant.
  return { ...route, handle: (request) => inTenant(request.caller.tenant, () => route.handle(request)) };
}

function withTenantQuery(route: Route): Route {
  const { method, path, query = z.looseObject({}), problems } = route;
  if (!(query instanceof z.ZodObject) || 'tenant' in query.shape)
    refuseDeclaration(
      `the query of ${method} ${path} must be a z.object without the field tenant, which names the tenant`,
    );
  return {
    ...route,
    query: query.safeExtend({ tenant: namedTenant }),
    problems: [...problems, 'tenant-missing', 'tenant-suspended', 'tenant-deleted'],
  };
}

async function handleFor(route: Route, request: RouteRequest, tenants: Tenants, gate: TenantGate | undefined) {
  const { tenant: named, ...query } = request.query as { tenant?: string };
  const name = chooseTenant(route, request, named, tenants);
  if (gate) await admit(gate, name, request);
  const tenant = toStoredTenant(tenants, name);
  const { idempotency: key, caller } = request;
  const scoped: RouteRequest = {
    ...request,
    query: route.query ? query : {},
    caller: { ...caller, ...tenantField(name) },
    ...tenantField(tenant),
    ...(key && { idempotency: { ...key, scope: scopedId(tenant, key.scope) } }),
  };
  return inTenant(tenant, () => route.handle(scoped));
}

/**
 * A suspended tenant's work goes on, so other services and the operators of the platform still reach it.
 * @throws Problem `tenant-deleted` · `tenant-suspended`
 */
async function admit(gate: TenantGate, tenant: string, { caller }: RouteRequest): Promise<void> {
  await gate.refresh();
  if (gate.isDeleted(tenant)) throw new Problem('tenant-deleted', `The tenant ${tenant} is deleted.`);
  const isOfPlatform = caller.role === 'service' || (caller.role === 'operator' && caller.tenant === undefined);
  if (gate.isSuspended(tenant) && !isOfPlatform)
    throw new Problem('tenant-suspended', `The tenant ${tenant} is suspended.`);
}

/** @throws Problem `forbidden` · `tenant-missing` */
function chooseTenant({ roles }: Route, { caller }: RouteRequest, named: string | undefined, tenants: Tenants) {
  const mayName = roles.length === 0 || PLATFORM_ROLES.includes(caller.role);
  const tenant = caller.tenant ?? (mayName ? (named ?? firstOf(tenants)) : undefined);
  if (tenant === undefined)
    throw new Problem('tenant-missing', mayName ? 'Name the tenant with ?tenant=.' : 'The token names no tenant.');
  if (named !== undefined && named !== tenant) throw new Problem('forbidden', 'The token is for another tenant.');
  return tenant;
}
