import { rmSync } from 'node:fs';
import { connect, createServer, type AddressInfo } from 'node:net';
import path from 'node:path';
import { afterEach, expect, jest, test } from '@jest/globals';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom } from '@tradewind/chassis/system/random.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import pg from 'pg';
import { createFolder } from '../../../test/bed/bed.ts';
import { startPostgres } from '../../../test/harness/servers.ts';
import { connectTo, testDatabase } from '../../../test/harness/database.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import {
  openTasksTestBed,
  done,
  ids,
  publishSteadily,
  scripted,
  task,
  type TasksTestBed,
} from '../conformance/harness.ts';
import type { Tasks } from '../port.ts';
import { openPostgresTasks, type PostgresTasksOptions } from './tasks.ts';

jest.setTimeout(240_000);

const ends: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});

/** An interval that outlasts every test, so that a poll or an expired session cannot be why a message arrives. */
const NEVER_MS = 3_600_000;

const until = (what: string, holds: () => boolean | Promise<boolean>) => waitUntil(what, holds, { everyMs: 5 });

type Settings = Partial<PostgresTasksOptions>;

async function opened(url: string, settings: Settings = {}): Promise<Tasks> {
  const tasks = await openPostgresTasks({
    url,
    clock: systemClock,
    random: systemRandom,
    wakeup: localWakeup(),
    ...settings,
  });
  ends.push(() => tasks.close());
  return tasks;
}

/** Creates a broker and a connection to its database. */
async function broker(settings: Settings = {}): Promise<TasksTestBed & { sql: pg.Client; url: string }> {
  const { url, drop } = await testDatabase();
  ends.push(drop);
  const sql = await connectTo(url);
  ends.push(() => sql.end());
  const elsewhere = () => Promise.reject(new Error('not needed'));
  return {
    ...(await openTasksTestBed(async () => ({
      clock: systemClock,
      client: () => opened(url, settings),
      startWorker: elsewhere,
      close: async () => undefined,
    }))),
    sql,
    url,
  };
}

/** Starts a proxy between a client and its server. `lose` swallows the next response, and cuts that connection. */
async function lossyWire(url: string) {
  const { host, port } = new pg.Client({ connectionString: url });
  let losing = 0;
  const server = createServer((client) => {
    const upstream = host.startsWith('/') ? connect(`${host}/.s.PGSQL.${port}`) : connect(port, host);
    const cut = (): void => void [client, upstream].forEach((socket) => socket.destroy());
    upstream.on('data', (answer) => {
      if (losing === 0) return client.write(answer);
      losing -= 1;
      cut();
    });
    client.on('data', (request) => upstream.write(request));
    for (const socket of [client, upstream]) socket.on('error', cut).on('close', cut);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  ends.push(async () => void server.close());
  const through = new URL(url);
  through.search = '';
  through.host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  return {
    url: through.href,
    lose: (answers: number) => {
      losing = answers;
    },
    lost: () => losing === 0,
  };
}

test('answers that are lost several times lose no message, and leave none unclaimed', async () => {
  const { tasks, url, queue } = await broker();
  const { name, exchange, depth } = await queue();
  const wire = await lossyWire(url);
  const client = await opened(wire.url, { pollMs: 50, sessionMs: NEVER_MS, notify: false });
  const seen: string[] = [];
  await client.consume(name, { prefetch: 4 }, async ({ envelope: { id } }) => {
    await systemClock.sleep(Number(id) % 4);
    seen.push(id);
    return done;
  });
  const publisher = publishSteadily(tasks, exchange);
  for (let cut = 0; cut < 5; cut += 1) {
    const before = seen.length;
    await until('work goes on', () => seen.length > before + 5);
    wire.lose(1 + (cut % 2));
    await until('they were lost', () => wire.lost());
  }
  await publisher.stop();
  await until(
    'all is done',
    async () => JSON.stringify(await depth()) === '{"ready":0,"unsettled":0,"retrying":0,"dead":0}',
  );
  expect(new Set(seen)).toEqual(new Set(ids(0, publisher.state.published)));
  expect([...publisher.refusals]).toEqual([]);
});

test('a publisher whose answer was lost is told that it may publish again', async () => {
  const { url, queue } = await broker();
  const { exchange, depth } = await queue();
  const wire = await lossyWire(url);
  const client = await opened(wire.url, { notify: false });
  await client.publish([task(exchange, 'key', 0)]);
  wire.lose(1);
  await expect(client.publish([task(exchange, 'key', 1)])).rejects.toMatchObject({
    code: 'tasks-unavailable',
    canRetry: true,
  });
  await client.publish([task(exchange, 'key', 1)]);
  expect(await depth()).toMatchObject({ ready: 3 });
});

test('a task for a free consumer of the publishing process is taken by its insert; the others wait their turn', async () => {
  const { tasks, sql, queue } = await broker({ pollMs: NEVER_MS });
  const { name, send, depth } = await queue();
  await sql.query(`
    create table updated (id text);
    create function note() returns trigger language plpgsql as $$
      begin insert into updated values (new.task -> 'envelope' ->> 'id'); return new; end $$;
    create trigger note after update on tasks.messages for each row execute function note()`);
  const seen: string[] = [];
  const { promise: finished, resolve: finish } = Promise.withResolvers<typeof done>();
  await tasks.consume(name, { prefetch: 3 }, ({ envelope }) => (seen.push(envelope.id), finished));
  await send(1);
  await sql.query('insert into tasks.messages (queue, task) select id, $2 from tasks.queues where name = $1', [
    name,
    JSON.stringify(task('e', 'key', 1)),
  ]);
  await send(3, 2);
  const [begun, counts] = [[...seen], await depth()];
  finish(done);
  expect(begun).toEqual(ids(0, 3));
  expect(counts).toMatchObject({ ready: 2, unsettled: 3 });
  await until('all came', () => seen.length === 5);
  expect(seen).toEqual(ids(0, 5));
  expect((await sql.query('select id from updated order by id')).rows).toEqual([{ id: '1' }, { id: '3' }, { id: '4' }]);
});

test('a task that was taken by its insert comes again as redelivered when its process is taken for dead', async () => {
  const { tasks, other, sql, queue } = await broker({ pollMs: 50 });
  const { name, send } = await queue();
  const { promise: finished, resolve: finish } = Promise.withResolvers<typeof done>();
  ends.push(async () => finish(done));
  await tasks.consume(name, { prefetch: 1 }, () => finished);
  await send(1);
  await sql.query('select tasks.finish(id) from tasks.sessions');
  const heir = scripted();
  await other.consume(name, { prefetch: 1 }, heir.handle);
  await until('it came again', () => heir.seen.length === 1);
  expect(heir.seen[0]).toMatchObject({ attempt: 1, redelivered: true });
});

test('a process that publishes to itself stores a task once, though its session has ended and the topology has changed', async () => {
  const { tasks, other, sql, queue } = await broker({ pollMs: NEVER_MS });
  const { name, exchange, send, depth } = await queue();
  const one = scripted();
  await tasks.consume(name, { prefetch: 5 }, one.handle);
  await other.declare({
    exchanges: [],
    queues: [{ name: 'copy' }],
    bindings: [{ exchange, queue: 'copy', pattern: 'key' }],
  });
  await sql.query('select tasks.finish(id) from tasks.sessions');
  await send(1);
  await until('it is settled', async () => one.seen.length > 0 && (await depth())?.unsettled === 0);
  expect(one.ids()).toEqual(['0']);
  expect(await tasks.depths()).toContainEqual(expect.objectContaining({ queue: 'copy', ready: 1 }));
});

test('a process that was taken for dead, and has not noticed, declares and consumes temporary queues', async () => {
  const { tasks, other, sql, exchange } = await broker({ pollMs: 50, sessionMs: NEVER_MS });
  const fanout = await exchange('fanout');
  const names = ['first', 'second'];
  for (const name of names) {
    await tasks.declare({
      exchanges: [],
      queues: [{ name, temporary: true }],
      bindings: [{ exchange: fanout, queue: name, pattern: '' }],
    });
    await sql.query('select tasks.finish(id) from tasks.sessions');
  }
  const both = scripted();
  for (const name of names) await tasks.consume(name, { prefetch: 1 }, both.handle);
  await other.publish([task(fanout, '', 'news')]);
  await until('each queue got it', () => both.seen.length === 2);
});

test('a task is delivered though the answer to the insert that took it was lost', async () => {
  const { url, queue } = await broker();
  const { name, exchange } = await queue();
  const wire = await lossyWire(url);
  const client = await opened(wire.url, { pollMs: NEVER_MS, settleMs: NEVER_MS, sessionMs: NEVER_MS, notify: false });
  const one = scripted();
  await client.consume(name, { prefetch: 5 }, one.handle);
  await client.publish([task(exchange, 'key', 0)]);
  wire.lose(1);
  await expect(client.publish([task(exchange, 'key', 1)])).rejects.toMatchObject({ code: 'tasks-unavailable' });
  await until('it came', () => one.ids().includes('1'));
});

test('a server that is killed under load loses no message: publishers and consumers continue when it is back', async () => {
  const root = createFolder('tasks');
  ends.push(async () => rmSync(root, { recursive: true, force: true }));
  const quiet = { folder: path.join(root, 'postgres'), say: () => undefined };
  const first = await startPostgres(quiet);
  const tasks = await opened(first.url('postgres'), { sessionMs: 1_000 });
  const { queue } = await openTasksTestBed(async () => ({
    clock: systemClock,
    client: async () => tasks,
    startWorker: () => Promise.reject(new Error('not needed')),
    close: async () => undefined,
  }));
  const { name, exchange, depth } = await queue();
  const seen = scripted();
  await tasks.consume(name, { prefetch: 5 }, seen.handle);
  const publisher = publishSteadily(tasks, exchange);
  await until('messages flow', () => seen.seen.length > 20);
  process.kill(first.pid, 'SIGKILL');
  await first.crashed;
  await until('a publisher was refused', () => publisher.refusals.size > 0);
  const second = await startPostgres({ ...quiet, port: first.port });
  ends.splice(1, 0, () => second.stop());
  const before = publisher.state.published;
  await until('messages flow again', () => publisher.state.published > before + 20 && seen.seen.length > before + 20);
  await publisher.stop();
  await until(
    'all is done',
    async () => JSON.stringify(await depth()) === '{"ready":0,"unsettled":0,"retrying":0,"dead":0}',
  );
  expect([...publisher.refusals]).toEqual(['tasks-unavailable']);
  expect(new Set(seen.ids())).toEqual(new Set(ids(0, publisher.state.published)));
});

test('a broker whose server does not answer says so when it is opened', async () => {
  const opening = openPostgresTasks({
    url: 'postgres://tradewind@127.0.0.1:1/none',
    clock: systemClock,
    random: systemRandom,
    wakeup: localWakeup(),
  });
  await expect(opening).rejects.toMatchObject({ code: 'tasks-unavailable', canRetry: true });
});

test('several processes may open an empty database at once', async () => {
  const { url, drop } = await testDatabase();
  ends.push(drop);
  const all = await Promise.all([opened(url), opened(url), opened(url)]);
  expect(await all[2]?.depths()).toEqual([]);
});

test('another process is woken at once, and finds messages without a wakeup by polling', async () => {
  const told = await broker({ pollMs: NEVER_MS });
  const { name, send } = await told.queue();
  const one = scripted();
  const consumer = await told.other.consume(name, { prefetch: 1 }, one.handle);
  for (const n of [0, 1, 2]) {
    await send(1, n);
    await until('the hint came', () => one.seen.length === n + 1);
  }
  await consumer.stop();

  const silent = await broker({ pollMs: 50, notify: false });
  const bound = await silent.queue();
  const two = scripted();
  await silent.other.consume(bound.name, { prefetch: 1 }, two.handle);
  await bound.send(1);
  await until('it was found', () => two.seen.length === 1);
});

test('a message committed long after those that were published later is found', async () => {
  const { tasks, sql, queue } = await broker({ pollMs: 50 });
  const { name, send, exchange } = await queue();
  await sql.query('begin');
  await sql.query('insert into tasks.messages (queue, task) select id, $2 from tasks.queues where name = $1', [
    name,
    JSON.stringify(task(exchange, 'key', 'late')),
  ]);
  const one = scripted();
  await tasks.consume(name, { prefetch: 5 }, one.handle);
  for (let n = 0; n < 8; n += 1) {
    await send(1, n);
    await systemClock.sleep(100);
  }
  await until('the others came', () => one.seen.length === 8);
  await sql.query('commit');
  await until('the late one came', () => one.ids().includes('late'));
});

test('a request that a session sent before it recovered is refused', async () => {
  const { sql, queue } = await broker();
  const { send, depth } = await queue();
  await send(1);
  const {
    rows: [session],
  } = await sql.query<{ id: number }>('insert into tasks.sessions default values returning id');
  const step = (epoch: number) =>
    sql.query('select * from tasks.step($1, $2, $3, $4, null, (select array_agg(id) from tasks.queues), $5, $6)', [
      session?.id,
      epoch,
      [],
      [],
      [1],
      [0],
    ]);
  expect((await sql.query('select tasks.recover($1, 1, $2) as stands', [session?.id, []])).rows).toEqual([
    { stands: true },
  ]);
  await expect(step(0)).rejects.toMatchObject({ code: 'TW001' });
  expect(await depth()).toMatchObject({ ready: 1, unsettled: 0 });
  expect((await step(1)).rows).toHaveLength(1);
});

test('a clock that is set back, or was hours ahead, holds no message up', async () => {
  const { url, sql, queue } = await broker();
  const { name, send, depth } = await queue();
  let shift = 3_600_000;
  const client = await opened(url, {
    clock: { ...systemClock, now: () => systemClock.now() + shift },
    sessionMs: 1_000,
  });
  const one = scripted();
  await client.consume(name, { prefetch: 5 }, one.handle);
  await send(1);
  // A process that stalls for a second loses its session, and then gets a message twice.
  const have = (count: number) => () => ids(0, count).every((id) => one.ids().includes(id));
  await until('the first came', have(1));
  shift = 0;
  await send(1, 1);
  await until('the second came', have(2));
  await until('both are settled', async () => (await depth())?.unsettled === 0);

  const {
    rows: [dead],
  } = await sql.query<{ id: number }>(
    `insert into tasks.sessions (beat_at) values (now() + interval '3 hours') returning id`,
  );
  await sql.query(
    'insert into tasks.messages (queue, session, task) select id, $2, $3 from tasks.queues where name = $1',
    [name, dead?.id, JSON.stringify(task('e', 'key', 2))],
  );
  await sql.query(
    `insert into tasks.waiting (queue, ready_at, id, attempt, retries, redelivered, task)
    select id, now() + interval '3 hours', 1000000, 1, 1, false, $2 from tasks.queues where name = $1`,
    [name, JSON.stringify(task('e', 'key', 3))],
  );
  await until('what the dead one held came, and what waited', have(4));

  await sql.query(
    `with beat as (update tasks.sessions set beat_at = beat_at + interval '5 minutes')
    insert into tasks.waiting (queue, ready_at, id, attempt, retries, redelivered, task)
    select id, now() + interval '5 minutes 1 second', 1000001, 1, 1, false, $2 from tasks.queues where name = $1`,
    [name, JSON.stringify(task('e', 'key', 4))],
  );
  await until('a retry that was due in a second came after a step back of five minutes', have(5));
});
