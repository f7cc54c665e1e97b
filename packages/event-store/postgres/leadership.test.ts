import { expect, test } from '@jest/globals';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { openPostgresTasks } from '@tradewind/tasks/postgres/tasks.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { task, TOPIC } from '../conformance/harness.ts';
import { DONE, numberOf, TOPOLOGY, useDatabase } from '../conformance/work-queue.ts';
import { startRelay } from '../relay/relay.ts';
import { openPostgresEventStore } from './store.ts';

const database = useDatabase();

test('a command that an earlier process has left in the outbox comes as redelivered, and a later one does not', async () => {
  const common = { url: database.url, name: 'test', clock, random, wakeup: localWakeup() };
  const tasks = await openPostgresTasks(common);
  const store = await openPostgresEventStore({ ...common, topic: TOPIC });
  const got: unknown[] = [];
  await tasks.declare(TOPOLOGY);
  await tasks.consume('work', { prefetch: 1 }, async (each) => (got.push([numberOf(each), each.redelivered]), DONE));
  await store.append([], { tasks: [task(1)] });
  const ports = { outbox: store, tasks, log: { publish: async () => [] } };
  const relay = startRelay({ ...common, ...ports, logger: pino({ level: 'silent' }), metrics: new Registry() });
  database.closing.push(tasks.close, store.close, relay.stop);
  await waitUntil('the first command has come', () => got.length === 1);
  await store.append([], { tasks: [task(2)] });
  await waitUntil('the second command has come', () => got.length === 2);
  expect(got).toEqual([
    [1, true],
    [2, false],
  ]);
});
