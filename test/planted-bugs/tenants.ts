import type { Mutant, Patch } from './search/mutant.ts';

const leak = (name: string, description: string, ...patches: Patch[]): Mutant => ({
  name,
  description,
  system: 'test/systems/clinic/system.ts',
  patches,
});

/** Planted leaks between tenants. */
export const tenantBugs: Mutant[] = [
  leak('aggregate-shared-by-tenants', 'two tenants write to the aggregate of one id', {
    file: 'packages/core/aggregates/runtime/decider.ts',
    find: 'readStreamId(data, this.#rules.id, lineage.tenant)',
    replace: 'readStreamId(data, this.#rules.id)',
  }),
  leak('key-shared-by-tenants', 'an idempotency key of one tenant gets the answer to another', {
    file: 'packages/core/tenants/runtime/scope-route.ts',
    find: 'scope: scopedId(tenant, key.scope)',
    replace: 'scope: scopedId(undefined, key.scope)',
  }),
  leak('read-for-the-last-tenant', 'a read runs for the tenant of the last write', {
    file: 'packages/core/tenants/runtime/scope-route.ts',
    find: 'return inTenant(tenant, () => route.handle(scoped));',
    replace:
      "if (route.method !== 'GET') Object.assign(handleFor, { tenant }); return inTenant(Object(handleFor).tenant, () => route.handle(scoped));",
  }),
];
