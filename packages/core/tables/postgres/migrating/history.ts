import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import { marksMigration } from '../change-marks.ts';
import { keptMigration } from '../kept-events.ts';
import { progressMigrations } from '../progress.ts';
import { createInventoryTable } from '../tenants/inventory.ts';
import { createTriggerFunctions } from '../tenants/triggers.ts';
import type { Migration } from './files.ts';
import { checksumOf, type Applied, type Plan } from './plan.ts';

/** How far a migration has come that takes several commits. */
export interface Unfinished {
  name: string;
  /** The checksums of its parts that have taken effect. */
  done: number[];
  /** Whether the next part was begun outside of a transaction, and so may have taken effect too. */
  isBegun: boolean;
}

function ownMigrations(own: string): Migration[] {
  const unfinished = `create table ${own}.unfinished (name text primary key, done int[] not null, is_begun bool not null)`;
  const second = [unfinished, createInventoryTable(own), createTriggerFunctions(own)].join('; ');
  return [
    ...progressMigrations(own),
    ['/002_safety', second],
    ['/003_kept-events', keptMigration(own)],
    ['/004_marks', marksMigration(own)],
  ];
}

/**
 * Records which migrations have run. Its table has the columns by which `tradewind move` knows such a table. `id` is a
 * checksum, and the names of one migration have the same `id` and `run_on`.
 */
export class History {
  readonly #connection: Connection;
  readonly #own: string;

  constructor(connection: Connection, own: string) {
    this.#connection = connection;
    this.#own = own;
  }

  /** Brings our own schema up to date. */
  async create(): Promise<void> {
    await this.#connection.query(`create schema if not exists ${this.#own};
      create table if not exists ${this.#own}.migrations (id int not null, name text primary key, run_on timestamptz not null)`);
    const { rows } = await this.#connection.query<{ name: string }>(`select name from ${this.#own}.migrations`);
    for (const [name, sql] of ownMigrations(this.#own))
      if (!rows.some((row) => row.name === name))
        await this.#connection.query(
          `${sql}; insert into ${this.#own}.migrations values (${checksumOf(sql)}, '${name}', now())`,
        );
  }

  async readApplied(): Promise<Applied[]> {
    const text = `select array_agg(name order by name) as names, id as checksum from ${this.#own}.migrations
      where name not like '/%' group by id, run_on order by run_on`;
    return (await this.#connection.query<Applied>(text)).rows;
  }

  async readUnfinished(): Promise<Unfinished[]> {
    const text = `select name, done, is_begun as "isBegun" from ${this.#own}.unfinished where is_begun or done <> '{}'`;
    return (await this.#connection.query<Unfinished>(text)).rows;
  }

  async noteUnfinished({ name, done, isBegun }: Unfinished): Promise<void> {
    const text = `insert into ${this.#own}.unfinished values ($1, $2, $3) on conflict (name) do update set done = $2, is_begun = $3`;
    await this.#connection.query({ text, values: [name, done, isBegun] });
  }

  async noteApplied([name, sql]: Migration): Promise<void> {
    await this.#connection.query({ text: `delete from ${this.#own}.unfinished where name = $1`, values: [name] });
    await this.#insert(name, checksumOf(sql), null);
  }

  /** Gives migrations their new names too, in one commit. */
  async noteRenamed(renamed: Plan['renamed']): Promise<void> {
    if (renamed.length === 0) return;
    await this.#connection.query('begin');
    const { rows } = await this.#connection.query<{ name: string; at: string }>(
      `select name, run_on::text as at from ${this.#own}.migrations`,
    );
    for (const { from, to } of renamed)
      await this.#insert(to, from.checksum, rows.find(({ name }) => from.names.includes(name))?.at ?? null);
    await this.#connection.query('commit');
  }

  /** After files were numbered anew, the name may be another migration's. That one keeps its row, under a further name. */
  async #insert(name: string, checksum: number, at: string | null): Promise<void> {
    const table = `${this.#own}.migrations`;
    const text = `
      with kept as (insert into ${table} select id, format('%s (%s)', name, run_on), run_on from ${table} where name = $2 on conflict do nothing)
      insert into ${table} values ($1, $2, coalesce($3, clock_timestamp()))
      on conflict (name) do update set id = excluded.id, run_on = excluded.run_on`;
    await this.#connection.query({ text, values: [checksum, name, at] });
  }
}
