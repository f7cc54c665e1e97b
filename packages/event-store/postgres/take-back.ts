import { storeErrors, type RecoveredBatch } from '../port.ts';
import { storableJson } from '../storable.ts';
import type { Database } from './database.ts';

const TAKE_BACK = { name: 'take-back', text: 'select take_back($1, $2, $3, $4, $5, $6, $7, $8) as moved' };

/**
 * Commits a batch of recovered events in one statement.
 * @throws as `EventStore.takeBack`
 */
export async function takeBack(database: Database, batch: Partial<RecoveredBatch>, now: number): Promise<void> {
  const events = batch.events?.map(({ subject: stream, streamversion: version, ...envelope }) => ({
    stream,
    version,
    envelope,
  }));
  const lists = [events, batch.levels, batch.inbox, batch.responses, batch.timers, batch.tasks];
  const values = [...lists.map((list = []) => storableJson(list, 'batch')), batch.sentTasks ?? [], now];
  const [row] = await database.query<{ moved: string | null }>(TAKE_BACK, values);
  if (row?.moved) throw storeErrors.error('stream-conflict', `${row.moved} has changed meanwhile`);
}
