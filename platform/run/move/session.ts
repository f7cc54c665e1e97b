import type { PostgresClient } from '@tradewind/chassis/postgres/client.ts';
import { StandardClient } from '@tradewind/chassis/postgres/standard-client.ts';
import { FENCE_PASS } from '@tradewind/chassis/postgres/standard.ts';
import { ALL_TENANTS } from '@tradewind/core/tables/postgres/tenants/row-security.ts';
import { checkDatabase } from '@tradewind/host/postgres/check-database.ts';
import type pg from 'pg';

/**
 * The settings of each transaction. Rows travel as text, so both servers must write and read values alike. A move
 * reaches all tenants, and `readCatalog` refuses any other policy. Timeouts that suit requests would end a long copy.
 */
const SETTINGS = Object.entries({
  datestyle: 'ISO',
  intervalstyle: 'postgres',
  timezone: 'UTC',
  extra_float_digits: '3',
  bytea_output: 'hex',
  row_security: 'on',
  [ALL_TENANTS]: 'on',
  ...FENCE_PASS,
  synchronous_commit: 'on',
  jit: 'off',
  standard_conforming_strings: 'on',
  array_nulls: 'on',
  lock_timeout: '0',
  statement_timeout: '0',
  idle_in_transaction_session_timeout: '0',
})
  .map(([name, value]) => `set local ${name} = '${value}';`)
  .join(' ');

/** A connection of the move to a database. It sets nothing beyond a transaction, so a pooler may stand in between. */
export class Session {
  readonly client: PostgresClient;
  readonly #begin: string;
  #last: Promise<unknown> = Promise.resolve();

  private constructor(client: PostgresClient, begin: string) {
    this.client = client;
    this.#begin = begin;
  }

  /**
   * Connects. The transactions of a reading session see one snapshot each, and the server refuses their writes.
   * @throws CodedError `server-refused` · `server-unreachable`
   */
  static async open(url: string, purpose: 'read' | 'write'): Promise<Session> {
    await checkDatabase(url);
    const client = new StandardClient({ url, queryTimeoutMs: 0 });
    await client.connect();
    const mode = purpose === 'read' ? 'repeatable read read only' : 'read committed';
    // PostgreSQL has this setting from version 17 on.
    const { rowCount } = await client.query(`select where current_setting('transaction_timeout', true) is not null`);
    const unlimited = rowCount === 1 ? ' set local transaction_timeout = 0;' : '';
    return new Session(client, `begin isolation level ${mode}; ${SETTINGS}${unlimited}`);
  }

  async rows<Row extends pg.QueryResultRow>(text: string, ...values: unknown[]): Promise<Row[]> {
    return (await this.#query<Row>(text, values)).rows;
  }

  /** Runs a query that gives exactly one row. */
  async row<Row extends pg.QueryResultRow>(text: string, ...values: unknown[]): Promise<Row> {
    const [row] = await this.rows<Row>(text, ...values);
    if (!row) throw new Error(`a query gave no row: ${text.trim().slice(0, 80)}`);
    return row;
  }

  /** Runs statements. @returns the number of rows that a single statement has changed */
  async run(text: string, ...values: unknown[]): Promise<number> {
    return (await this.#query(text, values)).rowCount ?? 0;
  }

  /** Runs statements in one round trip. @returns the number of rows that each has changed */
  async runAll(statements: string[]): Promise<number[]> {
    // The driver gives a list of results if there are several statements.
    return [await this.#query(statements.join(';'), [])].flat().map(({ rowCount }) => rowCount ?? 0);
  }

  async transaction<Result>(work: () => Promise<Result>): Promise<Result> {
    await this.client.query(this.#begin);
    try {
      const result = await work();
      await this.client.query('commit');
      return result;
    } catch (error) {
      await this.client.query('rollback').catch(() => undefined);
      throw error;
    }
  }

  /** Cuts the connection. Statements in flight fail, and the server rolls their transaction back. */
  abort(): void {
    this.client.abort(new Error('the connection was cut'));
  }

  close(): Promise<void> {
    return this.client.end();
  }

  /** Sends a statement after those of earlier calls, since the driver takes one at a time. */
  #query<Row extends pg.QueryResultRow>(text: string, values: unknown[]): Promise<pg.QueryResult<Row>> {
    const result = this.#last.then(() => this.client.query<Row>(text, values));
    this.#last = result.catch(() => undefined);
    return result;
  }
}
