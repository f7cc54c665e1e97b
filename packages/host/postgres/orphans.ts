import { sampleViews } from '@tradewind/core/views/store/postgres/sample.ts';
import { hasLivingProcess, readHistory, writeHistory } from '@tradewind/event-store/postgres/history.ts';
import { sampleEvents, sampleOpenSagas } from '@tradewind/event-store/postgres/sample.ts';
import { checkStoredData, type OrphanOptions, type StoredData } from '../stored-data.ts';
import type { ServiceDatabase } from './ownership.ts';

/**
 * Runs the check at the start on a service's migrated database.
 * @throws CodedError `data-orphaned` if the service would give wrong results
 */
export function checkOrphans({ declared, connection }: ServiceDatabase, options: OrphanOptions): Promise<void> {
  const stored: StoredData = {
    readHistory: () => readHistory(connection),
    writeHistory: (history) => writeHistory(connection, history),
    sampleEvents: (owners) => sampleEvents(connection, owners),
    sampleOpenSagas: (names) => sampleOpenSagas(connection, names),
    hasLivingProcess: () => hasLivingProcess(connection),
    sampleViews: () => sampleViews(connection, declared.name),
  };
  return checkStoredData(declared, stored, options);
}
