import { afterEach, describe, expect, test } from '@jest/globals';
import { scanDatabase, type PendingWork } from '@tradewind/chassis/postgres/pending-work.ts';
import { inSchema } from '@tradewind/chassis/postgres/schema.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { gate, messages } from '@tradewind/log/conformance/harness.ts';
import { openPostgresLog } from '@tradewind/log/postgres/log.ts';
import { done, task } from '@tradewind/tasks/conformance/harness.ts';
import { openPostgresTasks } from '@tradewind/tasks/postgres/tasks.ts';
import { connectTo, testDatabase } from '../../../test/harness/database.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';

const closing: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close();
});

describe.each(['a database of its own', 'a schema'])('an adapter in %s', (place) => {
  async function setUp() {
    const database = await testDatabase();
    const client = await connectTo(database.url);
    closing.push(database.drop, () => client.end());
    await client.query('create schema brokers');
    const hasWork = async (source: PendingWork) => {
      const scan = scanDatabase(
        [{ work: source }],
        async ({ found, values }) => (await client.query(`select ${found} as found`, values)).rows[0].found,
      );
      return (await scan.find(clock.now())).length > 0 || (await scan.hasWorkElsewhere?.()) === true;
    };
    const url = place === 'a schema' ? inSchema(database.url, 'brokers') : database.url;
    return { hasWork, options: { url, clock, random, wakeup: localWakeup() } };
  }

  test('the work queue has work until its message is handled', async () => {
    const { hasWork, options } = await setUp();
    const tasks = await openPostgresTasks(options);
    closing.push(tasks.close);
    const bindings = [{ exchange: 'jobs', queue: 'jobs', pattern: 'job' }];
    await tasks.declare({ exchanges: [{ name: 'jobs', kind: 'direct' }], queues: [{ name: 'jobs' }], bindings });
    expect(await hasWork(tasks.pendingWork)).toBe(false);
    await tasks.publish([task('jobs', 'job', 1)]);
    expect(await hasWork(tasks.pendingWork)).toBe(true);
    await tasks.consume('jobs', { prefetch: 1 }, async () => done);
    await waitUntil('the queue has no work', async () => !(await hasWork(tasks.pendingWork)));
  });

  test('the log has work while a group of this process is behind, and not for one that has left', async () => {
    const { hasWork, options } = await setUp();
    const log = await openPostgresLog(options);
    closing.push(log.close);
    const [work, { opened, open }] = [log.pendingWork([]), gate()];
    await log.ensureTopics([{ name: 'news', partitions: 1 }]);
    await log.publish('news', messages(1));
    const reader = await log.subscribe({ group: 'readers', topics: ['news'] }, () => opened);
    expect(await hasWork(work).finally(open)).toBe(true);
    await waitUntil('the group has caught up', async () => !(await hasWork(work)));
    await reader.stop();
    await log.publish('news', messages(1, { first: 1 }));
    expect(await hasWork(work)).toBe(false);
  });
});
