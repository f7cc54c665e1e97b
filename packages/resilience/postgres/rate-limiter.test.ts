import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import pg from 'pg';
import { testDatabase } from '../../../test/harness/database.ts';
import { RateLimiter } from '../rate-limiter.ts';
import { openPostgresRateLimit } from './rate-limiter.ts';

/** The rate gives a window so long that no test sees its end. */
const rate = { perSecond: 0.01, burst: 6 };

let database: Awaited<ReturnType<typeof testDatabase>>;
let opened: { close(): Promise<void> }[];
beforeEach(async () => {
  database = await testDatabase();
  opened = [];
});
afterEach(async () => {
  await Promise.all(opened.map((each) => each.close()));
  await database.drop().catch(() => undefined);
});

function replica(url = database.url, timeoutMs = 20_000) {
  const shared = openPostgresRateLimit({ url, rate, clock, timeoutMs });
  opened.push(shared);
  return { shared, limiter: new RateLimiter({ clock, rate, shared }) };
}

test('all replicas count together, each caller for itself', async () => {
  const [one, other] = [replica().shared, replica().shared];
  const taken = [];
  for (let n = 0; n < 4; n += 1) taken.push(await one.take('a'), await other.take('a'));
  expect(taken.map(({ status }) => status)).toEqual([...Array<string>(6).fill('allowed'), 'limited', 'limited']);
  expect(taken.map(({ remaining }) => remaining)).toEqual([5, 4, 3, 2, 1, 0, 0, 0]);
  expect(taken[6]).toMatchObject({ limit: 6 });
  expect(await other.take('b')).toMatchObject({ status: 'allowed', remaining: 5 });
});

test('without an answer of the database each replica counts by itself, and soon does not ask any more', async () => {
  const silent = createServer((socket) => socket.on('error', () => undefined).resume()).listen(0, '127.0.0.1');
  await once(silent, 'listening');
  const { port } = silent.address() as AddressInfo;
  const { shared, limiter } = replica(`postgres://nobody@127.0.0.1:${port}/none`, 50);
  const statuses = [];
  for (let n = 0; n < 8; n += 1) statuses.push((await limiter.take('a')).status);
  expect(statuses).toEqual([...Array<string>(6).fill('allowed'), 'limited', 'limited']);
  await expect(shared.take('a')).rejects.toMatchObject({ code: 'breaker-open' });
  silent.close();
});

test('a table that is gone is made again', async () => {
  const { shared } = replica();
  await shared.take('a');
  const client = new pg.Client(database.url);
  await client.connect();
  await client.query('drop table rate_limits');
  await client.end();
  await expect(shared.take('a')).rejects.toMatchObject({ code: '42P01' });
  expect(await shared.take('a')).toMatchObject({ status: 'allowed', remaining: 5 });
});
