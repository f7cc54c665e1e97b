import { getPostgreSQLEventStore, type PostgresEventStore } from '@event-driven-io/emmett-postgresql';
import pg from 'pg';
import { event, newStream } from './payload.ts';

/** Opens Emmett's store as its documentation does, with a pool of this size, and creates its tables in advance. */
export async function openEmmett(
  url: string,
  connections: number,
): Promise<{ store: PostgresEventStore; close(): Promise<void> }> {
  const pool = new pg.Pool({ connectionString: url, max: connections });
  const store = getPostgreSQLEventStore(url, { connectionOptions: { pool } });
  await store.schema.migrate();
  return {
    store,
    async close() {
      await store.close();
      await pool.end();
    },
  };
}

/**
 * Appends one event to a new stream.
 * @returns the id of the event.
 */
export async function appendToEmmett(store: PostgresEventStore): Promise<string> {
  const stream = newStream();
  const { data, type, ...metadata } = event(stream);
  await store.appendToStream(stream, [{ type, data: data as Record<string, unknown>, metadata }], {
    expectedStreamVersion: 'STREAM_DOES_NOT_EXIST',
  });
  return metadata.id;
}
