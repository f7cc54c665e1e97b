import type { Database } from './database.ts';

const BATCH_ROWS = 20_000;
/** One round ends after five million rows, so that a stop does not wait long for it. The next round takes the rest. */
const MAX_BATCHES = 250;

/**
 * Deletes the rows that are older than `before`, each batch in a transaction of its own. One statement for a long backlog
 * would time out and be rolled back in every round.
 */
export async function pruneTable(database: Database, table: 'inbox' | 'answers', before: number): Promise<void> {
  const statement = {
    name: `prune-${table}`,
    text: `
      with gone as (
        delete from ${table}
        where ctid = any(array(select ctid from ${table} where at < $1 limit ${BATCH_ROWS})) returning 1)
      select count(*)::int as rows from gone`,
  };
  for (let batch = 0; batch < MAX_BATCHES; batch += 1) {
    const [gone] = await database.query<{ rows: number }>(statement, [before]);
    if (gone?.rows !== BATCH_ROWS) return;
  }
}
