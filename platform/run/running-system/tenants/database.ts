import { setTimeout as sleep } from 'node:timers/promises';
import { schemaOf } from '@tradewind/chassis/postgres/schema.ts';
import { StandardClient } from '@tradewind/chassis/postgres/standard-client.ts';
import type { Share } from '@tradewind/chassis/share.ts';
import { POLICY, SHARED, TENANT } from '@tradewind/core/tables/postgres/tenants/row-security.ts';
import { sqlOfKinds } from '@tradewind/event-store/levels/kinds.ts';
import { selectIfBuilt } from '@tradewind/event-store/postgres/search-indexes.ts';
import { ownSchemaOf } from '../undeclared/own-tables.ts';
import { countRows, deleteRows, ownTablesQuery, RowsOutOfReach, WHOLE_TENANT, type OwnTable } from './own-tables.ts';
import type { Rule } from './rules.ts';
import type { StoringService } from './site.ts';

/** One statement goes through this many pages of a table, which are 1 MB. */
const PAGES = 128;
/** One statement takes this many events, if an index finds them. */
const EVENTS = 1_000;

/** The tables that hold the record of a deletion, or nothing that a tenant has written. */
const NOT_SEARCHED =
  /(^|\.)(closed_tenants|\w+_migrations|relay_(leases|mode|position))$|(^|__)(views|projections)\.|(^|__)parking\.(?!records$)/;
/** In these tables, hand-written parts and sources keep rows of which no rule can tell the tenant. */
const PARTLY_RULED = [
  {
    table: /^levels$/,
    rest: `not ${sqlOfKinds(({ tenant, lives }) => tenant !== 'in-data' || lives === 'with-stream')}`,
  },
  { table: /^timers$/, rest: `data ->> 'saga' is null` },
  { table: /parking\.records$/, rest: `envelope::text ~ '"type":"tradewind.log.'` },
];

/** A connection that counts or deletes one tenant's rows in one database. */
export class TenantDatabase {
  readonly #client: StandardClient;
  readonly #url: string;
  readonly #tenant: string;

  private constructor(url: string, tenant: string) {
    this.#client = new StandardClient({ url, queryTimeoutMs: 0 });
    this.#url = url;
    this.#tenant = tenant;
  }

  static async with<Result>(
    url: string,
    tenant: string,
    work: (database: TenantDatabase) => Promise<Result>,
  ): Promise<Result> {
    const database = new TenantDatabase(url, tenant);
    try {
      await database.#client.openSession({
        application_name: 'tradewind tenants',
        synchronous_commit: 'on',
        jit: 'off',
        [TENANT]: tenant,
        [WHOLE_TENANT]: 'on',
      });
      return await work(database);
    } finally {
      await database.#client.end();
    }
  }

  /**
   * Goes through a table in short statements, and leaves the server to the other tenants for as long as each has taken.
   * A table that does not exist has no rows.
   * @yields the number of rows that each statement has counted or changed, and how far it has come in the table
   */
  async *apply({ table, where, among, change }: Rule, isDryRun: boolean): AsyncIterable<[number, Share]> {
    const isIndexed =
      among !== undefined && (await this.#client.query(selectIfBuilt('events_by_tenant'))).rowCount === 1;
    for await (const [some, share] of isIndexed ? this.#byPositions(among) : this.#byPages(table)) {
      const began = performance.now();
      const batch = `${some} and (${where})`;
      const statement = isDryRun
        ? `select from ${table} t where ${batch}`
        : (change?.(batch) ?? `delete from ${table} t where ${batch}`);
      yield [(await this.#client.query(statement)).rowCount ?? 0, share];
      await sleep(performance.now() - began);
    }
  }

  async *#byPages(table: string): AsyncIterable<[string, Share]> {
    const size = `select pg_relation_size(to_regclass($1)) / current_setting('block_size')::int as pages`;
    const pages = Number((await this.#client.query<{ pages: string | null }>(size, [table])).rows[0]?.pages);
    for (let page = 0; page < pages; page += PAGES)
      yield [`t.ctid >= '(${page},0)' and t.ctid < '(${page + PAGES},0)'`, { done: page + PAGES, of: pages }];
  }

  async *#byPositions(condition: string): AsyncIterable<[string, Share]> {
    const next = `select position, (select max(position) from events) as last from events where ${condition} and position > $1 order by position limit ${EVENTS}`;
    for (let after: string | undefined = '0'; after !== undefined;) {
      const { rows }: { rows: { position: string; last: string }[] } = await this.#client.query(next, [after]);
      after = rows[EVENTS - 1]?.position;
      const of = Number(rows[0]?.last ?? 0);
      yield [
        `t.position = any ('{${rows.map(({ position }) => position).join()}}')`,
        { done: Number(after ?? of), of },
      ];
    }
  }

  /** Counts or deletes the tenant's rows of a service's own tables. @throws RowsOutOfReach */
  async clearOwnTables(service: StoringService, isDryRun: boolean): Promise<{ name: string; rows: number }[]> {
    const { rows: tables } = await this.#client.query<OwnTable>(ownTablesQuery(service), [service.tables]);
    if (tables.length === 0) return [];
    // The user's triggers find their tables by the search path.
    await this.#client.query(`select set_config('search_path', $1 || ', ' || current_setting('search_path'), false)`, [
      ownSchemaOf(service),
    ]);
    const counts = await (isDryRun ? countRows : deleteRows)(this.#client, tables, this.#tenant);
    return tables.map(({ name }, at) => ({ name, rows: counts[at] ?? 0 }));
  }

  /** Clears a service's own tables, and rolls that back. @returns why it would fail */
  async tryOwnTables(service: StoringService): Promise<string[]> {
    await this.#client.query('begin; set constraints all immediate');
    try {
      await this.clearOwnTables(service, false);
      return [];
    } catch (error) {
      if (error instanceof RowsOutOfReach) return [`in ${service.declared.name}, ${error.message}`];
      throw error;
    } finally {
      await this.#client.query('rollback');
    }
  }

  /** Deletes levels by their names. */
  async deleteLevels(names: string[]): Promise<void> {
    await this.#client.query('delete from levels where name = any ($1)', [names]);
  }

  /**
   * Lists the rows of which no rule can tell the tenant, and that have the tenant's name: in shared tables, and in what
   * hand-written parts keep.
   * @param service the service, if this is its main database
   */
  async listSearches(rules: Rule[], service?: StoringService): Promise<(Rule & { isShared: boolean })[]> {
    const listing = `
      select c.oid::regclass::text as sql, obj_description(coalesce(pg_partition_root(c.oid), c.oid), 'pg_class') ^@ '${SHARED}' is true as "isShared"
        from pg_class c join pg_namespace n on n.oid = relnamespace
       where relkind = 'r' and has_schema_privilege(n.oid, 'usage') and has_table_privilege(c.oid, 'select')
         and not exists (select from pg_policy where polrelid = c.oid and polname = '${POLICY}')
         and (coalesce(split_part(nspname, '__', 1) = $1, nspname !~ '^(pg_|information_schema$)') or nspname = $2) order by 1`;
    const { rows } = await this.#client.query<{ sql: string; isShared: boolean }>(listing, [
      schemaOf(this.#url),
      service && ownSchemaOf(service),
    ]);
    const name = this.#tenant.replaceAll('.', '[.]');
    const hasName = String.raw`row_to_json(t.*)::text ~ '"${name}\\*"(?!:)|["/: -]${name}/'`;
    return rows.flatMap(({ sql, isShared }) => {
      const rest = rules.some(({ table }) => table === sql)
        ? PARTLY_RULED.find(({ table }) => table.test(sql))?.rest
        : 'true';
      return rest === undefined || NOT_SEARCHED.test(sql)
        ? []
        : { what: sql, table: sql, isShared, where: `${rest} and ${hasName}` };
    });
  }
}
