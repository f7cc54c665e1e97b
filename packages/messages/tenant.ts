/**
 * Returns the name under which a tenant's id is stored and correlated, such as `acme/order-1`. Neither a tenant nor an
 * id has a slash, so two tenants never share a name.
 * @param tenant is undefined for data without a tenant, whose ids stay as they are.
 */
export function scopedId(tenant: string | undefined, id: string): string {
  return tenant === undefined ? id : `${tenant}/${id}`;
}

/**
 * Works like `scopedId` for any text, such as a person's id or a key. In a system with tenants, a text of the first
 * tenant that has a slash gets `./` in front, which is no tenant's name, since it would otherwise be the name of another tenant's text.
 */
export function scopedText(tenant: string | undefined, text: string, hasTenants = true): string {
  return scopedId(tenant ?? (hasTenants && text.includes('/') ? '.' : undefined), text);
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

/**
 * Returns the target of an operator's request about a scoped id. A path can hold no slash, so the query names the tenant.
 * @param path makes the path from the encoded id.
 */
export function scopedTarget(
  scoped: string,
  path: (id: string) => string,
  query: Record<string, string | undefined> = {},
): string {
  const fields = Object.entries({ ...query, tenant: tenantOf(scoped) }).filter(([, value]) => value !== undefined);
  const tail = fields.map(([name, value = '']) => `${name}=${encodeURIComponent(value)}`).join('&');
  return path(encodeURIComponent(unscopedId(scoped))) + (tail && `?${tail}`);
}
