import { errorMessage } from '@tradewind/chassis/error-message.ts';
import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import { sqlstate } from '@tradewind/chassis/postgres/errors.ts';
import { Refusal } from '@tradewind/messages/decider.ts';
import type pg from 'pg';
import { isUnsent } from '../orm-statements.ts';
import { toTablesError } from './held-connection.ts';
import { NO_LOAN, type Loan } from './lent-pool.ts';
import { Savepoints } from './savepoints.ts';

/** The user's code may hold a transaction for this long without a statement. It is below the server's own limit. */
const IDLE_LIMIT_MS = 5_000;

/** One call of the user's code in a transaction. It sees each statement, so it knows what a library's error means. */
export class UserCall implements Loan {
  readonly #connection: Connection;
  readonly #savepoints = new Savepoints();
  readonly #idle = Promise.withResolvers<never>();
  readonly #timer = setTimeout(() => this.#noteIdle(), IDLE_LIMIT_MS);
  #inFlight = 0;
  #isOver = false;
  /** The error that has aborted the transaction, until a rollback to a savepoint. */
  #failure: unknown;
  #outage: unknown;
  /** Why a statement was not sent. The rollback that a library sends next must not hide it. */
  #refusal: unknown;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  async send(statement: pg.QueryConfig, client: object): Promise<pg.QueryResult> {
    if (this.#isOver) throw new Error(NO_LOAN);
    const text = this.#translate(statement.text, client);
    // In the extended protocol, the server takes one statement only, so none can hide a `commit` behind it.
    const checked = text === statement.text ? { ...statement, queryMode: 'extended' } : text;
    this.#inFlight += 1;
    try {
      const result = await this.#connection.query(checked);
      this.#failure = undefined;
      return result;
    } catch (error) {
      if (sqlstate(error)) this.#failure ??= error;
      if (toTablesError(error) !== error) this.#outage ??= error;
      throw error;
    } finally {
      this.#inFlight -= 1;
      if (!this.#isOver) this.#timer.refresh();
    }
  }

  /**
   * Waits for the user's code, and ends its loan.
   * @throws CodedError `tables-unavailable` after an outage, whatever the code has made of it; otherwise the code's fault
   */
  async finish<Result>(running: Promise<Result>): Promise<Result> {
    try {
      const result = await Promise.race([running, this.#idle.promise]);
      const fault = this.#findFault(result);
      if (fault) throw new Error(fault);
      return result;
    } catch (error) {
      throw this.#outage ? toTablesError(this.#outage) : (this.#refusal ?? this.#withServerReason(error));
    } finally {
      this.#isOver = true;
      clearTimeout(this.#timer);
    }
  }

  #translate(text: string, client: object): string {
    try {
      return this.#savepoints.translate(text, client);
    } catch (error) {
      throw (this.#refusal ??= error);
    }
  }

  #findFault(result: unknown): string | undefined {
    const failure = this.#outage ?? this.#refusal ?? this.#failure;
    if (failure)
      return `the code went on after a failed statement, which has ended its transaction (use "on conflict", or an inner transaction): ${errorMessage(failure)}`;
    if (this.#inFlight > 0) return NO_LOAN;
    if (this.#savepoints.hasLostWrites)
      return 'an inner transaction was rolled back while other statements ran beside it';
    return isUnsent(result) ? 'a statement was built, and never sent: add .execute()' : undefined;
  }

  /** Drizzle's error quotes the statement and its values, and leaves out what the server has said. */
  #withServerReason(error: unknown): unknown {
    const { cause, stack = '' } = (error ?? {}) as Partial<Error>;
    if (error instanceof Refusal || !sqlstate(cause) || !errorMessage(error).startsWith('Failed query')) return error;
    const frames = stack.split('\n').filter((line) => /^\s+at /.test(line));
    return Object.assign(cause as Error, { stack: [`Error: ${errorMessage(cause)}`, ...frames].join('\n') });
  }

  #noteIdle(): void {
    if (this.#inFlight > 0) return;
    this.#idle.reject(
      new Error(
        `a transaction has sent no statement for ${IDLE_LIMIT_MS / 1_000} s: make slow calls in a step of their own`,
      ),
    );
  }
}
