import { expect, test } from '@jest/globals';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { testDatabase } from '../../../test/harness/database.ts';
import { messages } from '../conformance/harness.ts';
import { connectLogDatabase } from './database.ts';
import { openPostgresLog } from './log.ts';
import { PostgresReader } from './reader.ts';
import { Stores } from './stores.ts';
import { TopicCache } from './topics.ts';

const RECORDS = 10_000;

test('a read of a long log is not planned anew each time, and touches only the records that it returns', async () => {
  const { url, drop } = await testDatabase();
  const log = await openPostgresLog({ url, clock, random, wakeup: localWakeup() });
  const database = connectLogDatabase(url, { durable: false });
  const ask = async (text: string) => Number((await database.rows({ name: '', text }))[0]?.[0]);
  const reader = new PostgresReader(database, new TopicCache(database), new Stores(url, () => database));
  const read = async () => (await reader.fetch([{ topic: 'long', partition: 0, from: 5, limit: 2 }]))[0]!.records;
  try {
    await log.ensureTopics([{ name: 'long', partitions: 1 }]);
    await ask('vacuum analyze log.entries');
    expect(await read()).toEqual([]);
    await log.publish('long', messages(RECORDS));
    for (let times = 0; times < 10; times += 1) expect(await read()).toHaveLength(2);
    await ask('analyze log.entries');
    for (let times = 0; times < 10; times += 1) expect(await read()).toHaveLength(2);

    expect(await ask(`select custom_plans from pg_prepared_statements where name = 'log-fetch'`)).toBeLessThanOrEqual(
      5,
    );
    await ask('select pg_stat_force_next_flush()');
    const touched = await ask(`select seq_tup_read + idx_tup_fetch from pg_stat_user_tables where relname = 'entries'`);
    expect(touched).toBeGreaterThanOrEqual(40);
    expect(touched).toBeLessThan(200);
  } finally {
    await database.close();
    await log.close();
    await drop();
  }
});
