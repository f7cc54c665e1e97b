import { pipeline } from 'node:stream/promises';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { sqlstate } from '@tradewind/chassis/postgres/errors.ts';
import type pg from 'pg';
import copyStreams from 'pg-copy-streams';
import { readDeferral, RUN_DEFERRED } from '../session-state.ts';
import { namesIn, type Statement } from '../sql-text.ts';
import { warnOrRefuse } from '../tenants/review.ts';
import { TENANT } from '../tenants/row-security.ts';
import { TRIGGER_PREFIX } from '../tenants/triggers.ts';
import { createExtension, createsExtension, pointAtExtensions } from './extensions.ts';
import { controlOf } from './parts.ts';
import type { MigrationSession } from './session.ts';

/** A statement of a migration that the server has refused. */
export class StatementFailed extends Error {
  override readonly name = 'StatementFailed';
  readonly code: string;

  constructor({ line }: Statement, cause: unknown, hint?: string) {
    super(`${errorMessage(cause)} (line ${line})${hint ? `; ${hint}` : ''}`, { cause });
    this.code = sqlstate(cause) ?? '';
  }
}

/** These lines of `pg_dump` are for psql, or would switch off the limits and the encoding of the session. */
const LEFT_OUT =
  /^(\\(un)?restrict |set ((lock|transaction|idle_in_transaction_session)_timeout = 0$|row_security = off$|client_encoding ))/;
const SAVEPOINT = 'savepoint tradewind_block';
/** Finds those of the named tables of which a policy of the user's may hide rows from this session. */
const RESTRICTED = `
  select distinct c.oid::regclass::text as name from pg_policy join pg_class c on c.oid = polrelid
  where relname = any($1) and not polpermissive and polqual is not null and pg_table_is_visible(c.oid) and row_security_active(c.oid)`;

/** Sends the statements of a migration, so that none of them ends the transaction around them. */
export class Script {
  readonly #session: MigrationSession;
  readonly #client: pg.Client;
  /** The values from before each `set local`, which the file's own `commit` brings back. */
  readonly #locals = new Map<string, string | null>();
  /** The statements that do to temporary tables what their `on commit` asks for. */
  readonly #onCommit = new Map<string, string>();
  #hint: string | undefined;

  constructor(session: MigrationSession) {
    this.#session = session;
    this.#client = session.client;
  }

  /** @throws StatementFailed */
  async run(statements: Statement[]): Promise<void> {
    const rollsBack = statements.some((each) => controlOf(each) === 'rollback');
    for (const statement of statements.filter((each) => !this.#isLeftOut(each)))
      await this.#interpret(statement, rollsBack).catch((cause: unknown) => {
        throw new StatementFailed(statement, cause, this.#hint);
      });
  }

  /** A dump of the tables also has their schema, which exists, and our triggers, which are made anew. */
  #isLeftOut({ words }: Statement): boolean {
    const isSchema = new RegExp(`^create schema "?(public|${this.#session.keeping.schema})"?$`).test(words);
    const isOurs = /^(create|comment on) /.test(words) && words.includes(`trigger "${TRIGGER_PREFIX}`);
    return isSchema || isOurs || LEFT_OUT.test(words);
  }

  async #interpret(statement: Statement, rollsBack: boolean): Promise<unknown> {
    switch (controlOf(statement)) {
      case 'begin': {
        const [level] = /isolation level (serializable|repeatable read)/.exec(statement.words) ?? [];
        return this.#client.query(`${level ? `set transaction ${level}` : ''}; ${rollsBack ? SAVEPOINT : ''}`);
      }
      case 'commit':
        return this.#actAsCommitted();
      case 'rollback':
        return this.#client.query(`rollback to ${SAVEPOINT}; release ${SAVEPOINT}`);
      case undefined:
        return this.#send(statement);
    }
  }

  async #actAsCommitted(): Promise<void> {
    await this.#client.query(RUN_DEFERRED);
    for (const setting of this.#locals) await this.#client.query('select set_config($1, $2, true)', setting);
    this.#locals.clear();
    for (const [table, action] of this.#onCommit) {
      const { rowCount } = await this.#client.query('select where to_regclass($1) is not null', [table]);
      if (rowCount) await this.#client.query(`${action} ${table} cascade`);
    }
    await this.#client.query(await readDeferral(this.#client));
  }

  async #send(statement: Statement): Promise<unknown> {
    const { words, rows } = statement;
    const { keeping, isDatabaseShared } = this.#session;
    if (/^(\\|prepare transaction )/.test(words)) throw new RangeError(`a migration cannot have ${words}`);
    if (rows !== undefined) return this.#copy(statement);
    if (createsExtension(statement)) {
      this.#hint = (await createExtension(this.#client, statement, isDatabaseShared)) ?? this.#hint;
      return this.#hint && keeping.warn(this.#hint);
    }
    this.#noteTemporary(statement);
    await this.#noteLocal(words);
    await this.#checkPolicies(statement);
    const text = await pointAtExtensions(this.#client, statement.text, keeping.schema);
    // In the extended protocol, the server takes one statement only, so none can hide a `commit` behind it.
    const alone = { text, queryMode: 'extended' };
    return this.#client.query(alone);
  }

  #noteTemporary({ text, words }: Statement): void {
    const name = /^create (?:local |global )?temp(?:orary)? table (?:if not exists )?("[^"]*"|[^ ]+)/.exec(words)?.[1];
    if (name === undefined) return;
    const action = /\bon\s+commit\s+(drop|delete)/i.exec(text)?.[1]?.toLowerCase();
    if (action) this.#onCommit.set(`pg_temp.${name}`, action === 'drop' ? 'drop table' : 'truncate');
    else this.#onCommit.delete(`pg_temp.${name}`);
  }

  async #noteLocal(words: string): Promise<void> {
    const name = /^set local (time zone|\w+( \. \w+)*(?= to | = )|role)/.exec(words)?.[1]?.replaceAll(' ', '');
    if (name === undefined || this.#locals.has(name)) return;
    const { rows } = await this.#client.query('select current_setting($1, true) as value', [name]);
    this.#locals.set(name, rows[0].value);
  }

  async #checkPolicies({ text, words }: Statement): Promise<void> {
    const copies = /^(insert|create( \w+)? table) /.test(words) && /\bselect\b/i.test(text);
    if (!this.#session.hasTenants || !(copies || /^(update|delete|merge|with) /.test(words))) return;
    const names = namesIn(text);
    if (!names.has('tenant') && (await this.#client.query(`select where current_setting('${TENANT}') <> ''`)).rowCount)
      warnOrRefuse(
        this.#session.keeping,
        `${TENANT} does not limit a migration to one tenant: filter by the column tenant`,
      );
    for (const { name } of (await this.#client.query(RESTRICTED, [[...names]])).rows)
      warnOrRefuse(
        this.#session.keeping,
        `a policy of yours may hide rows of ${name} from a migration: begin it with "alter table ${name} no force row level security", which is undone before its commit`,
      );
  }

  /** PostgreSQL refuses to copy into a table whose policies apply. */
  async #copy({ text, words, rows = '' }: Statement): Promise<void> {
    const table = /^copy (.+?) (\(|from) /.exec(words)?.[1];
    const isForced = (await this.#client.query('select where row_security_active($1::text)', [table])).rowCount;
    if (isForced) await this.#client.query(`alter table ${table} no force row level security`);
    await pipeline([Buffer.from(rows)], this.#client.query(copyStreams.from(text)));
    if (isForced) await this.#client.query(`${RUN_DEFERRED}; alter table ${table} force row level security`);
  }
}
