import type pg from 'pg';
import type { z } from 'zod';
import type { PartContext, Port } from '../parts/part.ts';
import type { Transactional } from '../workers/transactional.ts';
import type { TableStore } from './port.ts';
import type { TablesWrite, TablesWriteOptions, TablesWritten } from './write.ts';

export interface TablesDefinition<Db = unknown, StandIn = unknown> {
  /** A folder of `.sql` files, or their texts by name. Each runs once, in the order of the names. */
  migrations?: URL | Readonly<Record<string, string>>;
  /**
   * Makes the object that your code gets as `db`, such as `({ pool }) => drizzle(pool)`. All that goes through `pool` is
   * part of the transaction that your code was called in. Default: the pool itself.
   */
  orm?(context: { pool: pg.Pool; schema: string }): Db;
  /** The schema of tables that an application has already, such as `public`. Default: one of the service's own. */
  schema?: string;
  /**
   * With `false`, an object that could mix tenants, or a migration that could run twice, gets a warning and is not refused.
   * Default: true.
   */
  strict?: boolean;
  /**
   * How the rows that routes write take part in `tradewind personal-data export` and `erase`; `none` if they are about
   * nobody. Tables that a route writes must say it.
   */
  people?: 'none' | TablesPeople<NoInfer<Db>>;
  /** Makes the plain data that stands in for one tenant's tables in a simulation. Default: `{}`. */
  simulate?(): StandIn;
}

/** Each function runs in a transaction of the person's tenant. */
export interface TablesPeople<Db> {
  /** Returns the person's rows. */
  export(db: Db, id: string): unknown;
  /** Deletes or blanks the person's rows. It may be called again, and for a person without rows. */
  erase(db: Db, id: string): unknown;
}

/** A service's own tables. In the checks of a workload, `use(it).standIn(tenant)` gives what the steps have committed. */
export interface Tables<Db = unknown, StandIn = unknown>
  extends Port<{ standIn(tenant?: string): StandIn }>, Pick<Transactional<Db, StandIn>, 'begin'> {
  readonly definition: TablesDefinition<Db, StandIn>;
  /** Makes the value that the `write` of a route returns to change these tables. */
  write<Row extends z.ZodObject = never, About extends string | undefined = undefined>(
    options: TablesWriteOptions<Db, StandIn, Row, About>,
  ): TablesWrite<TablesWritten<z.output<Row>, About>>;
}

export function isTables(part: unknown): part is Tables {
  const { kind, begin } = (part ?? {}) as Partial<Tables>;
  return kind === 'port' && typeof begin === 'function';
}

/** Returns the database of a service's tables; undefined in a simulation, which runs no SQL. */
export function storeOf<Db>(context: Pick<PartContext, 'use'>, tables: Tables<Db>): TableStore<Db> | undefined {
  return asStore(context.use(tables));
}

export function asStore<Db>(adapter: unknown): TableStore<Db> | undefined {
  return (adapter as TableStore | undefined)?.kind === 'database' ? (adapter as TableStore<Db>) : undefined;
}
