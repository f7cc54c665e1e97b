import { refuseTables } from '../../errors.ts';
import { readDeferral } from '../session-state.ts';
import type { Inventory } from '../tenants/inventory.ts';
import { review, type Review } from '../tenants/review.ts';
import { StatementFailed } from './script.ts';
import type { MigrationSession } from './session.ts';

/**
 * The SQLSTATEs of a statement that may work once the migrations before it are committed: it uses a new value of an enum,
 * must begin its transaction, or finds no room for a further lock.
 */
const NEEDS_COMMIT = ['55P04', '25001', '2D000', '53200'];
const SAVEPOINT = 'savepoint tradewind_migration';
const NOTHING: Review = { statements: [], unsafe: [], isInUse: true };

/**
 * Commits migrations, each together with what protects its objects. One that leaves an object unsafe shares its transaction
 * with the next, which may bring the cure. Those of tables that nobody uses yet share one too.
 */
export class Commits {
  /** The names of the migrations in the open transaction, or in the one that was last rolled back. */
  readonly held = new Set<string>();
  readonly #session: MigrationSession;
  readonly #inventory: Inventory;
  /** The review of the tables before the first migration. */
  #before: Review | undefined;

  constructor(session: MigrationSession, inventory: Inventory) {
    this.#session = session;
    this.#inventory = inventory;
  }

  /** Runs a migration, or a part of one. If `work` fails, only that is rolled back. */
  async add(name: string, work: () => Promise<void>): Promise<void> {
    this.#before ??= await this.#reviewCommitted();
    if (this.#before.isInUse) await this.commitIfSafe();
    try {
      await this.#attempt(work);
    } catch (error) {
      if (this.held.size === 0 || !(error instanceof StatementFailed && NEEDS_COMMIT.includes(error.code))) throw error;
      await this.#commitNow();
      await this.#attempt(work);
    }
    this.held.add(name);
  }

  /** Commits what is held, unless that has made an object unsafe. */
  async commitIfSafe(): Promise<void> {
    if (this.held.size === 0) return;
    const found = await this.#review();
    if (this.#newIn(found).length === 0) await this.#commit(found);
  }

  /**
   * Commits what is held, since the next statement cannot run otherwise.
   * @throws CodedError `tables-refused` if tables that are in use would be unsafe
   */
  async #commitNow(): Promise<void> {
    await (this.isInUse ? this.finish('new') : this.#commit(await this.#review()));
  }

  /**
   * Commits what is held, protects all objects, and warns of those that are unsafe.
   * @param which `new` judges only what has become unsafe at this start.
   * @throws CodedError `tables-refused`
   */
  async finish(which: 'all' | 'new'): Promise<void> {
    const { client, keeping } = this.#session;
    if (this.held.size === 0) await client.query('begin');
    const found = await this.#review();
    const unsafe = which === 'all' ? found.unsafe : this.#newIn(found);
    const refused = unsafe.filter(({ type }) => keeping.isStrict || type === 'refusal').map(({ text }) => text);
    refuseTables(refused);
    await this.#commit(found);
    for (const { text } of unsafe) keeping.warn(text);
  }

  get isInUse(): boolean {
    return this.#before?.isInUse ?? true;
  }

  async #attempt(work: () => Promise<void>): Promise<void> {
    const { client } = this.#session;
    const isOpen = this.held.size > 0;
    await client.query(isOpen ? `${await readDeferral(client)}; ${SAVEPOINT}` : 'begin');
    try {
      await work();
      if (isOpen) await client.query(`release ${SAVEPOINT}`);
    } catch (error) {
      await client.query(isOpen ? `rollback to ${SAVEPOINT}; release ${SAVEPOINT}` : 'rollback');
      throw error;
    }
  }

  async #reviewCommitted(): Promise<Review> {
    await this.#session.client.query('begin');
    return this.#review().finally(() => this.#session.client.query('rollback'));
  }

  async #review(): Promise<Review> {
    const { client, keeping, hasTenants } = this.#session;
    if (this.held.size > 0) await this.#inventory.addWritten();
    return hasTenants ? review(client, this.#inventory, keeping) : NOTHING;
  }

  #newIn({ unsafe }: Review): Review['unsafe'] {
    return unsafe.filter(({ text }) => !this.#before?.unsafe.some((known) => known.text === text));
  }

  async #commit({ statements }: Review): Promise<void> {
    const { client } = this.#session;
    for (const statement of statements) await client.query(statement);
    await this.#inventory.save();
    await client.query('commit');
    this.held.clear();
  }
}
