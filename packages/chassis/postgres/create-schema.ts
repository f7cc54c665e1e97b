import pg from 'pg';
import type { Connection } from './connection.ts';

/**
 * Creates the schema that a connection has as its `search_path`, unless it exists. A role that may not create schemas would be
 * refused even with `if not exists`, so this asks first.
 */
export async function createSchema(connection: Connection, schema: string): Promise<void> {
  if ((await connection.query('select where current_schema() is null')).rowCount === 0) return;
  const name = pg.escapeIdentifier(schema);
  await connection.query(
    `select pg_advisory_xact_lock(hashtext(${pg.escapeLiteral(name)})); create schema if not exists ${name}`,
  );
}
