import type { TablesDefinition } from '../../definition.ts';
import { LentPool, type Loan } from './lent-pool.ts';

/**
 * The objects that the user's `orm` has made. Each serves one call at a time, since Prisma joins the lookups that one client
 * gets at the same moment, whichever tenant they are for.
 */
export class Orms<Db> {
  readonly #lent = new LentPool();
  readonly #idle: Db[] = [];
  readonly #create: () => Db;

  constructor({ orm }: TablesDefinition<Db>, schema: string) {
    const { pool } = this.#lent;
    this.#create = () => (orm ? orm({ pool, schema }) : (pool as Db));
  }

  lend<Result>(loan: Loan, work: (db: Db) => Result | PromiseLike<Result>): Promise<Result> {
    return this.#lent.lend(loan, async () => {
      const db = this.#idle.pop() ?? this.#create();
      try {
        return await work(db);
      } finally {
        this.#idle.push(db);
      }
    });
  }
}
