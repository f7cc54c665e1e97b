/**
 * Returns the name under which a tenant's id is stored and correlated, such as `acme/order-1`. Neither a tenant nor an
 * id has a slash, so two tenants never share a name.
 * @param tenant is undefined for data without a tenant, whose ids stay as they are.
 */
export function scopedId(tenant: string | undefined, id: string): string {
  return tenant === undefined ? id : `${tenant}/${id}`;
}

/** Returns the tenant of a scoped id. */
export function tenantOf(scoped: string): string | undefined {
  const slash = scoped.indexOf('/');
  return slash < 0 ? undefined : scoped.slice(0, slash);
}

/** Returns a scoped id as its tenant knows it. */
export function unscopedId(scoped: string): string {
  return scoped.slice(scoped.indexOf('/') + 1);
}

/** Returns the field `tenant` to spread into a message or a caller; nothing if there is no tenant. */
export function tenantField(tenant: string | undefined): { tenant?: string } {
  return tenant === undefined ? {} : { tenant };
}

/** Returns the part of a lineage that says which saga or schedule, and so which tenant, a message belongs to. */
export function aboutScoped(scoped: string): { correlationid: string; tenant?: string } {
  return { correlationid: scoped, ...tenantField(tenantOf(scoped)) };
}
