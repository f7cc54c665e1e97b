import { scopedText } from '@tradewind/messages/tenant.ts';

/**
 * A scope is the data of one tenant, or the data without a tenant. A scoped key names a row among those of all scopes.
 * No row key has NUL, so no text that a caller or an event chooses is the scoped key of another scope.
 */
const MARK = '\0';

/** Returns the scoped key of a row. Without a tenant, that is the row's key itself. */
export function scopedKey(tenant: string | undefined, key: string): string {
  return tenant === undefined ? key : `${MARK}${tenant}${MARK}${key}`;
}

/** Takes a scoped key apart. */
export function splitKey(scoped: string): { tenant: string | undefined; key: string } {
  if (!scoped.startsWith(MARK)) return { tenant: undefined, key: scoped };
  const end = scoped.indexOf(MARK, 1);
  return { tenant: scoped.slice(1, end), key: scoped.slice(end + 1) };
}

/** Writes a scoped key for a person to read. */
export function describeKey(scoped: string): string {
  const { tenant, key } = splitKey(scoped);
  return tenant === undefined ? key : `${key} of the tenant ${tenant}`;
}

/** Returns the scoped id that a scoped key stands for, in a view whose keys are ids. */
export function idOfKey(scoped: string): string {
  const { tenant, key } = splitKey(scoped);
  return scopedText(tenant, key);
}
