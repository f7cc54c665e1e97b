import { randomUUID } from 'node:crypto';
import { connect } from 'node:net';
import { text as readText } from 'node:stream/consumers';
import { applySessionSettings, askHost } from '@tradewind/chassis/postgres/client.ts';
import { splitHosts } from '@tradewind/chassis/postgres/hosts.ts';
import { findPrimary } from '@tradewind/chassis/postgres/primary.ts';
import { FENCE_PASS } from '@tradewind/chassis/postgres/standard.ts';
import pg from 'pg';

/** Returns the URL of the tests' server, which the first call of a run starts. */
export async function testServer(): Promise<string> {
  const socket = process.env.TRADEWIND_TEST_SOCKET;
  if (!socket) throw new Error('the tests run by `npm test`, which starts a PostgreSQL for them');
  const answer = await readText(connect(socket));
  if (!answer.startsWith('postgres')) throw new Error(`the tests' PostgreSQL has not started: ${answer}`);
  return answer;
}

/** Creates a new, empty database on the tests' server. `drop` closes open connections. */
export async function testDatabase(): Promise<{ url: string; drop(): Promise<void> }> {
  const server = await testServer();
  const name = `test_${randomUUID().replaceAll('-', '')}`;
  await sql(server, `create database ${name} strategy ${process.env.TRADEWIND_TEST_STRATEGY}`);
  const url = new URL(server);
  url.pathname = `/${name}`;
  return { url: url.href, drop: async () => void (await sql(server, `drop database ${name} with (force)`)) };
}

/**
 * Opens a connection that passes the fence, to the primary if the URL lists several hosts. The server may end while the connection is open,
 * which only the next statement reports.
 */
export async function connectTo(url: string | undefined): Promise<pg.Client> {
  const hosts = splitHosts(url ?? '');
  const connectionString = hosts.length > 1 ? (await findPrimary(hosts, askHost)).url : url;
  const client = new pg.Client({ connectionString }).on('error', () => undefined);
  await client.connect();
  await applySessionSettings(client, FENCE_PASS);
  return client;
}

/** Runs `work` on a connection of its own. */
export async function withClient<T>(url: string | undefined, work: (client: pg.Client) => Promise<T>): Promise<T> {
  const client = await connectTo(url);
  return work(client).finally(() => client.end());
}

/** Runs one statement, or several that return no rows, on a connection of its own. */
export function sql<Row extends pg.QueryResultRow>(
  url: string | undefined,
  text: string,
  values?: unknown[],
): Promise<Row[]> {
  return withClient(url, async (client) => (await client.query<Row>(text, values)).rows);
}

/** Changes a setting of a running server. */
export async function configure(url: string, name: string, value: string): Promise<void> {
  await sql(url, `alter system set ${name} = '${value}'`);
  await sql(url, 'select pg_reload_conf()');
}
