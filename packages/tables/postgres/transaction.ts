import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import type pg from 'pg';
import { tableErrors } from '../errors.ts';
import type { TableTransaction } from '../port.ts';
import { toTablesError, type HeldConnection } from './held-connection.ts';
import type { Orms } from './orms.ts';
import { ALL_TENANTS, TENANT } from './row-security.ts';
import { UserCall } from './user-call.ts';

/** Where a service's tables are, and how the user's code reaches them. */
export interface Site {
  schema: string;
  /** The role to change to, if the connection's own would pass row-level security. */
  role: string | undefined;
}

/** A null resets its setting. */
const ENTER = `select set_config('role', $1, true), set_config('search_path', $2, true),
  set_config('${TENANT}', $3, true), set_config('${ALL_TENANTS}', $4, true)`;

/** A transaction in which the user's statements and ours take turns, each with their own role and settings. */
export class PostgresTransaction<Db> implements TableTransaction<Db> {
  /** The connection for our own statements. They reach all tenants, and must name their schemas. */
  readonly connection: Connection;
  readonly #held: HeldConnection;
  readonly #site: Site;
  readonly #orms: Orms<Db>;
  /** The tenant that the settings are for; undefined while they are ours. Data without a tenant has the empty text. */
  #entered: string | undefined;

  constructor(held: HeldConnection, site: Site, orms: Orms<Db>) {
    this.#held = held;
    this.#site = site;
    this.#orms = orms;
    this.connection = {
      query: async <Row extends pg.QueryResultRow>(statement: string | pg.QueryConfig) => {
        await this.#enter(undefined);
        return held.query<Row>(statement);
      },
    };
  }

  async runFor<Result>(
    tenant: string | undefined,
    work: (db: Db) => Result | PromiseLike<Result>,
    through = (connection: Connection) => connection,
  ): Promise<Result> {
    await this.#enter(tenant ?? '').catch(rethrow);
    const call = new UserCall(through(this.#held));
    return call.finish(this.#orms.lend(call, work));
  }

  async handOver(): Promise<void> {
    await this.#held.query('set constraints all immediate').catch(rethrow);
    await this.#enter(undefined).catch(rethrow);
  }

  async commit(): Promise<void> {
    if (!(await this.#held.end('commit').catch(rethrow)))
      throw tableErrors.error('tables-unavailable', 'the transaction was rolled back');
  }

  async end(): Promise<void> {
    // If the rollback fails, the pool closes the connection, which has the same effect.
    await this.#held.end('rollback').catch(() => undefined);
  }

  async #enter(tenant: string | undefined): Promise<void> {
    if (tenant === this.#entered) return;
    const { role, schema } = this.#site;
    const values = tenant === undefined ? [null, null, '', 'on'] : [role, `"${schema}", public`, tenant, 'off'];
    await this.#held.query({ text: ENTER, values });
    this.#entered = tenant;
  }
}

export function rethrow(error: unknown): never {
  throw toTablesError(error);
}
