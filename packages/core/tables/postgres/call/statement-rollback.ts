import type { Connection } from '@tradewind/chassis/postgres/connection.ts';

export const SAVEPOINT = 'savepoint tradewind_statement';

/** Keeps a savepoint before the user's statements, so that one which fails takes back only itself. */
export class StatementRollback {
  readonly #connection: Connection;
  /** A savepoint is `fresh` until a statement follows it. */
  #savepoint: 'none' | 'fresh' | 'used';

  /** @param isSet whether the transaction has set `SAVEPOINT` already. */
  constructor(connection: Connection, isSet: boolean) {
    this.#savepoint = isSet ? 'fresh' : 'none';
    this.#connection = connection;
  }

  /** Returns the text that sets a fresh savepoint. The caller sends it after a statement of its own, to save a round trip. */
  toRenewal(): string {
    const text = `${this.toRelease()}; ${SAVEPOINT}`;
    this.#savepoint = 'fresh';
    return text;
  }

  /** Returns the text that releases the savepoint, which the caller must send. It is empty if there is none. */
  toRelease(): string {
    const text = this.#savepoint === 'none' ? '' : `release ${SAVEPOINT}`;
    this.#savepoint = 'none';
    return text;
  }

  /** Prepares for the next statement. One that is not `isCovered` may set or release savepoints itself. */
  async before(isCovered: boolean): Promise<void> {
    if (!isCovered && this.#savepoint !== 'none') await this.#connection.query(this.toRelease());
    if (isCovered && this.#savepoint !== 'fresh') await this.#connection.query(this.toRenewal());
    if (isCovered) this.#savepoint = 'used';
  }

  /** Takes back the statement that has failed. @returns false if it was not covered, so that the transaction stays aborted */
  async undo(): Promise<boolean> {
    if (this.#savepoint === 'none') return false;
    await this.#connection.query(`rollback to ${SAVEPOINT}`);
    this.#savepoint = 'fresh';
    return true;
  }
}
