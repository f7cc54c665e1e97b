import { migrate as runMigrations } from 'tradewind/chassis/postgres/migrate.ts';
import { PostgresPool, type PostgresPoolOptions } from 'tradewind/chassis/postgres/pool.ts';

/** A row of the table `notifications`. `kind` ends with a refund's number, and `at` is in epoch milliseconds. */
export type StoredRow = Record<'orderId' | 'customerId' | 'kind' | 'subject' | 'text', string> & { at: number };
export type RowKey = Pick<StoredRow, 'at' | 'orderId' | 'kind'>;

export interface StoredRows {
  /** Reads the rows that follow a key, newest first. */
  page(after: RowKey | undefined, limit: number): Promise<StoredRow[]>;
}

const PAGE = `
  select order_id as "orderId", customer_id as "customerId", kind, subject, text, at::float8 as at
  from notifications n where (n.at, order_id, kind) < ($1::bigint, $2, $3)
  order by n.at desc, order_id desc, kind desc limit $4`;
const BEFORE_ALL: RowKey = { at: Number.MAX_SAFE_INTEGER, orderId: '', kind: '' };

/** Puts the table behind the fence, so that no process of an earlier release adds a row once the import has begun. */
export function migrate(url: string): Promise<void> {
  const folder = new URL('./migrations', import.meta.url);
  return runMigrations({ url, folder, table: 'notifications_migrations', guarded: ['notifications'] });
}

export async function openStoredRows({ url, watch }: Pick<PostgresPoolOptions, 'url' | 'watch'>) {
  await migrate(url);
  const limits = { connections: 1, queryTimeoutMs: 30_000, idleTimeoutMs: 1_000 };
  const pool = new PostgresPool({ url, watch, settings: {}, ...limits });
  const page: StoredRows['page'] = async ({ at, orderId, kind } = BEFORE_ALL, limit) =>
    (await pool.query<StoredRow>({ text: PAGE, values: [at, orderId, kind, limit] })).rows;
  return { page, close: () => pool.close() };
}
