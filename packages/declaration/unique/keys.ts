import { tenantOf } from '@tradewind/messages/tenant.ts';

/** No field can have this ending. */
const ACROSS_TENANTS = '@all';

/**
 * Returns the key under which a value is claimed among all tenants. The value is also claimed in its own tenant, with the
 * field's name as the key. So a release with `acrossTenants` and one without it share a claim during a rollout.
 */
export function keyAcrossTenants(field: string): string {
  return field + ACROSS_TENANTS;
}

export function fieldOf(key: string): string {
  return key.replace(ACROSS_TENANTS, '');
}

/** Returns the tenant in which an aggregate claims under a key; undefined across tenants, and for an id without a tenant. */
export function tenantOfClaim(key: string, aggregateId: string): string | undefined {
  return key.endsWith(ACROSS_TENANTS) ? undefined : tenantOf(aggregateId);
}
