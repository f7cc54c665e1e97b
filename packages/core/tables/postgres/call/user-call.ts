import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import { sqlstate } from '@tradewind/chassis/postgres/errors.ts';
import { Refusal } from '@tradewind/messages/decider.ts';
import type pg from 'pg';
import { isUnsent } from '../../orm-statements.ts';
import { toTablesError } from '../held-connection.ts';
import { setFrames } from './frames.ts';
import { NO_LOAN, type Loan } from './lent-pool.ts';
import { Savepoints, type Sender } from './savepoints.ts';
import type { StatementRollback } from './statement-rollback.ts';

/** The user's code may hold a transaction for this long without a statement. It is below the server's own limit. */
const IDLE_LIMIT_MS = 5_000;

/** The SQLSTATEs of a conflict with another transaction: a deadlock, or a lock that is not free. */
const CONFLICT = /^(40|55P03)/;
const CANCELLED = '57014';

interface CallOptions {
  /** Without it, a statement that fails aborts the transaction. */
  rollback: StatementRollback | undefined;
  /** Whether the code may answer a conflict or a timeout itself. A projection that did so would skip its event by chance. */
  decidesConflicts: boolean;
  /** Runs after each `set` or `reset`. */
  afterSetting(): Promise<void>;
}

/** One call of the user's code in a transaction. It sees each statement, so it knows what a library's error means. */
export class UserCall implements Loan {
  /** Whether a statement of the call has had the word `prepare` anywhere, such as within a `do`. */
  hasNamedPrepare = false;
  readonly #connection: Connection;
  readonly #options: CallOptions;
  readonly #turns = new KeyedQueue();
  readonly #savepoints = new Savepoints();
  readonly #idle = Promise.withResolvers<never>();
  readonly #timer = setTimeout(() => this.#noteIdle(), IDLE_LIMIT_MS);
  #inFlight = 0;
  #isOver = false;
  /** The error that has aborted the transaction, until a rollback to a savepoint. */
  #failure: unknown;
  #outage: unknown;
  /** The last conflict that was left to the code. */
  #conflict: unknown;
  /** Why a statement was not sent. The rollback that a library sends next must not hide it. */
  #refusal: unknown;

  constructor(connection: Connection, options: CallOptions) {
    this.#connection = connection;
    this.#options = options;
  }

  async send(statement: pg.QueryConfig, client: object | undefined): Promise<pg.QueryResult> {
    const sender = { client: client ?? this, isShared: !client && this.#inFlight > 0 };
    this.#inFlight += 1;
    try {
      return await this.#turns.run([''], () => this.#sendInTurn(statement, sender));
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
      this.#isOver = true;
      await this.#checkEnding(result);
      return result;
    } catch (error) {
      const outage = this.#outage ?? (error instanceof Refusal ? undefined : this.#conflict);
      throw outage ? toTablesError(outage) : (this.#refusal ?? this.#withServerReason(error));
    } finally {
      this.#isOver = true;
      clearTimeout(this.#timer);
    }
  }

  async #sendInTurn(statement: pg.QueryConfig, sender: Sender): Promise<pg.QueryResult> {
    if (this.#isOver) throw new Error(NO_LOAN);
    const { text, isPlain } = this.#translate(statement.text, sender);
    this.hasNamedPrepare ||= /\bprepare\b/i.test(text);
    // In the extended protocol, the server takes one statement only, so none can hide a `commit` behind it.
    const checked = text === statement.text ? { ...statement, queryMode: 'extended' } : text;
    return this.#execute(checked, isPlain && !this.#failure);
  }

  async #execute(statement: string | pg.QueryConfig, isCovered: boolean): Promise<pg.QueryResult> {
    const { rollback, afterSetting } = this.#options;
    try {
      await rollback?.before(isCovered);
      const result = await this.#connection.query(statement);
      if (result.command === 'SET' || result.command === 'RESET') await afterSetting();
      this.#failure = undefined;
      return result;
    } catch (error) {
      await this.#noteFailure(error).catch((lost: unknown) => (this.#outage ??= lost));
      throw error;
    }
  }

  async #noteFailure(error: unknown): Promise<void> {
    const code = sqlstate(error);
    if (this.#options.decidesConflicts && CONFLICT.test(code ?? '')) this.#conflict = error;
    else if (toTablesError(error) !== error) this.#outage ??= error;
    if (code && !(await this.#undo(code))) this.#failure ??= error;
  }

  async #undo(code: string): Promise<boolean | undefined> {
    const { rollback, decidesConflicts } = this.#options;
    return (decidesConflicts || code !== CANCELLED) && rollback?.undo();
  }

  #translate(text: string, sender: Sender) {
    try {
      return this.#savepoints.translate(text, sender, Boolean(this.#failure));
    } catch (error) {
      throw (this.#refusal ??= error);
    }
  }

  async #checkEnding(result: unknown): Promise<void> {
    if (this.#inFlight > 0) throw new Error(NO_LOAN);
    if (this.#failure && this.#savepoints.isOpen) await this.#execute(this.#savepoints.toRollback(), false);
    const failure = this.#outage ?? this.#refusal ?? this.#failure;
    if (failure)
      throw new Error(`the code went on after a statement that has ended its transaction: ${errorMessage(failure)}`);
    if (this.#savepoints.hasLostWrites)
      throw new Error(
        'an inner transaction was rolled back while other statements ran beside it: send them before or after it, and its own one by one',
      );
    if (isUnsent(result)) throw new Error('a statement was built, and never sent: add .execute()');
  }

  /** Drizzle's error quotes the statement and its values, and leaves out what the server has said. */
  #withServerReason(error: unknown): unknown {
    const { cause, stack = '' } = (error ?? {}) as Partial<Error>;
    if (error instanceof Refusal || !sqlstate(cause) || !errorMessage(error).startsWith('Failed query')) return error;
    return setFrames(cause as Error, stack);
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
