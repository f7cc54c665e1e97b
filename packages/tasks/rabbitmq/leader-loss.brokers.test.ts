import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom } from '@tradewind/chassis/system/random.ts';
import { startRabbitCluster, type RabbitCluster } from '../../../test/brokers/containers.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { expectDepth, task } from '../conformance/harness.ts';
import type { Tasks, Topology } from '../port.ts';
import { openRabbitTasks } from './tasks.ts';

let cluster: RabbitCluster;
const clients: Tasks[] = [];

beforeAll(async () => {
  cluster = await startRabbitCluster(2, { quorum_tick_interval: 500 });
});
afterAll(async () => {
  await Promise.all(clients.map((each) => each.close()));
  await cluster.remove();
});

async function connectTo(node: number): Promise<Tasks> {
  const { url, management } = cluster.nodes[node]!;
  const tasks = await openRabbitTasks({
    url,
    management,
    name: `leader loss ${clients.length}`,
    clock: systemClock,
    random: systemRandom,
    timeoutMs: 2_000,
  });
  clients.push(tasks);
  return tasks;
}

test('while a queue has no leader its depth is unknown, not zero, and redrive fails; when its node is back, all messages are there', async () => {
  const topology: Topology = {
    exchanges: [{ name: 'jobs', kind: 'direct' }],
    queues: [{ name: 'jobs' }],
    bindings: [{ exchange: 'jobs', queue: 'jobs', pattern: 'key' }],
  };
  await (await connectTo(0)).declare(topology); // A queue's leader is on the node where the queue was declared.
  const declaring = await connectTo(1);
  await declaring.declare(topology);
  await declaring.publish([0, 1, 2].map((id) => task('jobs', 'key', id)));
  const consumer = await declaring.consume('jobs', { prefetch: 1 }, async ({ envelope }) =>
    envelope.id === '0' ? { type: 'dead', reason: 'no' } : { type: 'retry', reason: 'later', delayMs: 600_000 },
  );
  await expectDepth(systemClock, declaring, 'jobs', { retrying: 2, dead: 1 });
  await consumer.stop();
  await declaring.publish([3, 4, 5].map((id) => task('jobs', 'key', id)));
  const watching = await connectTo(1);
  const full = { ready: 3, unsettled: 0, retrying: 2, dead: 1 };
  for (const tasks of [declaring, watching]) await expectDepth(systemClock, tasks, 'jobs', full);

  await cluster.nodes[0]!.kill();
  for (const tasks of [declaring, watching]) {
    await expectDepth(systemClock, tasks, 'jobs', { ready: null, unsettled: null, retrying: null, dead: null });
    await expect(tasks.redrive('jobs')).rejects.toMatchObject({ code: 'tasks-unavailable', canRetry: true });
    await expect(tasks.deadLetters('jobs', 1)).rejects.toMatchObject({ code: 'tasks-unavailable' });
  }

  await cluster.nodes[0]!.start();
  await expectDepth(systemClock, watching, 'jobs', full);
  const redriven = (): Promise<number> => watching.redrive('jobs').catch(() => 0);
  await waitUntil('redrive works again', async () => (await redriven()) === 1, { withinMs: 30_000 });
  await expectDepth(systemClock, watching, 'jobs', { ready: 4, dead: 0 });
}, 180_000);
