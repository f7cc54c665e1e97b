import { AsyncLocalStorage } from 'node:async_hooks';
import { expect, test } from '@jest/globals';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import type { Delivery, DeliveryOutcome } from '@tradewind/tasks/port.ts';
import { openPostgresTasks } from '@tradewind/tasks/postgres/tasks.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { waitUntil } from '../../../test/wait-until.ts';
import { newEvent, task, TOPIC } from '../conformance/harness.ts';
import { DONE, numberOf, TOPOLOGY, useDatabase } from '../conformance/work-queue.ts';
import { outboxChannel } from '../outbox.ts';
import { publishToTasks } from '../relay/publish.ts';
import { startRelay } from '../relay/relay.ts';
import { openPostgresEventStore } from './store.ts';

const NEVER = 3_600_000;
const database = useDatabase();

const hasHadRows = async () =>
  (await database.admin.query('select is_called from tasks.messages_id_seq')).rows[0].is_called;

/** Starts a sender and a consumer in one process. Its relay polls only if `pollMs` is given. */
async function start(
  handle: (delivery: Delivery) => Promise<DeliveryOutcome>,
  { prefetch = 5, pollMs = NEVER, ahead = { ms: 0 } } = {},
) {
  const [wakeup, holder] = [localWakeup(), random.id()];
  const tasks = await openPostgresTasks({
    url: database.url,
    clock: { ...clock, elapsed: () => clock.elapsed() + ahead.ms },
    random,
    wakeup,
    pollMs: 20,
    sessionMs: NEVER,
  });
  await tasks.declare(TOPOLOGY);
  const got: Delivery[] = [];
  await tasks.consume('work', { prefetch }, (delivery) => (got.push(delivery), handle(delivery)));
  const store = await openPostgresEventStore({
    url: database.url,
    topic: TOPIC,
    name: 'test',
    clock,
    wakeup,
    offer: tasks.offer,
  });
  let hasScanned = false;
  const outbox = { ...store };
  outbox.scan = (lane, ...more) => store.scan(lane, ...more).finally(() => (hasScanned ||= lane === 'tasks'));
  const relay = startRelay({
    ...{ name: 'test', outbox, tasks, wakeup, clock, random, holder, log: { publish: async () => [] } },
    ...{ logger: pino({ level: 'silent' }), metrics: new Registry(), settings: { pollMs, ttlMs: NEVER } },
  });
  database.closing.push(tasks.close, store.close, relay.stop);
  await waitUntil('the relay leads', () => hasScanned);
  const send = (n: number, expected: 0 | 'any' = 'any') =>
    store.append([{ stream: 'sender', expected, events: [newEvent()] }], { tasks: [task(n)] });
  const depth = async () => (await tasks.depths())[0];
  return { got, send, depth, store, tasks, relay, holder, wakeup };
}

test('a command that is done at once gets no row in its queue, and leaves the outbox', async () => {
  const { got, send, store, wakeup } = await start(async () => DONE);
  for (const n of [1, 2, 3]) {
    await send(n);
    // The relay makes its pass only now. One that came between the commit and the handler's start would rightly store the command.
    await waitUntil('it is handled', () => got.length === n);
    wakeup.wake(outboxChannel('test', 'tasks'));
    await waitUntil('the outbox is empty', async () => (await store.backlog('tasks')).rows === 0);
  }
  expect(got.map((each) => [numberOf(each), each.attempt, each.redelivered])).toEqual(
    [1, 2, 3].map((n) => [n, 1, false]),
  );
  expect(await hasHadRows()).toBe(false);
});

test('the command of an append that fails is not handled, and a handler does not run in its sender’s context', async () => {
  const context = new AsyncLocalStorage<string>();
  const seen: unknown[] = [];
  const { got, send } = await start(async () => (seen.push(context.getStore()), DONE));
  await context.run('sender', () => send(1, 0));
  await expect(send(2, 0)).rejects.toMatchObject({ code: 'stream-conflict' });
  await send(3);
  await waitUntil('both are handled', () => got.length === 2);
  expect([got.map(numberOf), seen]).toEqual([
    [1, 3],
    [undefined, undefined],
  ]);
});

test('a failure counts as an attempt, and ends as a dead letter that can be redriven', async () => {
  let outcome: DeliveryOutcome = { type: 'retry', reason: 'not now' };
  const { got, send, tasks, depth } = await start(async () => outcome);
  await send(1);
  await waitUntil('the command is dead', async () => (await depth())?.dead === 1);
  expect(got.map(({ attempt }) => attempt)).toEqual([1, 2]);
  expect(await tasks.deadLetters('work', 5)).toMatchObject([{ reason: 'not now', attempts: 2 }]);
  outcome = DONE;
  await tasks.redrive('work');
  await waitUntil('it has come again', () => got.length === 3);
});

test('a slow command shows as unsettled, and those behind it keep their order', async () => {
  const slow = Promise.withResolvers<DeliveryOutcome>();
  const { got, send, depth, store } = await start(() => slow.promise, { prefetch: 1 });
  for (const n of [1, 2, 3]) await send(n);
  await waitUntil('the outbox is empty', async () => (await store.backlog('tasks')).rows === 0);
  expect(await depth()).toMatchObject({ unsettled: 1, ready: 2 });
  await send(4);
  slow.resolve(DONE);
  await waitUntil('all are settled', async () => got.length >= 4 && (await depth())?.unsettled === 0);
  expect(got.map(numberOf)).toEqual([1, 2, 3, 4]);
});

test('a command that is stored while the lease has lapsed is not overtaken by the next', async () => {
  const { got, send, store, holder, tasks, relay } = await start(async () => DONE, { prefetch: 1 });
  await relay.stop();
  await send(1);
  await store.acquireLease('tasks', holder, NEVER);
  await store.scan('tasks', 0, 10);
  await send(2);
  await publishToTasks(tasks)(await store.scan('tasks', 0, 10));
  await waitUntil('both have come', () => got.length === 2);
  expect(got.map(numberOf)).toEqual([1, 2]);
});

test('a command that waits for a slot is not lost if it is forgotten during its publish', async () => {
  const [slow, ahead] = [Promise.withResolvers<DeliveryOutcome>(), { ms: 0 }];
  const { got, tasks } = await start(() => slow.promise, { prefetch: 1, ahead });
  const [first, second, third] = [task(1), task(2), task(3)];
  tasks.offer?.([first, second], () => undefined).begin();
  await waitUntil('the first has begun', () => got.length === 1);
  const publishing = tasks.publish([first, second]);
  ahead.ms = 61_000;
  tasks.offer?.([third], () => undefined).cancel();
  await publishing;
  slow.resolve(DONE);
  await waitUntil('the second has come', () => got.some((each) => numberOf(each) === 2));
});

test('a command that a dead process may have handled comes again as redelivered', async () => {
  const first = await start(async () => DONE);
  await first.send(1);
  await waitUntil('it is handled', () => first.got.length === 1);
  await first.tasks.close();
  await first.store.releaseLease('tasks', first.holder);
  const second = await start(async () => DONE);
  await second.send(2);
  await waitUntil('both have come', () => second.got.length === 2);
  expect(Object.fromEntries(second.got.map((each) => [numberOf(each), each.redelivered]))).toEqual({
    1: true,
    2: false,
  });
});

test('a relay that stops leaves no command that is done', async () => {
  const { got, send, relay, store } = await start(async () => DONE);
  await send(1);
  await waitUntil('it is handled', () => got.length === 1);
  expect((await store.backlog('tasks')).rows).toBe(1);
  await relay.stop();
  expect([(await store.backlog('tasks')).rows, await hasHadRows()]).toEqual([0, false]);
});

test('each command of two processes is handled once', async () => {
  const handle = async (delivery: Delivery) => clock.sleep(numberOf(delivery) % 17 ? 0 : 150).then(() => DONE);
  const leader = await start(handle, { pollMs: 50 });
  const wakeup = localWakeup();
  const tasks = await openPostgresTasks({ url: database.url, clock, random, wakeup });
  const ofOther: Delivery[] = [];
  await tasks.consume('work', { prefetch: 5 }, (delivery) => (ofOther.push(delivery), handle(delivery)));
  const store = await openPostgresEventStore({ url: database.url, topic: TOPIC, name: 'test', clock, wakeup });
  database.closing.push(tasks.close, store.close);
  const numbers = Array.from({ length: 200 }, (_, n) => n);
  for (const n of numbers) await (n % 3 ? leader.send(n) : store.append([], { tasks: [task(n)] }));
  await waitUntil('nothing is left', async () => {
    const [{ rows }, depth] = [await store.backlog('tasks'), await leader.depth()];
    return rows === 0 && depth?.ready === 0 && depth.unsettled === 0;
  });
  expect([...leader.got, ...ofOther].map(numberOf).sort((a, b) => a - b)).toEqual(numbers);
});
