import type pg from 'pg';
import type { PartContext, Port } from '../parts/part.ts';
import type { Transactional } from '../workers/transactional.ts';
import type { TableStore } from './port.ts';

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
  /** Makes the plain data that stands in for one tenant's tables in a simulation. Default: `{}`. */
  simulate?(): StandIn;
}

/** A service's own tables. In the checks of a workload, `use(it).standIn(tenant)` gives what the steps have committed. */
export interface Tables<Db = unknown, StandIn = unknown>
  extends Port<{ standIn(tenant?: string): StandIn }>, Pick<Transactional<Db, StandIn>, 'begin'> {
  readonly definition: TablesDefinition<Db, StandIn>;
}

export function isTables(part: unknown): part is Tables {
  const { kind, begin } = (part ?? {}) as Partial<Tables>;
  return kind === 'port' && typeof begin === 'function';
}

/** Returns the database of a service's tables; undefined in a simulation, which runs no SQL. */
export function storeOf<Db>(context: Pick<PartContext, 'use'>, tables: Tables<Db>): TableStore<Db> | undefined {
  const adapter: unknown = context.use(tables);
  return (adapter as TableStore | undefined)?.kind === 'database' ? (adapter as TableStore<Db>) : undefined;
}
