import pg from 'pg';
import type { Connection } from './connection.ts';
import { parameterOf, splitHosts } from './hosts.ts';
import { guardLogin, requiresBinding } from './login-guard.ts';
import { findPrimary, readPrimary, type Primary } from './primary.ts';
import { ownOptionsOf, renameSchemas, schemaOf } from './schema.ts';
import { standardTypes, type SessionSettings } from './standard.ts';
import { readTlsOptions, refuseUnsupported } from './tls-options.ts';
import { TlsUnchosen, withTlsChoice } from './tls.ts';

export type { SessionSettings };

export interface PostgresClientOptions {
  /** With a list of hosts, the client connects to the primary among them. */
  url: string;
  /** Statements that take longer fail; 0 for no limit. */
  queryTimeoutMs: number;
  /** The timeout for opening a connection. Default 5 s. */
  connectTimeoutMs?: number;
  types?: pg.CustomTypesConfig;
  /** The schemas that the statements name, such as `views`. If the URL stands for a schema, `schemaNamed` renames them. */
  schemas?: readonly string[] | undefined;
}

const CONNECT_TIMEOUT_MS = 5_000;
/** How long a host may take to say whether it is the primary, unless the URL has `connect_timeout`. */
const ASK_TIMEOUT_MS = 2_000;
/** TCP probes a connection that has been idle for this long. A NAT may forget one after four minutes. */
const KEEP_ALIVE_AFTER_MS = 60_000;

/** The parameters that the driver would take from `pg.defaults` or the environment if the URL lacks them. */
const URL_ONLY = ['statement_timeout', 'lock_timeout', 'idle_in_transaction_session_timeout', 'replication'];

type ConnectCallback = (error: Error | null, client?: pg.Client) => void;

/**
 * The driver's client, but it ignores PGPORT and similar environment variables, and `pg.defaults`, which may be
 * meant for another server. Only PGUSER, PGPASSWORD, PGDATABASE and the variables of `withTlsChoice` complete the URL.
 */
export class PostgresClient extends pg.Client {
  declare readonly connectionParameters: Record<string, unknown>;
  declare readonly readyForQuery: boolean;
  declare binary: boolean;
  declare enableChannelBinding: boolean;
  /** Chooses among a list of hosts. It is undefined for one host, and once the choice is made. */
  #locate: (() => Promise<string>) | undefined;
  #abandoned = false;
  readonly #url: string;
  readonly #schema: string | undefined;

  /** @param locate returns the URL of the primary. Without it, the client searches the URL's hosts itself. */
  constructor(
    { url, queryTimeoutMs, connectTimeoutMs = CONNECT_TIMEOUT_MS, types, schemas }: PostgresClientOptions,
    locate?: () => Promise<string>,
  ) {
    const chosen = withTlsChoice(url);
    super({
      connectionString: complete(splitHosts(chosen ?? url)[0]),
      ssl: false,
      sslnegotiation: 'postgres',
      client_encoding: 'UTF8',
      application_name: 'tradewind',
      keepAlive: true,
      keepAliveInitialDelayMillis: KEEP_ALIVE_AFTER_MS,
      connectionTimeoutMillis: connectTimeoutMs,
      query_timeout: queryTimeoutMs,
      ...(types && { types }),
    });
    for (const name of URL_ONLY) this.connectionParameters[name] = parameterOf(url, name);
    this.connectionParameters['query_timeout'] = parameterOf(url, 'query_timeout') ?? queryTimeoutMs;
    this.connectionParameters['options'] = ownOptionsOf(url);
    this.binary = false;
    this.#url = chosen ?? url;
    this.#schema = schemaOf(url);
    if (this.#schema !== undefined && schemas) this.#renameIn(renameSchemas(url, schemas));
    this.#locate = toLocator(chosen, locate);
  }

  override connect(): Promise<pg.Client>;
  override connect(callback: ConnectCallback): void;
  override connect(callback?: ConnectCallback): Promise<pg.Client> | void {
    const opened = this.#locate ? this.#chooseHost(this.#locate).then(() => this.#open()) : this.#open();
    const connected = this.#schema === undefined ? opened : opened.then(() => this.#enter(this.#schema ?? ''));
    if (!callback) return connected;
    connected.then((client) => callback(null, client), callback);
  }

  override end(): Promise<void>;
  override end(callback: (error: Error) => void): void;
  override end(callback?: (error: Error) => void): Promise<void> | void {
    if (!this.#locate) return callback ? super.end(callback) : super.end();
    // No socket was opened yet, and the driver's `end` would wait for one to close.
    this.#abandoned = true;
    return callback ? process.nextTick(callback) : Promise.resolve();
  }

  /** Cuts the connection without a word to the server. Statements in flight fail with `reason`. */
  abort(reason: Error): void {
    if (this.#locate) this.#abandoned = true;
    else this.connection.stream.destroy(reason);
  }

  /** Connects. The driver's own promise never settles if `end` is called meanwhile, and the server then hangs up. */
  #open(): Promise<pg.Client> {
    return new Promise((resolve, reject) => {
      this.#applySafeguards();
      this.once('end', () => reject(new Error('Connection terminated')));
      super.connect((error: Error | null) => (error ? reject(error) : resolve(this)));
    });
  }

  /** Applies the parameters of libpq that the driver ignores. */
  #applySafeguards(): void {
    try {
      refuseUnsupported(this.#url);
      const connection = this.connection as pg.Connection & { ssl: unknown };
      const { ssl } = connection;
      if (ssl) connection.ssl = Object.assign(typeof ssl === 'object' ? ssl : {}, readTlsOptions(this.#url));
      this.enableChannelBinding = requiresBinding(this.#url);
      guardLogin(connection, this.#url);
    } catch (error) {
      this.emit('end');
      throw error;
    }
  }

  async #enter(schema: string): Promise<this> {
    await applySessionSettings(this, { search_path: schema }).catch((error: unknown) => {
      void this.end();
      throw error;
    });
    return this;
  }

  /** Rewrites the text of every statement. The method is replaced, since an override would have to repeat its overloads. */
  #renameIn(rename: (sql: string) => string): void {
    const query = this.query.bind(this) as (statement: string | pg.QueryConfig, ...rest: unknown[]) => never;
    this.query = (statement: string | object, ...rest: unknown[]) => {
      const config = typeof statement === 'string' ? { text: statement } : (statement as pg.QueryConfig);
      return query({ ...config, text: rename(config.text) }, ...rest);
    };
  }

  async #chooseHost(locate: () => Promise<string>): Promise<void> {
    try {
      const { hostname, port, searchParams } = new URL(await locate());
      if (this.#abandoned) throw new Error('Connection terminated');
      this.host = decodeURIComponent(hostname).replace(/^\[(.+)\]$/, '$1');
      this.port = Number(port || searchParams.get('port') || 5432);
      this.#locate = undefined;
    } catch (error) {
      this.emit('end');
      throw error;
    }
  }
}

/**
 * Returns what chooses the host when the client connects. A URL without a choice of TLS is refused there too, since a pool
 * would not catch an error of the constructor.
 */
function toLocator(url: string | undefined, given?: () => Promise<string>): (() => Promise<string>) | undefined {
  if (url === undefined) return () => Promise.reject(new TlsUnchosen());
  const urls = splitHosts(url);
  return urls.length > 1 ? (given ?? (async () => (await findPrimary(urls, askHost)).url)) : undefined;
}

/** Spells out what the driver would otherwise take from the environment, or assume with a warning of nine lines. */
function complete(url: string): string {
  const target = new URL(url);
  const { searchParams: said } = target;
  if (!target.hostname && !said.has('host')) said.set('host', 'localhost');
  if (!target.port && !said.has('port')) said.set('port', '5432');
  const meansFull =
    ['prefer', 'require', 'verify-ca'].includes(said.get('sslmode') ?? '') && said.get('uselibpqcompat') !== 'true';
  if (meansFull) said.set('sslmode', 'verify-full');
  return target.href;
}

/**
 * Asks the server at a single-host URL whether it is a primary, on a new connection.
 * @returns undefined for a standby
 */
export async function askHost(url: string): Promise<Primary | undefined> {
  const timeoutMs = Number(parameterOf(url, 'connect_timeout')) * 1_000 || ASK_TIMEOUT_MS;
  const client = new PostgresClient({ url, queryTimeoutMs: 0, connectTimeoutMs: 0, types: standardTypes });
  client.on('error', () => undefined);
  const timer = setTimeout(() => client.abort(new Error(`no answer within ${timeoutMs} ms`)), timeoutMs).unref();
  client.once('end', () => clearTimeout(timer));
  try {
    await client.connect();
    return await readPrimary(client);
  } finally {
    void client.end();
  }
}

/**
 * Applies settings to the rest of a session. They override those of the URL's `options`, the user and the database.
 * They are not startup parameters, because a pooler such as PgBouncer would refuse or drop those.
 */
export async function applySessionSettings(connection: Connection, settings: SessionSettings): Promise<void> {
  await connection.query({
    text: 'select set_config(name, value, false) from json_each_text($1) as setting (name, value)',
    values: [JSON.stringify(settings)],
  });
}
