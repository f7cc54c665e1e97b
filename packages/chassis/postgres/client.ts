import pg from 'pg';
import type { Connection } from './connection.ts';

/** PostgreSQL settings by name. */
export type SessionSettings = Record<string, string>;

export interface PostgresClientOptions {
  url: string;
  /** Statements that take longer fail; 0 for no limit. */
  queryTimeoutMs: number;
  /** Default 5 s. */
  connectTimeoutMs?: number;
  types?: pg.CustomTypesConfig;
}

const CONNECT_TIMEOUT_MS = 5_000;

/**
 * The driver's client, but it ignores PGSSLMODE, PGPORT and similar environment variables, which may be meant for
 * another server. Only PGUSER, PGPASSWORD and PGDATABASE still complete the URL.
 */
export class PostgresClient extends pg.Client {
  declare readonly connectionParameters: { options: string | undefined };

  constructor({ url, queryTimeoutMs, connectTimeoutMs = CONNECT_TIMEOUT_MS, types }: PostgresClientOptions) {
    const target = new URL(url);
    const { searchParams: said } = target;
    if (!target.hostname && !said.has('host')) said.set('host', 'localhost');
    if (!target.port && !said.has('port')) said.set('port', '5432');
    super({
      connectionString: target.href,
      ssl: false,
      sslnegotiation: 'postgres',
      client_encoding: 'UTF8',
      application_name: 'tradewind',
      keepAlive: true,
      connectionTimeoutMillis: connectTimeoutMs,
      query_timeout: queryTimeoutMs,
      ...(types && { types }),
    });
    this.connectionParameters.options = said.get('options') ?? undefined;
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
