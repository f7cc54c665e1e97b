import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { testDatabase } from '../../../test/harness/database.ts';
import { groupStoreConformance } from '../group/store.conformance.ts';
import { connectLogDatabase } from './database.ts';
import { postgresGroupStore } from './group-store.ts';
import { migrate } from './migrate.ts';
import { PostgresReader } from './reader.ts';
import { RecentRecords } from './recent-records.ts';
import { Stores } from './stores.ts';
import { TopicCache } from './topics.ts';

groupStoreConformance('PostgreSQL', async () => {
  const { url, drop } = await testDatabase();
  await migrate(url);
  const [durable, quick] = [connectLogDatabase(url, { durable: true }), connectLogDatabase(url, { durable: false })];
  const topics = new TopicCache(durable);
  return {
    store: postgresGroupStore({
      durable,
      quick,
      topics,
      reader: new PostgresReader(quick, topics, new Stores(url, () => quick)),
      recent: new RecentRecords(systemClock),
    }),
    topic: (name) => topics.ensure([{ name, partitions: 1 }]),
    async close() {
      await Promise.all([durable.close(), quick.close()]);
      await drop();
    },
  };
});
