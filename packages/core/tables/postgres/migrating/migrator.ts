import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { tableErrors } from '../../errors.ts';
import { toTablesError } from '../held-connection.ts';
import { RUN_DEFERRED } from '../session-state.ts';
import type { Statement } from '../sql-text.ts';
import type { Commits } from './commits.ts';
import { statementsOf, type Migration } from './files.ts';
import type { History, Unfinished } from './history.ts';
import { watchNewIndexes } from './new-indexes.ts';
import { isSetting, needsNoTransaction, NO_TRANSACTION, toParts, usesNewEnumValue } from './parts.ts';
import { checksumOf } from './plan.ts';
import { Script, StatementFailed } from './script.ts';
import { resetSession, type MigrationSession } from './session.ts';

const NEW_ENUM_VALUE = ['55P04'];
/** The SQLSTATEs of a statement that cannot run in a transaction, and of a procedure that commits. */
const NOT_IN_TRANSACTION = ['25001', '2D000'];
/** The SQLSTATEs of an index that is already made, or already dropped. */
const DONE_BEFORE = ['42P07', '42704'];

/** Statements that take effect together. */
interface Part {
  migration: Migration;
  /** The settings that earlier parts have made, and then the part's own statements. */
  statements: Statement[];
  before: Unfinished;
  /** Undefined for the last part of a migration. */
  after: Unfinished | undefined;
}

/** Runs migrations so that each takes effect once, and whole unless it needs several commits. */
export class Migrator {
  /** The name of the migration that runs. */
  current: string | undefined;
  readonly #session: MigrationSession;
  readonly #history: History;
  readonly #commits: Commits;

  constructor(session: MigrationSession, history: History, commits: Commits) {
    this.#session = session;
    this.#history = history;
    this.#commits = commits;
  }

  /** @throws CodedError `tables-refused`, or the driver's error for an outage or a lock */
  async run(pending: Migration[], unfinished: Unfinished[]): Promise<void> {
    try {
      for (const migration of pending) {
        this.current = migration[0];
        await this.#migrate(
          migration,
          unfinished.find(({ name }) => name === this.current),
        );
      }
      await this.#commits.finish('all');
    } catch (error) {
      const cause = error instanceof StatementFailed ? error.cause : error;
      if (toTablesError(cause) !== cause || this.current === undefined) throw cause;
      if (error instanceof StatementFailed) await this.#commits.commitIfSafe();
      throw tableErrors.error('tables-refused', await this.#explain(error, this.current), { cause });
    }
  }

  async #migrate(migration: Migration, unfinished: Unfinished | undefined): Promise<void> {
    const statements = statementsOf(migration, this.#session.keeping.schema);
    if (needsNoTransaction(migration[1]))
      return this.#runParts(migration, toParts(statements, 'each statement'), unfinished);
    const parts = toParts(statements, 'each commit');
    // An attempt that is sure to fail would use up the values of sequences.
    if (unfinished || usesNewEnumValue(parts)) return this.#runParts(migration, parts, unfinished);
    try {
      await this.#runParts(migration, [statements]);
    } catch (error) {
      // The file's own commits count only where PostgreSQL needs them.
      if (parts.length === 1 || !hasCode(error, [...NEW_ENUM_VALUE, ...NOT_IN_TRANSACTION])) throw error;
      await this.#runParts(migration, parts);
    }
  }

  async #runParts(migration: Migration, parts: Statement[][], unfinished?: Unfinished): Promise<void> {
    const { name, done, isBegun } = unfinished ?? { name: migration[0], done: [], isBegun: false };
    const checksums = parts.map((part) => checksumOf(part.map(({ text, rows = '' }) => text + rows).join()));
    if (done.some((checksum, at) => checksum !== checksums[at]))
      throw tableErrors.error('tables-refused', 'a statement that has taken effect was edited: put it back as it was');
    const settings = parts.slice(0, done.length).flat().filter(isSetting);
    // If the part that had failed was deleted, an empty one ends the migration.
    const rest = parts.length > done.length ? parts.slice(done.length) : [[]];
    for (const [at, own] of rest.entries()) {
      const upTo = (count: number) => ({ name, done: checksums.slice(0, done.length + count), isBegun: false });
      const before = { ...upTo(at), isBegun: isBegun && at === 0 };
      const after = at + 1 < rest.length ? upTo(at + 1) : undefined;
      await this.#runPart({ migration, statements: [...settings, ...own], before, after });
      settings.push(...own.filter(isSetting));
    }
  }

  async #runPart(part: Part): Promise<void> {
    const [only, ...others] = part.statements.filter((each) => !isSetting(each));
    try {
      await this.#inTransaction(part);
    } catch (error) {
      const mayRunBare = needsNoTransaction(part.migration[1]) && only && others.length === 0;
      if (!mayRunBare || !hasCode(error, NOT_IN_TRANSACTION)) throw error;
      await this.#withoutTransaction(part, only);
    }
  }

  #inTransaction({ migration, statements, after }: Part): Promise<void> {
    return this.#commits.add(migration[0], async () => {
      const ending = { text: RUN_DEFERRED, words: RUN_DEFERRED, line: statements.at(-1)?.line ?? 1 };
      await new Script(this.#session).run([...statements, ending]);
      await resetSession(this.#session, after ? 'settings' : 'all');
      await (after ? this.#history.noteUnfinished(after) : this.#history.noteApplied(migration));
    });
  }

  async #withoutTransaction(part: Part, statement: Statement): Promise<void> {
    const { client } = this.#session;
    if (/^(do|call) /.test(statement.words))
      throw new StatementFailed(statement, new RangeError('a procedure that commits could not take effect only once'));
    const script = new Script(this.#session);
    const prepare = async () => {
      await script.run(part.statements.filter(isSetting));
      // Nobody's reads or writes wait behind such a statement, and it could not go on where it was broken off.
      if (/\bconcurrently\b/.test(statement.words)) await client.query('set lock_timeout = 0');
    };
    await this.#history.noteUnfinished({ ...part.before, isBegun: true });
    await prepare();
    const dropNewIndexes = await watchNewIndexes(client, statement);
    try {
      await script.run([statement]).catch((error: unknown) => {
        if (!part.before.isBegun || !hasCode(error, DONE_BEFORE)) throw error;
      });
      await this.#inTransaction({ ...part, statements: [] });
      if (this.#commits.isInUse) await this.#commits.finish('new');
    } catch (error) {
      await client.query('rollback');
      await prepare().then(dropNewIndexes);
      await resetSession(this.#session, 'all');
      if (error instanceof StatementFailed || error instanceof CodedError)
        await this.#history.noteUnfinished(part.before);
      throw error;
    }
  }

  /** Rolls back what is still open, and says what has become of each migration. */
  async #explain(error: unknown, name: string): Promise<string> {
    await this.#session.client.query('rollback');
    const count = (await this.#history.readUnfinished()).find((each) => each.name === name)?.done.length;
    const earlier = [...this.#commits.held].filter((each) => each !== name);
    const subject = `the migration ${name}${earlier.length > 0 ? `, with those since ${earlier[0]},` : ''}`;
    const outcome = count
      ? `has made ${count} of its commits, and goes on after them at the next start`
      : 'was rolled back, and can be edited';
    const cure = hasCode(error, [...NEW_ENUM_VALUE, '25001']) ? `; give it the line "${NO_TRANSACTION}"` : '';
    return `${subject} ${outcome}: ${errorMessage(error)}${cure}`;
  }
}

function hasCode(error: unknown, codes: string[]): boolean {
  return error instanceof StatementFailed && codes.includes(error.code);
}
