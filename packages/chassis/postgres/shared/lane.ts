import { hash } from 'node:crypto';
import pg from 'pg';
import type { PostgresClient } from '../client.ts';
import type { Connection } from '../connection.ts';
import { sqlstate } from '../errors.ts';
import type { Connections, PostgresPoolOptions } from '../own-connections.ts';
import { renameSchemas, schemaOf } from '../schema.ts';
import { toSettingsStatement } from '../session-settings.ts';
import { STATEMENT_SETTINGS, type SessionSettings } from '../standard.ts';
import { explainPrefaceError, toPrefaceText, type Precondition } from './preface.ts';
import { PrefacedQuery, type Preface } from './prefaced-query.ts';
import { Semaphore } from './semaphore.ts';

/** What a connection has found out about its server. */
export interface Session {
  client: PostgresClient;
  /** When its last work ended, by `performance.now`. */
  answeredAt: number;
  /** The server's values of the standard settings. One that it is too old for is missing. */
  defaults: Map<string, string>;
}

/** What a lane needs of its pool. */
export interface LaneHost extends Omit<Connections<Session>, 'close' | 'settingsStatement'> {
  /** The settings that each connection has for its whole session. */
  settings: SessionSettings;
  preconditions: Precondition[];
  /** Whether statements are prepared under a name. A pooler may not keep track of those. */
  prepares(): boolean;
  stopPreparing(): void;
}

type Statement = pg.QueryConfig | pg.QueryArrayConfig;

/** The SQLSTATEs of a pooler that has moved a prepared statement's client: that name is unknown, or taken. */
const UNTRACKED = ['26000', '42P05'];
const BEGIN = /^\s*(begin|start transaction)\b[^;]*/i;
/**
 * Chooses the isolation level of the one transaction that it begins. So no default of the server applies, and no
 * `begin` is needed, after which the transaction would hold its locks until the client has sent its `commit`.
 */
const ISOLATION = named(`set transaction_isolation = 'read committed'`);

/**
 * One adapter's use of a shared pool. Each of its transactions begins with a preface that selects the adapter's schema
 * and applies its settings, so that it does not matter who has used the server connection before.
 */
export class Lane<Note> implements Connections<Note> {
  readonly settingsStatement: string;
  readonly #host: LaneHost;
  readonly #options: PostgresPoolOptions<Note>;
  readonly #preconditions: Precondition[];
  readonly #rename: (sql: string) => string;
  readonly #notes = new WeakMap<Session, Note | undefined>();
  readonly #prefaces = new WeakMap<Session, Preface>();
  /** The adapter's prepared statements, by the names that it gives them. */
  readonly #statements = new Map<string, Preface>();
  readonly #limit: Semaphore;

  constructor(host: LaneHost, options: PostgresPoolOptions<Note>, limit = new Semaphore(options.connections)) {
    this.#limit = limit;
    this.#host = host;
    this.#options = options;
    this.#preconditions = [...host.preconditions, ...(options.preconditions ?? [])];
    this.#rename = renameSchemas(options.url, options.schemas);
    const { isStandard, settings, url } = options;
    const all = { ...(isStandard && STATEMENT_SETTINGS), ...settings, search_path: schemaOf(url) ?? 'public' };
    this.settingsStatement = toSettingsStatement(all, 'transaction', host.settings);
  }

  /** Runs `work`, on no more connections at a time than the adapter would have of its own. */
  withConnection<T>(work: (connection: Connection, note: Note | undefined) => Promise<T>): Promise<T> {
    return this.#limit.run(() =>
      this.#host.withConnection(async (plain, session) => {
        if (!session) throw new Error('a connection of the shared pool has no session');
        const connection: Connection = { query: (statement) => this.#query(plain, session, statement) };
        if (!this.#notes.has(session)) this.#notes.set(session, await this.#options.onConnect?.(connection));
        return work(connection, this.#notes.get(session));
      }),
    );
  }

  countOpened(): number {
    return this.#host.countOpened();
  }

  ping(): Promise<void> {
    return this.#host.ping();
  }

  renew(): void {
    this.#host.renew();
  }

  /** The connections stay open for the pool's other lanes. */
  close(): Promise<void> {
    return Promise.resolve();
  }

  async #query<Row extends pg.QueryResultRow>(
    plain: Connection,
    session: Session,
    given: string | Statement,
  ): Promise<pg.QueryResult<Row>> {
    const statement = this.#adapt(typeof given === 'string' ? { text: given } : given);
    const isInTransaction = session.client.getTransactionStatus() !== 'I';
    const wasPreparing = this.#host.prepares();
    try {
      return await (isInTransaction ? plain.query<Row>(statement) : this.#transact<Row>(plain, session, statement));
    } catch (error) {
      if (!wasPreparing || !UNTRACKED.includes(sqlstate(error) ?? ''))
        throw explainPrefaceError(error, this.#preconditions);
      this.#host.stopPreparing();
      if (isInTransaction) throw new Error('the pooler has lost a prepared statement', { cause: error });
      return this.#query(plain, session, given);
    }
  }

  /** Runs the first or only statement of a transaction. */
  #transact<Row extends pg.QueryResultRow>(plain: Connection, session: Session, statement: Statement) {
    const preface = this.#prefaceFor(session);
    if (statement.name === undefined && !statement.values?.length)
      return sendScript<Row>(plain, preface.text, statement);
    const isolation = this.#host.prepares() ? ISOLATION : { ...ISOLATION, name: '' };
    return plain.query<Row>(new PrefacedQuery([isolation, preface], statement));
  }

  #prefaceFor(session: Session): Preface {
    let preface = this.#prefaces.get(session);
    if (!preface) {
      const all = { ...toChanges(this.#options, session), search_path: schemaOf(this.#options.url) ?? 'public' };
      this.#prefaces.set(session, (preface = named(toPrefaceText(all, this.#preconditions))));
    }
    return this.#host.prepares() ? preface : { name: '', text: preface.text };
  }

  #adapt(statement: Statement): Statement {
    const { url, types = pg.types } = this.#options;
    const { name, text } = statement;
    if (name === undefined) return { types, ...statement, text: this.#rename(text) };
    let own = this.#statements.get(name);
    // A pooler tells statements apart by their text. With one text for two schemas, each change would cost a new plan.
    if (!own) this.#statements.set(name, (own = named(`/* ${schemaOf(url)} */ ${this.#rename(text)}`)));
    return { types, ...statement, text: own.text, name: this.#host.prepares() ? own.name : '' };
  }
}

/** Returns what a preface must set: the adapter's settings, and those standard ones that the server has otherwise. */
function toChanges(
  { settings, isStandard }: Pick<PostgresPoolOptions, 'settings' | 'isStandard'>,
  { defaults }: Session,
): SessionSettings {
  const differing = Object.entries(STATEMENT_SETTINGS).filter(([name, value]) => defaults.get(name) !== value);
  const canSet = (name: string) =>
    name in STATEMENT_SETTINGS ? defaults.has(name) : name !== 'default_transaction_isolation';
  const all = [...(isStandard ? differing : []), ...Object.entries(settings)];
  return Object.fromEntries(all.filter(([name]) => canSet(name)));
}

/** Names a statement after its text, so that a name means the same statement to every client of a server connection. */
function named(text: string): Preface {
  return { name: `tradewind-${hash('sha256', text, 'hex').slice(0, 24)}`, text };
}

/** Sends statements without parameters as one text with the preface, which follows a `begin`. */
async function sendScript<Row extends pg.QueryResultRow>(
  plain: Connection,
  preface: string,
  statement: Statement,
): Promise<pg.QueryResult<Row>> {
  const begins = BEGIN.test(statement.text);
  const withLevel = (begin: string) =>
    /\bisolation\b/i.test(begin) ? begin : `${begin} isolation level read committed`;
  const text = begins
    ? statement.text.replace(BEGIN, (begin) => `${withLevel(begin)}; ${preface}`)
    : `${ISOLATION.text}; ${preface}; ${statement.text}`;
  const all = [await plain.query<Row>({ ...statement, text })].flat();
  const results = begins ? all.toSpliced(1, 1) : all.slice(2);
  // The driver gives a list of results for a text with several statements, which its types do not say.
  return (results.length === 1 ? results[0] : results) as pg.QueryResult<Row>;
}
