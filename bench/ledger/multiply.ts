import type pg from 'pg';
import { withClient } from '../../test/harness/database.ts';
import { COPY_MARK, ORDER_ID } from './place-orders.ts';

/**
 * A table that the ledger reads, and how to copy its rows: ids are rewritten in the columns `renamed`, and the columns
 * in `changed` get new values.
 */
interface Copied {
  table: string;
  renamed: Record<string, 'text' | 'json'>;
  /** Expressions by column. `k` is the number of the copy, and `at_ms` its time. */
  changed?: Record<string, string>;
  order?: string;
  /** The condition of the rows to copy, if not all. */
  where?: string;
}

const NOW_MS = 'floor(extract(epoch from now()) * 1000)::bigint';
const STORE: Copied[] = [
  {
    table: 'events',
    renamed: { stream: 'text', envelope: 'json' },
    changed: { position: 'position + k * (select max(position) from original_events)' },
    order: 'position',
  },
  { table: 'answers', renamed: { key: 'text', body: 'json' }, changed: { at: 'at_ms' } },
  { table: 'levels', renamed: { name: 'text', data: 'json' }, where: `name like '%${COPY_MARK}%'` },
];
const AFTER_STORE = 'update relay_position set position = (select max(position) from events)';

/** The tables to copy in each of the shop's databases, and the SQL to run afterwards so that nothing seems to lag. */
const DATABASES: Record<string, { tables: Copied[]; after?: string }> = {
  ...Object.fromEntries(
    ['orders', 'customers', 'inventory', 'payments', 'notifications'].map((name) => [
      name,
      { tables: STORE, after: AFTER_STORE },
    ]),
  ),
  provider: {
    tables: [
      { table: 'entries', renamed: { key: 'text', order_id: 'text' }, changed: { at: 'to_timestamp(at_ms / 1000)' } },
    ],
  },
  order_history: {
    tables: [{ table: 'views.rows', renamed: { key: 'text', data: 'json' } }],
    after: 'update views.positions set next = 1e12',
  },
  brokers: {
    tables: [
      {
        table: 'log.entries',
        renamed: { body: 'text' },
        changed: { record_offset: 'record_offset + k * (max(record_offset) over (partition by partition_id) + 1)' },
        order: 'partition_id, record_offset',
      },
    ],
    after: `update log.partitions p set next_offset =
      (select coalesce(max(record_offset) + 1, 0) from log.entries e where e.partition_id = p.partition_id)`,
  },
};

/** Copies the orders of a stopped shop under new ids, each copy with customers and products of its own. */
export class Multiplier {
  readonly #url: (database: string) => string;
  /** How many times the original orders are there, with the originals. */
  copies = 1;

  constructor(url: (database: string) => string) {
    this.#url = url;
  }

  /** Saves the original rows of each table in a second table, each row with the id of the order that it mentions. */
  async prepare(): Promise<void> {
    for (const [database, { tables }] of Object.entries(DATABASES))
      for (const { table } of tables)
        await this.execute(
          database,
          `create table ${originalOf(table)} as
            select t.*, coalesce(substring(t::text from '${ORDER_ID}'), 'no order') as mentioned from ${table} t`,
        );
  }

  /** Adds copies until there are `copies` in all. @param ageMs how long ago the new rows seem to have been written. */
  async growTo(copies: number, ageMs: number): Promise<void> {
    for (const [database, { tables, after = '' }] of Object.entries(DATABASES)) {
      // The `replica` role turns triggers off: those of inventory would count the copied events again.
      const statements = ['set synchronous_commit = off', 'set session_replication_role = replica'];
      for (const copied of tables) {
        const listed = await this.execute(database, `select * from ${copied.table} limit 0`);
        const columns = listed.fields.map(({ name }) => name);
        for (let k = this.copies; k < copies; k += 1) statements.push(copyStatement(copied, columns, k, ageMs));
      }
      await this.execute(database, [...statements, after].join(';'));
      // Vacuum now, since autovacuum would otherwise run during a measurement.
      if (copies > this.copies + 1) await this.execute(database, 'vacuum analyze');
    }
    this.copies = copies;
  }

  execute(database: string, statement: string): Promise<pg.QueryResult> {
    return withClient(this.#url(database), (client) => client.query(statement));
  }
}

function copyStatement(
  { table, renamed, changed = {}, order, where = 'true' }: Copied,
  columns: string[],
  k: number,
  ageMs: number,
): string {
  const rename = (column: string) =>
    `replace(replace(${column}::text, mentioned, 'o-' || md5(mentioned || k)), '${COPY_MARK}', 'copy' || k || '-')::${renamed[column]}`;
  const values = columns.map((column) => changed[column] ?? (renamed[column] ? rename(column) : column));
  return `insert into ${table} select ${values.join(', ')}
    from ${originalOf(table)} o, (select ${k} as k, ${NOW_MS} - ${ageMs} as at_ms) copy
    where ${where}     ${order ? `order by o.${order.replace(', ', ', o.')}` : ''}`;
}

function originalOf(table: string): string {
  return `original_${table.replace('.', '_')}`;
}
