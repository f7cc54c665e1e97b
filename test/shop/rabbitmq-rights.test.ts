import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { refundNotificationsQueue } from '@tradewind/contracts/notifications.ts';
import { notificationsQueue, commandQueues } from '@tradewind/contracts/topology.ts';
import { taskTopologyOf } from '@tradewind/core/services/access.ts';
import customers from '@tradewind/customers/service.ts';
import inventory from '@tradewind/inventory/service.ts';
import notifications from '@tradewind/notifications/service.ts';
import orders from '@tradewind/orders/service.ts';
import payments from '@tradewind/payments/service.ts';
import { rabbitDefinitions } from '@tradewind/run/compose/servers/rabbitmq.ts';
import { shop } from '@tradewind/shop/loaded.ts';
import { DEFAULT_RETRY, type Tasks, type Topology } from '@tradewind/tasks/port.ts';
import {
  deadQueue,
  deadQueueOptions,
  queueOptions,
  retryQueue,
  retryQueueOptions,
} from '@tradewind/tasks/rabbitmq/layout.ts';
import { openRabbitTasks } from '@tradewind/tasks/rabbitmq/tasks.ts';
import { startFakeAmqpServer, type FakeAmqpServer } from '../brokers/fake-amqp-server.ts';

// From 4.2.6 on, RabbitMQ requires a right even for a passive declaration of a queue or exchange: `configure`, or in
// later versions any right.

const queues = [...Object.values(commandQueues), notificationsQueue, refundNotificationsQueue];
const { permissions } = rabbitDefinitions(shop, () => '') as { permissions: { user: string; configure: string }[] };
const management = createServer((_request, response) =>
  response.end(
    JSON.stringify(
      queues.flatMap((queue) => [
        { name: queue, messages_ready: 3, messages_unacknowledged: 1, ...queueOptions(queue, DEFAULT_RETRY, false) },
        { name: deadQueue(queue), messages_ready: 2, ...deadQueueOptions(false) },
        { name: retryQueue(queue, 256), messages_ready: 1, ...retryQueueOptions(queue, false) },
      ]),
    ),
  ),
);
let server: FakeAmqpServer;

beforeAll(async () => {
  server = await startFakeAmqpServer();
  await once(management.listen(0, '127.0.0.1'), 'listening');
});
afterAll(async () => {
  management.close();
  await server.close();
});

/**
 * Runs `work` as a user.
 * @returns the queues and exchanges that it declared without the right to configure them.
 */
async function overstepped(user: string, work: (tasks: Tasks) => Promise<unknown>): Promise<string[]> {
  const url = server.url.replace('//', `//${user}:secret@`);
  const tasks = await openRabbitTasks({
    url,
    management: `http://127.0.0.1:${(management.address() as AddressInfo).port}`,
    name: user,
    clock,
    random,
  });
  await work(tasks).finally(() => tasks.close());
  const rights = permissions.filter((each) => each.user === user).map(({ configure }) => new RegExp(configure));
  return server.declared
    .filter((each) => each.user === user && !rights.some((right) => right.test(each.name)))
    .map(({ what, name }) => `${what} ${name}`);
}

test.each([['operator'], ['ledger']])(
  '%s looks at figures and dead letters, and asks for nothing that it may not configure',
  async (user) => {
    expect(
      await overstepped(user, async (tasks) => {
        expect(await tasks.depths()).toEqual(
          queues.sort().map((queue) => ({ queue, ready: 3, unsettled: 1, retrying: 1, dead: 2 })),
        );
        for (const queue of queues)
          expect([await tasks.deadLetters(queue, 1), await tasks.redrive(queue)]).toEqual([[], 0]);
      }),
    ).toEqual([]);
  },
);

test.each<[string, Topology]>([
  ['customers', taskTopologyOf(customers)],
  ['inventory', taskTopologyOf(inventory)],
  ['payments', taskTopologyOf(payments)],
  ['notifications', taskTopologyOf(notifications)],
  [
    'orders',
    {
      ...taskTopologyOf(orders),
      queues: [{ name: 'orders.catalogue.1', temporary: true }],
      bindings: [{ exchange: 'tradewind.broadcast', queue: 'orders.catalogue.1', pattern: '' }],
    },
  ],
])('%s may configure all that it declares, and asks for nothing else', async (user, topology) => {
  expect(
    await overstepped(user, async (tasks) => {
      await tasks.declare(topology);
      for (const { name } of topology.queues)
        await tasks.consume(name, { prefetch: 1 }, () => Promise.resolve({ type: 'done' }));
      expect(await tasks.depths()).toHaveLength(queues.length + (user === 'orders' ? 1 : 0));
    }),
  ).toEqual([]);
  expect(server.declared.filter((each) => each.user === user).map(({ name }) => name)).toEqual(
    expect.arrayContaining([...topology.exchanges, ...topology.queues].map(({ name }) => name)),
  );
});
