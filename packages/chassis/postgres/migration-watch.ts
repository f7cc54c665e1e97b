import type { Connection } from './connection.ts';
import { ignoreMissingTable } from './errors.ts';
import { raiseFence, STORED_FORMAT } from './fence.ts';
import { FORMAT, standardTypes } from './standard.ts';

/** A restore adds the primary keys after all rows. Migrating before that would collide with it. */
const IS_WHOLE = `
  select where not exists (select from pg_stat_activity where datname = current_database() and application_name = 'pg_restore')
    and exists (select from pg_constraint where contype = 'p' and connamespace <> 'pg_catalog'::regnamespace)`;

type Found = { count: number; format: number };

/**
 * Notices that a restore has taken migrations or the fence back under a running process, and repeats them. The pools of one
 * adapter share it, and ask it whenever they have a new connection.
 */
export class MigrationWatch {
  readonly #table: string;
  readonly #migrate: () => Promise<unknown>;
  /** The number of recorded migrations after the adapter's own had run. */
  #expected: number | undefined;
  /** Whether the fence has been up. Only then may this process raise it, since it may be a tool beside an earlier release. */
  #wasFenced = false;
  #migrating: Promise<unknown> | undefined;

  /** @param table records the migrations that `migrate` has run. It is written as in SQL. */
  constructor(table: string, migrate: () => Promise<unknown>) {
    this.#table = table;
    this.#migrate = migrate;
  }

  /** Whether the fence is known to be up, so that no earlier release serves on this database. */
  get isFenced(): boolean {
    return this.#wasFenced;
  }

  /** `incomplete`: the database is empty, or a restore is still filling it. */
  async check(connection: Connection): Promise<'current' | 'older' | 'incomplete'> {
    const { count, format } = await this.#read(connection);
    this.#wasFenced ||= count > 0 && format >= FORMAT;
    if (count >= (this.#expected ??= count) && (format >= FORMAT || !this.#wasFenced)) return 'current';
    return (await connection.query(IS_WHOLE)).rowCount === 1 ? 'older' : 'incomplete';
  }

  /** Runs the migrations, once for all who ask meanwhile. */
  async migrate(url: string): Promise<void> {
    await (this.#migrating ??= Promise.resolve(this.#wasFenced && raiseFence(url))
      .then(this.#migrate)
      // The earlier count may have included the migrations of a later release.
      .then(() => (this.#expected = undefined))
      .finally(() => (this.#migrating = undefined)));
  }

  async #read(connection: Connection): Promise<Found> {
    const text = `select count(*)::int, ${STORED_FORMAT} as format from ${this.#table}`;
    const found = await connection.query<Found>({ text, types: standardTypes }).catch(ignoreMissingTable);
    return found?.rows[0] ?? { count: 0, format: 0 };
  }
}
