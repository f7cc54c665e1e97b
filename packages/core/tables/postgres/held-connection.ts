import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import { sqlstate } from '@tradewind/chassis/postgres/errors.ts';
import type { PostgresPool } from '@tradewind/chassis/postgres/pool.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import pg from 'pg';
import { tableErrors } from '../errors.ts';

/** The SQLSTATEs that say nothing about a statement: a lost connection, a conflict, a lock, a full server. */
const OUTAGE = /^(08|40|53|57P|58|55P03|25P03)/;

/** Returns `tables-unavailable` for an error that a retry may cure, and any other error as it is. */
export function toTablesError(error: unknown): unknown {
  if (error instanceof CodedError || !isOutage(error)) return error;
  return tableErrors.error('tables-unavailable', errorMessage(error), { cause: error });
}

function isOutage(error: unknown): boolean {
  const { name = '', routine } = (error ?? {}) as Partial<pg.DatabaseError>;
  const code = sqlstate(error);
  // The driver throws these two for a parameter that it cannot encode.
  if (code === undefined) return !['TypeError', 'RangeError'].includes(name);
  // The server counts a wrong number of parameters among the errors of a connection.
  return OUTAGE.test(code) && !(code === '08P01' && routine === 'exec_bind_message');
}

/** The column that counts what the session has written to the catalogue. It grows within a transaction that makes an object. */
export const CATALOG_WRITES = `${['pg_class', 'pg_proc', 'pg_policy', 'pg_trigger', 'pg_depend']
  .flatMap((each) => ['inserted', 'updated'].map((how) => `pg_stat_get_xact_tuples_${how}('${each}'::regclass)`))
  .join(' + ')} as "catalogWrites"`;

/** What a transaction has found at its beginning. `pid` and `began` tell it from a later one on the same connection. */
type Beginning = Record<'pid' | 'began' | 'application', string> & { catalogWrites?: string };

/** The statements with which a transaction begins. They take one round trip. */
export interface Opening {
  begin: string;
  /** Whether the beginning must have `catalogWrites`. */
  watchesCatalog: boolean;
  /** Statements without rows, which come last. */
  entry: string;
}

const IDENTIFY = `select pg_backend_pid() as pid, now()::text as began, current_setting('application_name') as application`;
const CANCEL = 'select pg_cancel_backend(pid) from pg_stat_activity where pid = $1 and xact_start = $2';

/** Returns the row of the last `select` in a text. */
export function lastRowOf<Row extends pg.QueryResultRow>(results: pg.QueryResult<Row>): Row {
  return [results].flat().findLast(({ command }) => command === 'SELECT')?.rows[0] as Row;
}

interface Hold {
  connection: Connection;
  release(lastStatement: Promise<unknown>): void;
  /** Asks the server to break off the statement that runs. It never rejects. */
  cancel(): Promise<unknown>;
}

/** A connection that is taken from its pool for one transaction. It sends one statement at a time. */
export class HeldConnection implements Connection {
  readonly beginning: Beginning;
  /** The statements that bring the connection's settings back after `reset all`. */
  readonly settings: string;
  readonly #hold: Hold;
  readonly #turns = new KeyedQueue();
  #isBusy = false;
  #ended: Promise<pg.QueryResult> | undefined;

  private constructor(hold: Hold, beginning: Beginning, pool: PostgresPool) {
    this.beginning = beginning;
    // A pooler gives these two to the server by `set`.
    const ofClient = `set client_encoding to 'UTF8'; set application_name to ${pg.escapeLiteral(beginning.application)}`;
    this.settings = `${pool.settingsStatement}; ${ofClient}`;
    this.#hold = hold;
  }

  /**
   * @param beside has other connections than `pool`, for cancelling a statement.
   * @throws CodedError `tables-unavailable`
   */
  static begin(
    pool: PostgresPool,
    beside: PostgresPool,
    { begin, watchesCatalog, entry }: Opening,
  ): Promise<HeldConnection> {
    const text = `${begin}; ${IDENTIFY}${watchesCatalog ? `, ${CATALOG_WRITES}` : ''}; ${entry}`;
    return new Promise((resolve, reject) => {
      const hold = async (connection: Connection) => {
        const beginning = lastRowOf(await connection.query<Beginning>(text));
        const cancel = () =>
          beside.query({ text: CANCEL, values: [beginning.pid, beginning.began] }).catch(() => undefined);
        await new Promise((release) => resolve(new HeldConnection({ connection, release, cancel }, beginning, pool)));
      };
      pool
        .withConnection(hold)
        .catch((cause: unknown) => reject(tableErrors.error('tables-unavailable', errorMessage(cause), { cause })));
    });
  }

  query<Row extends pg.QueryResultRow>(statement: string | pg.QueryConfig): Promise<pg.QueryResult<Row>> {
    return this.#turns.run([''], async () => {
      if (this.#ended) throw new Error('the transaction has ended');
      this.#isBusy = true;
      return this.#hold.connection.query<Row>(statement).finally(() => (this.#isBusy = false));
    });
  }

  /**
   * Ends the transaction, unless it has ended, and gives the connection back. A statement that still runs is cancelled.
   * @returns whether the transaction is committed
   */
  async end(how: `${string}commit` | `rollback${string}`): Promise<boolean> {
    const { connection, release, cancel } = this.#hold;
    this.#ended ??= Promise.resolve(this.#isBusy && cancel()).then(() =>
      this.#turns.run([''], () => connection.query(how)),
    );
    release(this.#ended);
    return [await this.#ended].flat().at(-1)?.command === 'COMMIT';
  }
}
