import { sendHeartbeats, SNAPSHOT_SETTINGS, StandardClient } from '@tradewind/chassis/postgres/standard-client.ts';
import type { ParkedRecord } from '@tradewind/log/parking/port.ts';
import { toParkedRecord, type ParkedRecordRow } from '@tradewind/log/parking/postgres/rows.ts';
import { LIST } from '@tradewind/log/parking/postgres/statements.ts';
import type pg from 'pg';
import { rethrow } from '../store/postgres/connection.ts';

const PAGE_SIZE = 500;

/** A read-only connection to the database of the read model that a view replaces. */
export interface EarlierModel {
  hasTable(name: string): Promise<boolean>;
  /** Waits until no other connection has this lock. All later queries read one snapshot, taken after that wait. */
  lock(name: string): Promise<void>;
  pages<Row extends pg.QueryResultRow>(query: string): AsyncIterable<Row[]>;
  /** Lists the parked and dropped records of a group, oldest first. */
  setAside(group: string): Promise<ParkedRecord[]>;
  close(): Promise<void>;
}

/** Its methods throw CodedError `view-unavailable`, or the driver's error for a wrong query. */
export async function openEarlierModel(url: string): Promise<EarlierModel> {
  const client = new StandardClient({ url, schemas: ['parking'], queryTimeoutMs: 0 });
  const query = async <Row extends pg.QueryResultRow>(text: string, values: unknown[] = []) =>
    (await client.query<Row>(text, values).catch(rethrow)).rows;
  await client.openSession(SNAPSHOT_SETTINGS).catch((error: unknown) => client.end().then(() => rethrow(error)));
  return {
    hasTable: async (name) => (await query('select where to_regclass($1) is not null', [name])).length > 0,
    async lock(name) {
      await query('select pg_advisory_lock(hashtext($1))', [name]);
      await query('begin isolation level repeatable read read only');
      sendHeartbeats(client, 'in-transaction');
    },
    async *pages<Row extends pg.QueryResultRow>(text: string) {
      await query(`declare earlier no scroll cursor for ${text}`);
      const next = () => query<Row>(`fetch ${PAGE_SIZE} from earlier`);
      for (let page = await next(); page.length > 0; page = await next()) yield page;
      await query('close earlier');
    },
    setAside: async (group) => (await query<ParkedRecordRow>(LIST.text, [group, null, null, null])).map(toParkedRecord),
    close: () => client.end(),
  };
}
