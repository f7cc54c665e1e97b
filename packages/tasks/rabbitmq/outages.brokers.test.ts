import { afterEach, expect, test } from '@jest/globals';
import { connect } from 'amqplib';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom } from '@tradewind/chassis/system/random.ts';
import { createVhost } from '../../../test/brokers/vhost.ts';
import { startUrlProxy } from '../../../test/brokers/tcp-proxy.ts';
import {
  openTasksTestBed,
  publishSteadily,
  findDepth,
  done,
  holding,
  ids,
  scripted,
  task,
  type TasksTestBed,
} from '../conformance/harness.ts';
import type { Tasks } from '../port.ts';
import { deadQueue } from './layout.ts';
import { openRabbitTasks, type RabbitTasksOptions } from './tasks.ts';

const ends: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});

async function opened(url: string, settings: Partial<RabbitTasksOptions> = {}): Promise<Tasks> {
  const tasks = await openRabbitTasks({
    url,
    name: 'outages',
    clock: systemClock,
    random: systemRandom,
    heartbeatS: 1,
    ...settings,
  });
  ends.push(() => tasks.close());
  return tasks;
}

async function broker(): Promise<TasksTestBed & { url: string }> {
  const { url, management, drop } = await createVhost();
  ends.push(drop);
  const elsewhere = () => Promise.reject(new Error('not needed'));
  return {
    ...(await openTasksTestBed(async () => ({
      clock: systemClock,
      client: () => opened(url, { management }),
      startWorker: elsewhere,
      close: async () => undefined,
    }))),
    url,
  };
}

async function proxyTo(url: string) {
  const proxy = await startUrlProxy(url);
  ends.push(() => proxy.close());
  return proxy;
}

/** Opens a plain AMQP client, as another program would use. */
async function plain(url: string) {
  const connection = await connect(url);
  ends.push(() => connection.close());
  return connection.createConfirmChannel();
}

const empty = { ready: 0, unsettled: 0, retrying: 0, dead: 0 };

test('connections that are cut several times lose no message, and consumers continue', async () => {
  const { queue, until, url } = await broker();
  const { name, exchange, expectDepth } = await queue();
  const proxy = await proxyTo(url);
  const client = await opened(proxy.url);
  const seen = new Set<string>();
  const tries = new Map<string, number>();
  await client.consume(name, { prefetch: 5 }, async ({ envelope: { id } }) => {
    const tried = (tries.get(id) ?? 0) + 1;
    tries.set(id, tried);
    if (Number(id) % 3 === 0 && tried === 1) return { type: 'retry', reason: 'once', delayMs: 30 };
    seen.add(id);
    return done;
  });
  const publisher = publishSteadily(client, exchange);
  for (let cuts = 0; cuts < 5; cuts += 1) {
    const before = seen.size;
    await until('work goes on', () => seen.size > before + 20);
    proxy.disconnect();
  }
  const before = seen.size;
  await until('work goes on', () => seen.size > before + 20);
  await publisher.stop();
  await until('all is done', () => seen.size === publisher.state.published);
  await expectDepth(empty);
  expect([...publisher.refusals]).toEqual(['tasks-unavailable']);
});

test('while handlers of a cut connection still run, the prefetch holds; their deliveries come again, as redelivered', async () => {
  const { queue, until, url } = await broker();
  const { name, send, expectDepth } = await queue();
  const proxy = await proxyTo(url);
  const client = await opened(proxy.url);
  await send(6);
  const held = holding();
  const consumer = await client.consume(name, { prefetch: 2 }, held.handle);
  await until('two are in hand', () => held.state.inFlight === 2);
  proxy.disconnect();
  // Two messages were delivered to the new connection, and wait for the handlers of the old one.
  await expectDepth({ ready: 4, unsettled: 2 });
  expect(held.seen).toHaveLength(2);
  held.open();
  await until('all came', () => held.seen.length === 8);
  expect(held.state.most).toBe(2);
  const again = held.seen
    .slice(2)
    .map(({ envelope: { id }, redelivered, attempt }) => [id, redelivered, attempt])
    .sort();
  expect(again).toEqual(ids(0, 6).map((id) => [id, id < '2', 1]));
  await consumer.stop();
  await expectDepth(empty);
});

test('three replicas each get every broadcast; after its connection was cut, a replica gets the later ones', async () => {
  const { tasks, exchange, name, until, url } = await broker();
  const fanout = await exchange('fanout');
  const proxy = await proxyTo(url);
  const names = ['one', 'two', 'three'].map(name);
  const replicas = await Promise.all(
    names.map(async (queue, at) => {
      const client = await opened(at === 2 ? proxy.url : url);
      await client.declare({
        exchanges: [{ name: fanout, kind: 'fanout' }],
        queues: [{ name: queue, temporary: true }],
        bindings: [{ exchange: fanout, queue, pattern: '' }],
      });
      const { seen, ids: got, handle } = scripted();
      await client.consume(queue, { prefetch: 5 }, handle);
      return { seen, got };
    }),
  );
  await tasks.publish([task(fanout, '', 'first'), task(fanout, '', 'second')]);
  await until('all have both', () => replicas.every(({ seen }) => seen.length === 2));
  proxy.disconnect();
  await until('its queue went with the connection', async () => (await findDepth(tasks, names[2]!)) === undefined);
  await until('its queue is back', async () => (await findDepth(tasks, names[2]!)) !== undefined);
  await until('and bound: it gets what comes', async () => {
    await tasks.publish([task(fanout, '', 'after')]);
    return replicas[2]!.got().includes('after');
  });
  await until('so did the others', () => replicas.every(({ got }) => got().at(-1) === 'after'));
  expect(replicas.map(({ got }) => got().slice(0, 2))).toEqual([
    ['first', 'second'],
    ['first', 'second'],
    ['first', 'second'],
  ]);
});

test('messages of a temporary queue are retried, dead-lettered, listed and redriven as others are', async () => {
  const { tasks, exchange, name, until } = await broker();
  const fanout = await exchange('fanout');
  const queue = name('own');
  await tasks.declare({
    exchanges: [],
    queues: [{ name: queue, temporary: true, retry: { attempts: 2, delayMs: 10, factor: 1, maxDelayMs: 10 } }],
    bindings: [{ exchange: fanout, queue, pattern: '' }],
  });
  const one = scripted({ type: 'retry', reason: 'first' }, { type: 'retry', reason: 'second' });
  await tasks.consume(queue, { prefetch: 1 }, one.handle);
  await tasks.publish([task(fanout, 'k', 'news')]);
  await until('it died', async () => (await findDepth(tasks, queue))?.dead === 1);
  expect(await tasks.deadLetters(queue, 5)).toMatchObject([
    { reason: 'second', attempts: 2, exchange: fanout, routingKey: 'k', envelope: { id: 'news' } },
  ]);
  expect(await tasks.redrive(queue)).toBe(1);
  await until('it came again', () => one.seen.length === 3);
  expect(one.seen.map(({ attempt }) => attempt)).toEqual([1, 2, 1]);
});

test('a silent server is left, and publishers learn that the outcome is unknown', async () => {
  const { queue, until, url } = await broker();
  const { exchange, name, expectDepth } = await queue();
  const proxy = await proxyTo(url);
  const client = await opened(proxy.url);
  const one = scripted();
  await client.consume(name, { prefetch: 1 }, one.handle);
  await client.publish([task(exchange, 'key', 0)]);
  proxy.partition();
  await expect(client.publish([task(exchange, 'key', 1)])).rejects.toMatchObject({
    code: 'tasks-unavailable',
    canRetry: true,
  });
  proxy.heal();
  await until('it publishes again', async () =>
    client.publish([task(exchange, 'key', 2)]).then(
      () => true,
      () => false,
    ),
  );
  await until('it consumes again', () => one.ids().includes('2'));
  await expectDepth(empty);
});

test('when somebody deletes a queue, its client declares it again with its bindings, and goes on consuming by the same connection', async () => {
  const { tasks, queue, until, url } = await broker();
  const { name, exchange, send } = await queue();
  const one = scripted();
  await tasks.consume(name, { prefetch: 1 }, one.handle);
  await send(1);
  await until('it came', () => one.seen.length === 1);
  const channel = await plain(url);
  for (let deleted = 1; deleted <= 5; deleted += 1) {
    await channel.deleteQueue(name);
    // This also detects a lost connection, which a server causes if it is asked for a queue that it is just deleting.
    await until('it is back', async () => (await findDepth(tasks, name)) !== undefined);
    await until('it consumes', async () => {
      await tasks.publish([task(exchange, 'key', `later ${deleted}`)]).catch(() => undefined);
      return one.ids().includes(`later ${deleted}`);
    });
  }
});

test('publishing to a deleted exchange fails; what goes to another at the same time is published', async () => {
  const { tasks, queue, url } = await broker();
  const [gone, stays] = [await queue(), await queue()];
  await Promise.all([gone.send(1), stays.send(1)]);
  const channel = await plain(url);
  await channel.deleteExchange(gone.exchange);
  const outcomes = await Promise.allSettled([stays.send(5, 1), gone.send(1), stays.send(5, 6), gone.send(1)]);
  expect(
    outcomes.map((each) => (each.status === 'fulfilled' ? 'published' : (each.reason as { code: string }).code)),
  ).toEqual(['published', 'exchange-unknown', 'published', 'exchange-unknown']);
  const one = scripted();
  await tasks.consume(stays.name, { prefetch: 20 }, one.handle);
  await stays.expectDepth({ ready: 0 });
  expect(new Set(one.ids())).toEqual(new Set(ids(0, 11)));
});

test('a message that kills its consumers becomes a dead letter, as does one that is no task; both can be listed and redriven', async () => {
  const { tasks, queue, until, url } = await broker();
  const { name, exchange, send, depth } = await queue();
  await send(1);
  const channel = await plain(url);
  for (let deaths = 0; (await depth())?.dead !== 1; deaths += 1) {
    expect(deaths).toBeLessThan(60);
    const message = await channel.get(name);
    if (message) channel.reject(message, true);
    else await systemClock.sleep(20);
  }
  channel.publish(exchange, 'key', Buffer.from('not JSON'), { messageId: 'strange' });
  await channel.waitForConfirms();
  const one = scripted();
  const consumer = await tasks.consume(name, { prefetch: 1 }, one.handle);
  await until('it is dead too', async () => (await depth())?.dead === 2);
  expect(one.seen).toEqual([]);
  const letters = await tasks.deadLetters(name, 5);
  expect(letters).toMatchObject([
    {
      reason: expect.stringContaining('delivery_limit'),
      attempts: 1,
      exchange,
      routingKey: 'key',
      envelope: { id: '0' },
    },
    { id: 'strange', reason: expect.stringContaining('rejected'), envelope: { data: 'not JSON' } },
  ]);
  expect(Math.abs(letters[0]!.at - Date.now())).toBeLessThan(60_000);
  expect(await tasks.redrive(name, [letters[0]!.id])).toBe(1);
  await until('it came', () => one.seen.length === 1);
  expect(one.seen[0]).toMatchObject({ exchange, routingKey: 'key', envelope: { id: '0' }, attempt: 1 });
  await consumer.stop();
});

test('a message that the server would deliver endlessly, since it does not count timeouts, becomes a dead letter', async () => {
  const { tasks, queue, until, url } = await broker();
  const { name, exchange, send, depth } = await queue();
  const { envelope } = task(exchange, 'key', 'endless');
  const channel = await plain(url);
  for (const [messageId, count] of [
    ['often', 50],
    ['endless', 51],
  ] as const)
    channel.publish(exchange, 'key', Buffer.from(JSON.stringify({ ...envelope, id: messageId })), {
      messageId,
      headers: { 'x-acquired-count': count },
    });
  await channel.waitForConfirms();
  const one = scripted();
  const consumer = await tasks.consume(name, { prefetch: 1 }, one.handle);
  await send(1);
  await until('it is dead, and the others are done', async () => (await depth())?.dead === 1 && one.seen.length === 2);
  expect(one.ids()).toEqual(['often', '0']);
  expect(await tasks.deadLetters(name, 5)).toMatchObject([
    {
      reason: 'delivered 51 times and never settled',
      attempts: 1,
      exchange,
      routingKey: 'key',
      envelope: { id: 'endless' },
    },
  ]);
  await consumer.stop();
});

test('listing dead letters changes neither them nor their order, however often', async () => {
  const { tasks, queue, url, until } = await broker();
  const { name, send, depth } = await queue();
  await send(120);
  const consumer = await tasks.consume(name, { prefetch: 1 }, async () => ({ type: 'dead', reason: 'no' }));
  await until('all are dead', async () => (await depth())?.dead === 120);
  await consumer.stop();
  for (let poll = 0; poll < 60; poll += 1)
    expect((await tasks.deadLetters(name, 7)).map(({ envelope }) => envelope.id)).toEqual(ids(0, 7));
  expect((await tasks.deadLetters(name, 500)).map(({ envelope }) => envelope.id)).toEqual(ids(0, 120));
  const channel = await plain(url);
  expect((await channel.checkQueue(deadQueue(name))).messageCount).toBe(120);
  expect(await tasks.redrive(name)).toBe(120);
  expect(await depth()).toMatchObject({ ready: 120, dead: 0 });
});

test('a retry with a long delay does not hold up a shorter one; none comes too early', async () => {
  const { tasks, queue, until } = await broker();
  const { name, send } = await queue();
  const delays = [1_500, 900, 300, 1_100, 20, 600];
  const first = new Map<string, number>();
  const took = new Map<number, number>();
  await tasks.consume(name, { prefetch: 6 }, async ({ envelope: { id }, attempt }) => {
    const now = performance.now();
    const delayMs = delays[Number(id)]!;
    if (attempt === 1) {
      first.set(id, now);
      return { type: 'retry', reason: 'later', delayMs };
    }
    took.set(delayMs, now - first.get(id)!);
    return done;
  });
  await send(6);
  await until('all came again', () => took.size === 6);
  for (const [delayMs, ms] of took)
    expect([delayMs, ms >= delayMs, ms < 2 * delayMs + 500]).toEqual([delayMs, true, true]);
});

test('without the management API, depths cover the queues that the client declared or consumes', async () => {
  const { url, queue } = await broker();
  const foreign = await queue();
  const client = await opened(url);
  const own = await openTasksTestBed(async () => ({
    clock: systemClock,
    client: async () => client,
    startWorker: () => Promise.reject(new Error('not needed')),
    close: async () => undefined,
  }));
  const { name, send, expectDepth } = await own.queue();
  await send(5);
  const held = holding();
  const consumer = await client.consume(name, { prefetch: 2 }, held.handle);
  await expectDepth({ ready: 3, unsettled: 2 });
  expect(await findDepth(client, foreign.name)).toBeUndefined();
  held.open();
  await expectDepth(empty);
  await consumer.stop();
});
