import { isDeepStrictEqual } from 'node:util';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { id } from '@tradewind/messages/id.ts';

/**
 * Declares that all data belongs to tenants. `first` is the tenant that owns what was stored before. Its data stays
 * where it is, so its ids and messages have no tenant in them.
 */
export type Tenants = true | { readonly first: string };

/** Returns a tenant as ids and messages name it. */
export function toStoredTenant(tenants: Tenants | undefined, tenant: string | undefined): string | undefined {
  return tenant === firstOf(tenants) ? undefined : tenant;
}

/** Returns the tenant that owns the data without a tenant, if there is one. */
export function firstOf(tenants: Tenants | undefined): string | undefined {
  return typeof tenants === 'object' ? tenants.first : undefined;
}

/** @throws CodedError `declaration-invalid` */
export function checkTenants(owner: string, tenants: Tenants | undefined): void {
  if (tenants !== undefined && tenants !== true && !id.safeParse(tenants?.first).success)
    refuseDeclaration(`the option tenants of ${owner} must be true, or { first: ID } with the id of a tenant`);
}

/**
 * Checks that each service declares the tenants of its system. A pod loads its own service only, so it must know them.
 * @throws CodedError `declaration-invalid`
 */
export function checkSameTenants(system: HasTenants, services: readonly HasTenants[]): void {
  checkTenants(system.name, system.tenants);
  const other = services.find(({ tenants }) => !isDeepStrictEqual(tenants, system.tenants));
  if (other)
    refuseDeclaration(
      `${system.name} and its service ${other.name} differ in the option tenants: give the system and each service the same`,
    );
}

interface HasTenants {
  readonly name: string;
  readonly tenants?: Tenants | undefined;
}
