import { expect, test } from '@jest/globals';
import { testDatabase, withClient } from '../../../test/harness/database.ts';
import { openTasksDatabase } from './database.ts';
import { migrateTasks } from './migrate.ts';
import { TopologyCache } from './topology-cache.ts';

test('declaring what exists does not wait for another declaration', async () => {
  const { url, drop } = await testDatabase();
  await migrateTasks(url);
  const database = openTasksDatabase(url, 1);
  const topology = { exchanges: [], queues: [{ name: 'desk.ring' }], bindings: [] };
  await new TopologyCache(database).declare(topology, 0);
  const later = new TopologyCache(database);
  await withClient(url, async (other) => {
    await other.query('select pg_advisory_lock(1952543595, 0)');
    await later.declare(topology, 0);
  });
  expect(later.known?.queues.has('desk.ring')).toBe(true);
  await database.close();
  await drop();
});
