import { tenantOf } from '@tradewind/messages/tenant.ts';

/** No field can have this ending. */
const ACROSS_TENANTS = '@all';

/**
 * Returns the key under which a value is reserved among all tenants. The value is also reserved in its own tenant, with the
 * field's name as the key. So a release with `acrossTenants` and one without it share a reservation during a rollout.
 */
export function keyAcrossTenants(field: string): string {
  return field + ACROSS_TENANTS;
}

export function fieldOf(key: string): string {
  return key.replace(ACROSS_TENANTS, '');
}

/** Returns the tenant in which an aggregate reserves under a key; undefined across tenants, and for an id without a tenant. */
export function tenantOfReservation(key: string, aggregateId: string): string | undefined {
  return key.endsWith(ACROSS_TENANTS) ? undefined : tenantOf(aggregateId);
}
