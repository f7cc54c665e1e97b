import { PAGE_BYTES } from '@tradewind/chassis/bytes/page.ts';
import type { PostgresClient } from '@tradewind/chassis/postgres/client.ts';
import { databaseOf } from '@tradewind/chassis/postgres/hosts.ts';
import { sendHeartbeats, SNAPSHOT_SETTINGS, StandardClient } from '@tradewind/chassis/postgres/standard-client.ts';
import pg from 'pg';
import { ledgerErrors } from '../errors.ts';

const FETCH = 500;
/** The column that tells a row of the query from padding. */
const IS_ROW = 'tradewind row';

/** One database as of one instant. */
export interface Snapshot {
  /** Rows of a query, fetched in batches. Read one query to its end before the next. */
  rows<Row extends pg.QueryResultRow>(query: string, values?: unknown[]): AsyncIterable<Row>;
}

/**
 * Reads a database as of one instant, on a read-only connection that is closed at the end. Values are read as a port's
 * other statements read them: by the parsers of `pg.types`, and in the database's time zone.
 * @throws CodedError `source-unavailable` (canRetry)
 */
export function snapshot<T>(url: string, read: (from: Snapshot) => AsyncIterable<T>): AsyncIterable<T> {
  return readSnapshot(url, read, 'port');
}

/** Works like `snapshot`, for the platform's own tables. */
export function standardSnapshot<T>(url: string, read: (from: Snapshot) => AsyncIterable<T>): AsyncIterable<T> {
  return readSnapshot(url, read, 'platform');
}

async function* readSnapshot<T>(
  url: string,
  read: (from: Snapshot) => AsyncIterable<T>,
  reader: 'port' | 'platform',
): AsyncIterable<T> {
  const client = new StandardClient({ url, queryTimeoutMs: 0, ...(reader === 'port' && { types: pg.types }) });
  try {
    await client.openSession({
      application_name: 'tradewind ledger',
      default_transaction_read_only: 'on',
      ...SNAPSHOT_SETTINGS,
    });
    if (reader === 'port') await client.query('reset timezone');
    sendHeartbeats(client, 'in-transaction');
    await client.query('begin isolation level repeatable read read only');
    yield* read({ rows: (query, values = []) => rowsOf(client, query, values) });
  } catch (cause) {
    if (!isOfServer(cause)) throw cause;
    throw ledgerErrors.error(
      'source-unavailable',
      `${databaseOf(url)}: ${(cause as Error).message || 'no connection'}`,
      { cause },
    );
  } finally {
    await client.end().catch(() => undefined);
  }
}

/** Returns all rows of a query that has few. */
export async function allRows<Row extends pg.QueryResultRow>(
  from: Snapshot,
  query: string,
  values?: unknown[],
): Promise<Row[]> {
  const rows: Row[] = [];
  for await (const row of from.rows<Row>(query, values)) rows.push(row);
  return rows;
}

/** Works like `allRows`, on a read-only connection of its own. */
export async function readRows<Row extends pg.QueryResultRow>(
  url: string,
  query: string,
  values?: unknown[],
): Promise<Row[]> {
  const rows: Row[] = [];
  for await (const row of standardSnapshot(url, (from) => from.rows<Row>(query, values))) rows.push(row);
  return rows;
}

/** Returns the first row of a query that has few. */
export async function firstRow<Row extends pg.QueryResultRow>(
  from: Snapshot,
  query: string,
  values?: unknown[],
): Promise<Row | undefined> {
  return (await allRows<Row>(from, query, values))[0];
}

/** Reads the rows of a query in batches, within the client's transaction. */
export async function* rowsOf<Row extends pg.QueryResultRow>(
  client: PostgresClient,
  query: string,
  values: unknown[],
): AsyncIterable<Row> {
  await client.query(`declare reading no scroll cursor for ${padded(query)}`, values);
  for (;;) {
    const { rows } = await client.query<Row>(`fetch ${FETCH} from reading`);
    for (const row of rows) if (row[IS_ROW] && Reflect.deleteProperty(row, IS_ROW)) yield row;
    if (rows.length < FETCH) break;
  }
  await client.query('close reading');
}

/**
 * A cursor counts only rows. So each large row is followed by empty ones, in proportion to its size, and a fetch ends near
 * `PAGE_BYTES`. A lateral join keeps the order of the query.
 */
function padded(query: string): string {
  return `
    select shown.* from (\n${query.replace(/;\s*$/, '')}\n) as given
      cross join lateral generate_series(0, octet_length(row(given.*)::text) / ${PAGE_BYTES / FETCH}) as padding(place)
      left join lateral (select given.*, true as "${IS_ROW}" where padding.place = 0) as shown on true`;
}

/**
 * Whether an error comes from the database. The driver's errors have a code, except when a connection was lost or timed
 * out.
 */
function isOfServer(error: unknown): boolean {
  const { code, message = '' } = error as { code?: unknown; message?: string };
  return code !== undefined || /connection|terminat|timeout/i.test(message);
}
