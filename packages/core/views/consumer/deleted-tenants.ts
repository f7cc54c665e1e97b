import type { LogRecord } from '@tradewind/log/port.ts';
import type { PartContext } from '../../parts/part.ts';
import { ownerOf } from '../../tenants/deletion-events.ts';
import { viewErrors } from '../errors.ts';

/** @throws CodedError `view-overtaken` if the tenant of one of these records has been deleted since it was read */
export type CheckTenants = (records: readonly Pick<LogRecord, 'envelope'>[]) => Promise<void>;

/**
 * Creates the last check before a fold commits, since a handler or a key store may have taken longer than a deletion. After
 * its error the records are read again, and the log then gives placeholders for them.
 */
export function createTenantCheck({ isTenantDeleted, tenants }: PartContext): CheckTenants | undefined {
  if (!isTenantDeleted) return undefined;
  return async (records) => {
    for (const tenant of new Set(records.flatMap(({ envelope }) => ownerOf(envelope, tenants) ?? [])))
      if (await isTenantDeleted(tenant)) throw viewErrors.error('view-overtaken', `the tenant ${tenant} is deleted`);
  };
}
