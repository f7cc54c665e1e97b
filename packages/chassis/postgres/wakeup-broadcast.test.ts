import { afterAll, afterEach, beforeAll, expect, test } from '@jest/globals';
import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import pg from 'pg';
import { testDatabase } from '../../../test/harness/database.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { systemClock } from '../system/clock.ts';
import { WakeupBroadcast } from './wakeup-broadcast.ts';

const SOON = { withinMs: 20_000, everyMs: 5 };

let database: { url: string; drop(): Promise<void> };
let admin: pg.Client;
const opened: WakeupBroadcast[] = [];

beforeAll(async () => {
  database = await testDatabase();
  admin = new pg.Client({ connectionString: database.url });
  await admin.connect();
});

afterEach(async () => {
  await Promise.all(opened.splice(0).map((each) => each.close()));
});

afterAll(async () => {
  await admin.end();
  await database.drop();
});

/** Opens a broadcast with its own connection, which looks like a separate process to the others. */
async function process(channel: string): Promise<{ notices: WakeupBroadcast; heard: string[] }> {
  const heard: string[] = [];
  const notices = new WakeupBroadcast({
    url: database.url,
    channel,
    clock: systemClock,
    onWakeup: (name) => heard.push(name),
  });
  opened.push(notices);
  await notices.start();
  return { notices, heard };
}

/** Waits until both broadcasts know of each other, and no notification is in flight. */
async function acquainted(one: Awaited<ReturnType<typeof process>>, other: typeof one): Promise<void> {
  await waitUntil(
    'both know of each other',
    () => {
      one.notices.send(['one']);
      other.notices.send(['other']);
      return one.heard.includes('other') && other.heard.includes('one');
    },
    SOON,
  );
  one.notices.send(['last']);
  other.notices.send(['last']);
  await waitUntil('all that was said is heard', () => one.heard.includes('last') && other.heard.includes('last'), SOON);
  one.heard.length = other.heard.length = 0;
}

test('each process receives the wakeups of the others on its channel, and not its own', async () => {
  const [one, other, elsewhere] = [await process('a'), await process('a'), await process('b')];
  await acquainted(one, other);
  one.notices.send(['x', 'y']);
  await waitUntil('both are heard', () => other.heard.length === 2, SOON);
  expect([one.heard, other.heard, elsewhere.heard]).toEqual([[], ['x', 'y'], []]);
});

test('wakeups at the same time are sent together', async () => {
  const [one, other] = [await process('together'), await process('together')];
  await acquainted(one, other);
  let messages = 0;
  admin.on('notification', () => {
    messages += 1;
  });
  await admin.query('listen together');
  const names = Array.from({ length: 100 }, (_, n) => `${'ü"'.repeat(20)}-${n}`);
  for (const name of names) one.notices.send([name, name]);
  await waitUntil('all are heard', () => other.heard.length >= 100, SOON);
  expect(other.heard).toEqual(names);
  await waitUntil('a bystander hears of it', () => messages > 0, SOON);
  await systemClock.sleep(50);
  expect(messages).toBeLessThan(5);
  await admin.query('unlisten together');
});

test('a single process sends nothing but heartbeats', async () => {
  const payloads: (string | undefined)[] = [];
  admin.on('notification', ({ payload }) => payloads.push(payload));
  await admin.query('listen alone');
  const { notices } = await process('alone');
  notices.send(['x']);
  await waitUntil('it greets', () => payloads.length > 0, SOON);
  await systemClock.sleep(50);
  expect(payloads).toEqual(['[]']);
  await admin.query('unlisten alone');
});

test('other messages on the channel are ignored', async () => {
  const [one, other] = [await process('foreign'), await process('foreign')];
  await acquainted(one, other);
  for (const payload of ['', '{', '{"a":1}', '[1,"x",null]'])
    await admin.query('select pg_notify($1, $2)', ['foreign', payload]);
  await waitUntil('the one name is heard', () => one.heard.length > 0, SOON);
  expect(one.heard).toEqual(['x']);
});

test('closing does not wait for a server that does not answer', async () => {
  const silent = createServer(() => undefined).listen(0, '127.0.0.1');
  await once(silent, 'listening');
  const { port } = silent.address() as AddressInfo;
  const notices = new WakeupBroadcast({
    url: `postgres://nobody@127.0.0.1:${port}/none`,
    channel: 'c',
    clock: systemClock,
    onWakeup: () => undefined,
  });
  const starting = notices.start();
  const [accepted] = (await once(silent, 'connection')) as [Socket];
  await notices.close();
  silent.close();
  await starting;
  accepted.destroy();
});

test('a broken connection is replaced', async () => {
  const [one, other] = [await process('cut'), await process('cut')];
  await acquainted(one, other);
  await admin.query(
    'select pg_terminate_backend(pid) from pg_stat_activity where datname = current_database() and pid <> pg_backend_pid()',
  );
  await acquainted(one, other);
});

test('a start ends if the broadcast is closed while it connects, and the server then hangs up', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `postgres://nobody@127.0.0.1:${(server.address() as AddressInfo).port}/none`;
  const notices = new WakeupBroadcast({ url, channel: 'any', clock: systemClock, onWakeup: () => undefined });
  const started = notices.start();
  const [socket] = (await once(server, 'connection')) as [Socket];
  await once(socket, 'data');
  await notices.close();
  server.close();
  await expect(started).resolves.toBeUndefined();
});
