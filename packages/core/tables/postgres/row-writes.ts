import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import pg from 'pg';
import type { RowWrites } from '../port.ts';

const WATCH = `
  with watched as (
    select coalesce(part.relid, whole)::oid as id
    from unnest($1::regclass[]) whole left join lateral pg_partition_tree(whole) part on true
  )
  select array(table watched)::text as ids, ${toCounts('array(table watched)')}`;

/** Counts the rows that a transaction writes to some tables and their partitions, by the server's statistics. */
export class RowWriteCounter {
  /** The columns that a statement must select for `take`. */
  readonly columns: string;
  #counts: RowWrites;

  static async open(connection: Connection, schema: string, tables: readonly string[]): Promise<RowWriteCounter> {
    const names = tables.map((table) => `"${schema}".${pg.escapeIdentifier(table)}`);
    const { rows } = await connection.query<Record<string, unknown>>({
      name: 'tables-watch',
      text: WATCH,
      values: [names],
    });
    return new RowWriteCounter(rows[0] ?? {});
  }

  private constructor(row: Record<string, unknown>) {
    this.columns = toCounts(`'${String(row.ids)}'::oid[]`);
    this.#counts = readCounts(row);
  }

  /** Returns the rows that were written since the last call. The statistics may begin with those of earlier transactions. */
  take(row: Record<string, unknown>): RowWrites {
    const before = this.#counts;
    this.#counts = readCounts(row);
    return { inserted: this.#counts.inserted - before.inserted, changed: this.#counts.changed - before.changed };
  }
}

function toCounts(ids: string): string {
  return `(select sum(pg_stat_get_xact_tuples_inserted(id)) from unnest(${ids}) id) as inserted,
    (select sum(pg_stat_get_xact_tuples_updated(id) + pg_stat_get_xact_tuples_deleted(id)) from unnest(${ids}) id) as changed`;
}

function readCounts(row: Record<string, unknown>): RowWrites {
  return { inserted: Number(row.inserted), changed: Number(row.changed) };
}
