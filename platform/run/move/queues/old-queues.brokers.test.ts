import { expect, test } from '@jest/globals';
import { inSchema } from '@tradewind/chassis/postgres/schema.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { Delivery, DeliveryOutcome, Topology } from '@tradewind/tasks/port.ts';
import { openPostgresTasks } from '@tradewind/tasks/postgres/tasks.ts';
import { openRabbitIntake } from '@tradewind/tasks/rabbitmq/intake.ts';
import { openRabbitTasks } from '@tradewind/tasks/rabbitmq/tasks.ts';
import { createVhost } from '../../../../test/brokers/vhost.ts';
import { testDatabase } from '../../../../test/harness/database.ts';
import { waitUntil } from '../../../../test/harness/wait-until.ts';
import { Session } from '../session.ts';
import { OldQueues } from './old-queues.ts';

const DELAY_MS = 6_000;

const topology: Topology = {
  exchanges: [{ name: 'news', kind: 'fanout' }],
  queues: [{ name: 'inn.desk' }, { name: 'inn.kitchen' }],
  bindings: ['inn.desk', 'inn.kitchen'].map((queue) => ({ exchange: 'news', queue, pattern: '' })),
};
const task = (id: string) => ({ exchange: 'news', routingKey: 'today', envelope: { id, type: 'said' } as Envelope });

test('ready, delayed and dead tasks arrive once, in their own queue, with their attempts', async () => {
  const [database, vhost] = await Promise.all([testDatabase(), createVhost()]);
  const session = await Session.open(database.url, 'write');
  await session.run('create schema old');
  const old = await openPostgresTasks({ url: inSchema(database.url, 'old'), clock, random, wakeup: localWakeup() });
  const rabbit = { url: vhost.url, name: 'test', clock, random };
  const [intake, fresh] = [await openRabbitIntake(rabbit), await openRabbitTasks(rabbit)];
  try {
    await old.declare(topology);
    const outcomes: Record<string, DeliveryOutcome> = {
      dead: { type: 'dead', reason: 'no such guest' },
      delayed: { type: 'retry', reason: 'the desk is closed', delayMs: DELAY_MS },
    };
    await intake.declare(topology);
    await old.publish([task('done'), task('dead'), task('delayed')]);
    const delayedAt = Date.now();
    let handled = 0;
    const desk = await old.consume('inn.desk', { prefetch: 1 }, async ({ envelope }) => {
      handled += 1;
      return outcomes[envelope.id] ?? { type: 'done' };
    });
    await waitUntil('the desk has tried each task', () => handled === 3);
    await desk.stop();
    await old.publish([task('ready')]);

    const queues = new OldQueues(session, 'old__tasks');
    expect(await queues.counts()).toEqual([
      { queue: 'inn.desk', waiting: 2, dead: 1 },
      { queue: 'inn.kitchen', waiting: 4, dead: 0 },
    ]);
    await queues.readAll(intake.put);
    await intake.clear();
    await queues.readAll(intake.put);

    const [letter] = await old.deadLetters('inn.desk', 10);
    expect(await fresh.deadLetters('inn.desk', 10)).toEqual([{ ...letter, at: expect.closeTo(letter!.at, -1) }]);
    const delivered: (Delivery & { at: number })[] = [];
    for (const { name } of topology.queues)
      await fresh.consume(name, { prefetch: 1 }, async (delivery) => {
        delivered.push({ ...delivery, at: Date.now() });
        return { type: 'done' };
      });
    await waitUntil('all tasks are delivered', () => delivered.length === 6);
    const seenBy = (name: string) =>
      delivered.filter(({ queue }) => queue === name).map(({ envelope, attempt }) => `${envelope.id} ${attempt}`);
    expect(seenBy('inn.desk')).toEqual(['ready 1', 'delayed 2']);
    expect(seenBy('inn.kitchen')).toEqual(['done 1', 'dead 1', 'delayed 1', 'ready 1']);
    expect(delivered.at(-1)).toMatchObject(task('delayed'));
    expect(delivered.at(-1)!.at).toBeGreaterThanOrEqual(delayedAt + DELAY_MS - 100);
  } finally {
    await Promise.all([old, intake, fresh, session].map((each) => each.close()));
    await Promise.all([database.drop(), vhost.drop()]);
  }
});
