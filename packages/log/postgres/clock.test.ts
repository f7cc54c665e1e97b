import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom } from '@tradewind/chassis/system/random.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import type pg from 'pg';
import { connectTo, testDatabase } from '../../../test/harness/database.ts';
import { messages, until } from '../conformance/harness.ts';
import type { Log } from '../port.ts';
import { openPostgresLog } from './log.ts';

let database: { url: string; drop(): Promise<void> };
let admin: pg.Client;
let log: Log;

beforeAll(async () => {
  database = await testDatabase();
  log = await openPostgresLog({ url: database.url, clock: systemClock, random: systemRandom, wakeup: localWakeup() });
  await log.ensureTopics([{ name: 't', partitions: 2 }]);
  await log.publish('t', messages(4));
  admin = await connectTo(database.url);
});

afterAll(async () => {
  await Promise.all([log.close(), admin.end()]);
  await database.drop();
});

/** Stores a member that died holding all partitions while the server's clock was three hours ahead. */
async function died(group: string): Promise<void> {
  const member = await log.subscribe({ group, topics: ['t'] }, async () => undefined);
  await until('it holds both', () => member.assigned().length === 2);
  await member.stop();
  await admin.query(
    `insert into log.members select $1, 'dead', array[topic_id], now() + interval '3 hours' from log.topics`,
    [group],
  );
  await admin.query(
    `update log.leases set holder = 'dead', position = 0, expires_at = now() + interval '3 hours' where group_name = $1`,
    [group],
  );
}

test('partitions held until a time that no lease can reach are free at once', async () => {
  await died('reading');
  let seen = 0;
  const member = await log.subscribe({ group: 'reading', topics: ['t'] }, async (batch) => {
    seen += batch.length;
  });
  await until('all is read', () => seen === 4);
  await member.stop();
});

test('a group whose members are such can be moved', async () => {
  await died('moved');
  await log.seek('moved', 't', 'end');
  expect((await log.lag('moved')).every(({ committed, next }) => committed === next)).toBe(true);
});
