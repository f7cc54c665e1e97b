import { afterEach, expect, test } from '@jest/globals';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import { testDatabase } from '../../../test/harness/database.ts';
import { PostgresClient } from './client.ts';
import { databaseOf, isPostgresUrl, splitHosts } from './hosts.ts';
import { PostgresPool } from './pool.ts';
import { findPrimary, type Primary } from './primary.ts';

const ends: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});

test('a list of hosts is read as libpq reads it', () => {
  const url = 'postgres://ada:a,b@one:5432,[::1]:5433,three/shop?options=a,b';
  expect(splitHosts(url)).toEqual(
    ['one:5432', '[::1]:5433', 'three'].map((host) => `postgres://ada:a,b@${host}/shop?options=a,b`),
  );
  expect([isPostgresUrl(url), databaseOf(url)]).toEqual([true, 'shop']);
  expect(['postgres://one,/db', 'postgres://one:x,two/db', 'http://one,two/db', 'one'].filter(isPostgresUrl)).toEqual(
    [],
  );
});

const primary = (timeline: number, readOnly = false) => Promise.resolve({ startedAt: '1', timeline, readOnly });
const HOSTS: Record<string, () => Promise<Primary | undefined>> = {
  former: () => primary(1),
  promoted: () => primary(2),
  fenced: () => primary(2, true),
  standby: () => Promise.resolve(undefined),
  silent: () => new Promise(() => undefined),
  dead: () => Promise.reject(Object.assign(new Error(''), { code: 'ECONNREFUSED' })),
  locked: () => Promise.reject(Object.assign(new Error('wrong password'), { code: '28P01' })),
};
const choose = async (hosts: string, minTimeline = 0) => {
  const ask = (url: string) => HOSTS[new URL(url).host]!();
  return new URL((await findPrimary(splitHosts(`postgres://${hosts}/db`), ask, minTimeline)).url).host;
};

test.each([
  ['standby,former', 'former'],
  ['dead,promoted', 'promoted'],
  ['silent,promoted', 'promoted'],
  ['former,promoted', 'promoted'],
  ['fenced,promoted', 'promoted'],
  ['former,fenced', 'fenced'],
])('of the hosts %s, %s is chosen', async (hosts, chosen) => {
  expect(await choose(hosts)).toBe(chosen);
});

test('a primary that is known to have been replaced is not chosen again', async () => {
  await expect(choose('former,dead,standby', 2)).rejects.toThrow(
    'no host is the primary (former: is on timeline 1, and was replaced by a primary on timeline 2; dead: ECONNREFUSED; standby: is a standby)',
  );
});

test('a refusal counts as final only if every host refuses', async () => {
  await expect(choose('locked,locked')).rejects.toMatchObject({ code: '28P01' });
  await expect(choose('locked,dead')).rejects.not.toHaveProperty('code');
});

/** Opens a port that leads to the tests' server until it is closed. */
async function openHost(server: PostgresClient): Promise<{ host: string; close(): void }> {
  const cuts: (() => void)[] = [];
  const proxy = createServer((client) => {
    const sockets = [client, connect(`${server.host}/.s.PGSQL.${server.port}`)] as const;
    const cut = () => sockets.forEach((each) => each.destroy());
    for (const socket of sockets) socket.on('error', cut).on('close', cut);
    client.pipe(sockets[1]).pipe(client);
    cuts.push(cut);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const close = () => void [proxy.close(), cuts.map((cut) => cut())];
  ends.push(close);
  return { host: `127.0.0.1:${(proxy.address() as AddressInfo).port}`, close };
}

test('a pool and a client go on with the next host of their list, and can be closed when none is left', async () => {
  const database = await testDatabase();
  ends.push(() => database.drop());
  const server = new PostgresClient({ url: database.url, queryTimeoutMs: 0 });
  const [first, second] = [await openHost(server), await openHost(server)];
  const url = `postgres://tradewind@${first.host},${second.host}/${databaseOf(database.url)}?connect_timeout=30`;
  const pool = new PostgresPool({ url, connections: 1, settings: {}, queryTimeoutMs: 30_000 });
  await pool.ping();

  first.close();
  await pool.ping().catch(() => pool.ping().catch(() => pool.ping())); // the cut connection, then the closed port
  const client = new PostgresClient({ url, queryTimeoutMs: 0 });
  await client.connect();
  expect(`${client.host}:${client.port}`).toBe(second.host);
  await client.end();

  second.close();
  const late = new PostgresClient({ url, queryTimeoutMs: 0 });
  await expect(late.connect()).rejects.toThrow('no host is the primary');
  await Promise.all([late.end(), pool.close()]);
});
