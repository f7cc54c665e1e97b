import { rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom } from '@tradewind/chassis/system/random.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { openPostgresViewStore } from '@tradewind/core/views/store/postgres/store.ts';
import { newEvent } from '@tradewind/event-store/conformance/harness.ts';
import { openPostgresEventStore } from '@tradewind/event-store/postgres/store.ts';
import { message } from '@tradewind/log/conformance/harness.ts';
import { recordAt } from '@tradewind/log/parking/conformance/lot.conformance.ts';
import { openPostgresParkingLot } from '@tradewind/log/parking/postgres/lot.ts';
import { openPostgresLog } from '@tradewind/log/postgres/log.ts';
import { startPostgres, type PostgresServer } from '@tradewind/run/start/postgres/server.ts';
import { task } from '@tradewind/tasks/conformance/harness.ts';
import { openPostgresTasks } from '@tradewind/tasks/postgres/tasks.ts';
import pg from 'pg';
import { createFolder } from '../../test/bed/bed.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';

const AT_ONCE = 3;
const root = createFolder('failover');
const quiet = { folder: path.join(root, 'postgres'), say: () => undefined };

interface Writer {
  name: string;
  write(n: number): Promise<unknown>;
  ping?: () => Promise<void>;
  close(): Promise<void>;
}

let server: PostgresServer;
let writers: Writer[];

beforeAll(async () => {
  server = await startPostgres(quiet);
  await server.createDatabases(['store', 'brokers', 'history']);
  const common = { clock: systemClock, random: systemRandom, wakeup: localWakeup(), url: server.url('brokers') };
  const store = await openPostgresEventStore({ ...common, url: server.url('store'), topic: 't', name: 'test' });
  const log = await openPostgresLog(common);
  await log.ensureTopics([{ name: 't', partitions: 1 }]);
  const tasks = await openPostgresTasks(common);
  await tasks.declare({
    exchanges: [{ name: 'e', kind: 'fanout' }],
    queues: [{ name: 'q' }],
    bindings: [{ exchange: 'e', queue: 'q', pattern: '' }],
  });
  const lot = await openPostgresParkingLot({ url: server.url('store') });
  const history = await openPostgresViewStore({ url: server.url('history') });
  writers = [
    {
      name: 'event store',
      write: (n) => store.append([{ stream: `s-${n}`, expected: 0, events: [newEvent(n)] }]),
      ping: () => store.ping(),
      close: () => store.close(),
    },
    { name: 'log', write: (n) => log.publish('t', [message('key', n)]), close: () => log.close() },
    { name: 'work queue', write: (n) => tasks.publish([task('e', 'key', n)]), close: () => tasks.close() },
    {
      name: 'parking lot',
      write: (n) =>
        lot.park('g', {
          record: recordAt('key', n),
          key: 'key',
          failure: { code: 'c', reason: 'r', attempts: 1, firstAt: 1, lastAt: 1 },
          at: 1,
        }),
      close: () => lot.close(),
    },
    { name: 'views', write: () => history.ping(), ping: () => history.ping(), close: () => history.close() },
  ];
}, 60_000);

afterAll(async () => {
  await Promise.all(writers.map((each) => each.close()));
  await server.stop();
  rmSync(root, { recursive: true, force: true });
});

let written = 0;

/**
 * Sends several writes at once, so that every pooled connection is used.
 * @returns the error codes of those refused.
 */
async function refusals({ write }: Writer): Promise<unknown[]> {
  const outcomes = await Promise.allSettled(Array.from({ length: AT_ONCE }, () => write((written += 1))));
  return outcomes.flatMap((each) => (each.status === 'rejected' ? [(each.reason as { code?: unknown }).code] : []));
}

test('connections that lead to a server which became read-only are given up, and new ones write', async () => {
  for (const writer of writers) expect([writer.name, await refusals(writer)]).toEqual([writer.name, []]);
  const admin = new pg.Client({ connectionString: server.url('postgres') });
  await admin.connect();
  // Existing sessions follow the server's configuration and new ones the role's, as after a failover behind one
  // address.
  await admin.query('alter role tradewind set default_transaction_read_only = off');
  await admin.query('alter system set default_transaction_read_only = on');
  await admin.query('select pg_reload_conf()');
  await waitUntil(
    'sessions that stand are read-only',
    async () =>
      (await admin.query<{ it: string }>(`select current_setting('default_transaction_read_only') as it`)).rows[0]
        ?.it === 'on',
  );
  await systemClock.sleep(500);
  for (const writer of writers) {
    const first = await refusals(writer);
    expect([writer.name, first.every((code) => /-unavailable$/.test(String(code)))]).toEqual([writer.name, true]);
    expect([writer.name, await refusals(writer)]).toEqual([writer.name, []]);
  }
  await admin.query('set default_transaction_read_only = off');
  await admin.query('alter system reset default_transaction_read_only');
  await admin.end();
});

test('a standby is not ready, takes nothing, and does both once it is promoted', async () => {
  await server.stop();
  writeFileSync(path.join(quiet.folder, 'standby.signal'), '');
  server = await startPostgres({ ...quiet, port: server.port, settings: { hot_standby: 'on' } });
  for (const writer of writers) {
    await refusals(writer); // These writes find the connections that were cut.
    expect([writer.name, new Set((await refusals(writer)).map((code) => /-unavailable$/.test(String(code))))]).toEqual([
      writer.name,
      new Set([true]),
    ]);
    if (writer.ping)
      await expect(writer.ping()).rejects.toMatchObject({ code: expect.stringMatching(/^(store|view)-unavailable$/) });
  }
  const admin = new pg.Client({ connectionString: server.url('postgres') });
  await admin.connect();
  await admin.query('select pg_promote()');
  await admin.end();
  for (const writer of writers) {
    await refusals(writer); // Some of those writes reached the standby, so another round is needed.
    expect([writer.name, await refusals(writer)]).toEqual([writer.name, []]);
    await writer.ping?.();
  }
});
