import { tenantOf } from '@tradewind/messages/tenant.ts';

// The deletion of a tenant is on record as one erasure, which counts for all of its people. So it is kept, saved and
// restored as erasures are. No person has such a name, since no tenant has a colon.
const PREFIX = 'tradewind:tenant/';
/** The first tenant has this name here, as in `scopedText`. */
const FIRST = '.';

/** The key store keeps the secret of unique values under this id, so that backups and moves of the keys include it. */
export const SYSTEM_SUBJECT = 'tradewind:unique';

/** Returns the subject of the erasure that deletes a tenant. @param tenant as messages name it */
export function subjectOfTenant(tenant: string | undefined): string {
  return PREFIX + (tenant ?? FIRST);
}

export function isTenantSubject(subject: string): boolean {
  return subject.startsWith(PREFIX);
}

/** Returns the tenant that an erasure deletes; undefined if it erases a person. @param first the first tenant's name */
export function tenantErasedBy(subject: string, first: string | undefined): string | undefined {
  if (!isTenantSubject(subject)) return undefined;
  return subject === subjectOfTenant(undefined) ? first : subject.slice(PREFIX.length);
}

/** Returns the subject whose erasure takes a key with it: for a person, that of their tenant. */
export function enclosingSubjectOf(subject: string): string {
  return subject === SYSTEM_SUBJECT ? subject : subjectOfTenant(tenantOf(subject));
}
