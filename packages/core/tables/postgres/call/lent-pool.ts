import { AsyncLocalStorage } from 'node:async_hooks';
import { EventEmitter } from 'node:events';
import pg from 'pg';
import { withUtcDates } from './dates.ts';
import { blameCaller } from './frames.ts';

/** The right of one call of the user's code to send statements in a transaction. */
export interface Loan {
  /** @param client stands for the connection that the sender believes to have; undefined after `pool.query`. */
  send(statement: pg.QueryConfig, client: object | undefined): Promise<pg.QueryResult>;
}

type Callback = (error: unknown, result?: pg.QueryResult) => void;

export const NO_LOAN = 'db was used after its handler had returned: await each statement';

/**
 * A pool of the driver that opens no connection. Its clients send their statements through the loan of the code that asks
 * for them. Every library takes a pool, while Prisma, for one, cannot be given an open transaction.
 */
export class LentPool {
  readonly pool: pg.Pool;
  readonly #loans = new AsyncLocalStorage<Loan>();

  constructor() {
    const loans = this.#loans;
    class Client extends LentClient {
      protected readonly loan = loans.getStore();
    }
    // No client is used twice or waited for, so each is made in the asynchronous context of the code that uses it.
    const options = { Client: Client as never, max: Infinity, maxUses: 1 };
    // Prisma takes a pool for a pool's options if it has another copy of the driver, so the pool must pass for both.
    this.pool = Object.assign(new pg.Pool(options).setMaxListeners(0), options);
    // The pool takes a new client for each `query`, while code that sends "begin" that way means one connection.
    const query = this.pool.query.bind(this.pool) as (...given: unknown[]) => never;
    this.pool.query = (...given: unknown[]) => {
      const loan = loans.getStore();
      if (!loan) return query(...given);
      const sent: unknown = loans.run({ send: (statement) => loan.send(statement, undefined) }, query, ...given);
      // With a callback, there is no promise.
      return (sent && blameCaller(sent as Promise<unknown>)) as never;
    };
  }

  lend<Result>(loan: Loan, work: () => Promise<Result>): Promise<Result> {
    return this.#loans.run(loan, work);
  }
}

abstract class LentClient extends EventEmitter {
  protected abstract readonly loan: Loan | undefined;

  connect(done: () => void): void {
    queueMicrotask(done);
  }

  end(done?: () => void): void {
    done?.();
  }

  query(given: string | pg.QueryConfig, values?: unknown[] | Callback, callback?: Callback): Promise<unknown> | void {
    const statement = typeof given === 'string' ? { text: given } : given;
    if ('submit' in statement) throw new TypeError('db cannot stream rows, or copy them: read them in pages');
    // A tagged template may have its text and values as getters. A prepared statement would outlive the transaction.
    const { text, values: own = [] } = statement as pg.QueryConfig;
    const plain = { ...statement, text, values: withUtcDates(Array.isArray(values) ? values : own) as unknown[] };
    delete plain.name;
    const sent = this.loan?.send(plain, this) ?? Promise.reject(new Error(NO_LOAN));
    const done = typeof values === 'function' ? values : callback;
    return done ? void sent.then((result) => done(undefined, result), done) : blameCaller(sent);
  }
}
