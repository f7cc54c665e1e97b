import { jest } from '@jest/globals';
import pg from 'pg';
import { sql } from '../harness/database.ts';

const TABLES = `
  select schemaname || '.' || relname as name, n_tup_ins::int as written,
    (seq_tup_read + greatest(0, idx_tup_fetch, (select sum(idx_tup_read) from pg_stat_user_indexes i where i.relid = t.relid)))::int as read
  from pg_stat_user_tables t`;

const connecting = jest.spyOn(pg.Client.prototype, 'connect');

/**
 * Returns how many rows of each table PostgreSQL has read and inserted so far. The log is in these tables too. A backend
 * may keep its counts for ten seconds, so each connection of this process is told to report them first.
 */
export async function readStatistics(url: string) {
  const clients = (connecting.mock.contexts as (pg.Client & { _ending: boolean })[]).filter(
    ({ database, _ending: isClosed }) => !isClosed && `/${database}` === new URL(url).pathname,
  );
  // A connection that closes meanwhile reports as it ends.
  await Promise.allSettled(clients.map((client) => client.query('select pg_stat_force_next_flush()')));
  return sql<{ name: string; written: number; read: number }>(url, TABLES);
}
