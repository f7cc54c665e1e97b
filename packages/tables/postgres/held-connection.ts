import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import { sqlstate } from '@tradewind/chassis/postgres/errors.ts';
import type { PostgresPool } from '@tradewind/chassis/postgres/pool.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import type pg from 'pg';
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

/** A connection that is taken from its pool for one transaction. It sends one statement at a time. */
export class HeldConnection implements Connection {
  readonly #connection: Connection;
  readonly #release: (lastStatement: Promise<unknown>) => void;
  readonly #turns = new KeyedQueue();
  #ended: Promise<pg.QueryResult> | undefined;

  private constructor(connection: Connection, release: (lastStatement: Promise<unknown>) => void) {
    this.#connection = connection;
    this.#release = release;
  }

  /** @throws CodedError `tables-unavailable` */
  static begin(pool: PostgresPool, begin: string): Promise<HeldConnection> {
    return new Promise((resolve, reject) => {
      const hold = async (connection: Connection) => {
        await connection.query(begin);
        await new Promise((release) => resolve(new HeldConnection(connection, release)));
      };
      pool
        .withConnection(hold)
        .catch((cause: unknown) => reject(tableErrors.error('tables-unavailable', errorMessage(cause), { cause })));
    });
  }

  query<Row extends pg.QueryResultRow>(statement: string | pg.QueryConfig): Promise<pg.QueryResult<Row>> {
    if (this.#ended) return Promise.reject(new Error('the transaction has ended'));
    return this.#turns.run([''], () => this.#connection.query<Row>(statement));
  }

  /** Ends the transaction, unless it has ended, and gives the connection back. @returns whether it is committed */
  async end(how: 'commit' | 'rollback'): Promise<boolean> {
    this.#release((this.#ended ??= this.query(how)));
    return (await this.#ended).command === 'COMMIT';
  }
}
