import { describe, expect, test } from '@jest/globals';
import { SharedPool } from '@tradewind/chassis/postgres/shared/pool.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import type { Delivery, DeliveryOutcome } from '@tradewind/tasks/port.ts';
import type { QueueEntry } from '@tradewind/tasks/postgres/claims.ts';
import { openPostgresTasks } from '@tradewind/tasks/postgres/tasks.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { newEvent, task, TOPIC } from '../conformance/harness.ts';
import { DONE, numberOf, TOPOLOGY, useDatabase } from '../conformance/work-queue.ts';
import { appendTogether } from '../joint-append.ts';
import type { EventStore, OutgoingTask } from '../port.ts';
import { migrate } from './migrate.ts';
import { openPostgresEventStore } from './store.ts';

const database = useDatabase();

const select = async (text: string) => (await database.admin.query({ text, rowMode: 'array' })).rows.flat();
const emptied = () =>
  waitUntil('the queue is empty', async () => (await select('select id from b__tasks.messages')).length === 0);

/** A handler that returns only when the test lets it. */
function gate() {
  const { promise, resolve } = Promise.withResolvers<DeliveryOutcome>();
  const open = () => resolve(DONE);
  return Object.assign(() => (database.closing.push(open), promise), { open });
}

/** Opens a process with the stores `one` and `two`, and a consumer if there is a handler. No relay runs. */
async function start(handle?: (delivery: Delivery) => Promise<DeliveryOutcome>, { prefetch = 5 } = {}) {
  const pool = new SharedPool({ url: database.url, sessionUrl: database.url, connections: 4 });
  const wakeup = localWakeup();
  const tasks = await openPostgresTasks({ url: pool.urlOf('b'), clock, random, wakeup, pollMs: 20, notify: false });
  database.closing.push(() => pool.close(), tasks.close);
  await tasks.declare(TOPOLOGY);
  const got: Delivery[] = [];
  const consumer = handle && (await tasks.consume('work', { prefetch }, (each) => (got.push(each), handle(each))));
  const faults = { onAnswer: (entry: QueueEntry) => entry.committed };
  const queues = {
    toSql: tasks.inCommit.toSql.bind(tasks.inCommit),
    enter(...given: Parameters<typeof tasks.inCommit.enter>) {
      const entry = tasks.inCommit.enter(...given);
      return entry && { ...entry, committed: faults.onAnswer(entry) };
    },
  };
  const open = async (name: string) => {
    const options = { url: pool.urlOf(name), topic: TOPIC, name, clock, queues, notify: false };
    const { continuity } = await openPostgresEventStore(options);
    return continuity.bind((await continuity.identify()).run);
  };
  const [one, two] = [await open('one'), await open('two')];
  const send = (n: number, expected: 0 | 'any' = 'any') =>
    one.append([{ stream: 'sender', expected, events: [newEvent()] }], { tasks: [task(n)] });
  return { got, send, one, two, tasks, consumer, faults, pool };
}

describe('a command', () => {
  test('is taken by its own process in the commit that sends it, and never has a row in the outbox', async () => {
    const slow = gate();
    const [other, own] = [await start(async () => DONE), await start(slow)];
    await own.send(1);
    await expect(own.send(2, 0)).rejects.toMatchObject({ code: 'stream-conflict' });
    await waitUntil('it has begun', () => own.got.length > 0);
    expect(own.got.map((each) => [numberOf(each), each.attempt, each.redelivered])).toEqual([[1, 1, false]]);
    expect(await select('select xmin::text from b__tasks.messages where session is not null')).toEqual(
      await select('select xmin::text from one.events'),
    );
    expect(await select('select id from one.outbox_tasks')).toEqual([]);
    slow.open();
    await emptied();
    expect([own.got.length, other.got.length]).toEqual([1, 0]);
  });

  test('of an append that fails is not sent, while those of its group are', async () => {
    const { got, one } = await start(async () => DONE);
    const appends = [1, 2, 3, 4, 5, 6].map((n) =>
      one.append([{ stream: `s${n}`, expected: n % 3 === 0 ? 7 : 0, events: [newEvent()] }], { tasks: [task(n)] }),
    );
    await Promise.allSettled(appends);
    await emptied();
    expect(got.map(numberOf).sort()).toEqual([1, 2, 4, 5]);
  });

  test('goes to another process if its own has no consumer, and waits in the outbox if it cannot be routed', async () => {
    const [other, own] = [await start(async () => DONE), await start()];
    await own.send(1);
    await own.one.append([], { tasks: [{ ...task(2), exchange: 'unknown' }] });
    await waitUntil('it has come', () => other.got.length === 1);
    expect([other.got[0]?.redelivered, await select('select exchange from one.outbox_tasks')]).toEqual([
      false,
      ['unknown'],
    ]);
  });

  test('is routed by the topology that another process has just changed', async () => {
    const [other, own] = [await start(), await start(async () => DONE)];
    const bindings = [{ exchange: 'commands', queue: 'copy', pattern: '#' }];
    await other.tasks.declare({ exchanges: [], queues: [{ name: 'copy' }], bindings });
    await own.send(1);
    await waitUntil('it has come', () => own.got.length === 1);
    expect(await other.tasks.depths()).toContainEqual(expect.objectContaining({ queue: 'copy', ready: 1 }));
  });

  test('keeps its attempts and its dead letter', async () => {
    const { got, send, tasks } = await start(async () => ({ type: 'retry', reason: 'not now' }));
    await send(1);
    await waitUntil('it is dead', async () => (await tasks.depths())[0]?.dead === 1);
    expect(got.map(({ attempt }) => attempt)).toEqual([1, 2]);
  });

  test('that waits for a slot goes back to its place in the queue, and is not overtaken', async () => {
    const slow = gate();
    const { got, send, tasks } = await start(slow, { prefetch: 1 });
    for (const n of [1, 2, 3]) await send(n);
    await waitUntil('two are ready', async () => (await tasks.depths())[0]?.ready === 2);
    await send(4);
    expect(tasks.delayOf?.('work')).toBe(Infinity);
    slow.open();
    await emptied();
    expect(got.map((each) => [numberOf(each), each.redelivered])).toEqual([1, 2, 3, 4].map((n) => [n, false]));
  });

  test('that waits for a slot is taken by a process that has one', async () => {
    const [other, own] = [await start(async () => DONE), await start(gate(), { prefetch: 1 })];
    for (const n of [1, 2, 3]) await own.send(n);
    await waitUntil('two have come', () => other.got.length === 2);
    expect([own.got.map(numberOf), other.got.map(numberOf)]).toEqual([[1], [2, 3]]);
    // The slow process claims no further command, so the next one is ready from its commit on.
    await other.consumer?.stop();
    await own.send(4);
    expect(await select('select session is null from b__tasks.messages order by id')).toEqual([false, true]);
  });

  test('comes again as redelivered when its process is taken for dead, which then claims under a new session', async () => {
    const slow = gate();
    const [other, own] = [await start(async () => DONE), await start(slow, { prefetch: 1 })];
    await own.send(1);
    await waitUntil('it has begun', () => own.got.length > 0);
    await select('select b__tasks.finish(session) from b__tasks.messages');
    await waitUntil('it has come again', () => other.got.length === 1);
    await own.send(2);
    slow.open();
    await emptied();
    const all = [...own.got, ...other.got].map((each) => `${numberOf(each)} ${each.redelivered}`);
    expect(all.sort()).toEqual(['1 false', '1 true', '2 false']);
  });

  test('whose commit loses its answer is delivered once, also if the answer to another commit comes late', async () => {
    const { got, send, faults } = await start(async () => DONE);
    let late = () => {};
    faults.onAnswer = (entry) => (ids, failed) => void (late = () => entry.committed(ids, failed));
    await send(1);
    faults.onAnswer = () => () => {
      throw new Error('the connection is lost');
    };
    await expect(send(2)).rejects.toMatchObject({ code: 'store-unavailable' });
    await waitUntil('both have come', () => got.length === 2);
    late();
    await emptied();
    expect(got.map(numberOf)).toEqual([1, 2]);
  });
});

describe('a commit to two stores', () => {
  const to = (store: EventStore, stream: string, expected: 0 | 'any' = 0, tasks: OutgoingTask[] = []) => ({
    store,
    writes: [{ stream, expected, events: [newEvent()] }],
    effects: { tasks },
  });
  const streamsOf = (schema: string) => select(`select stream from ${schema}.events order by 1`);

  test('writes to each its own part, in one transaction with its commands', async () => {
    const { one, two, got } = await start(gate());
    expect(await appendTogether([to(two, 'b', 0, [task(1)]), to(one, 'a')])).toBe(true);
    await waitUntil('the command has begun', () => got.length === 1);
    expect([await streamsOf('one'), await streamsOf('two')]).toEqual([['a'], ['b']]);
    const tables = ['one.events', 'two.events', 'b__tasks.messages'];
    expect(await select(tables.map((table) => `select xmin::text from ${table}`).join(' union '))).toHaveLength(1);
  });

  test('leaves nothing if either store refuses, and the others of its group are committed', async () => {
    const { one, two, got } = await start(async () => DONE);
    await Promise.all([one, two].map((store) => store.append(to(store, 'taken').writes)));
    const pairs = [
      ['a', 'a'],
      ['b', 'taken'],
      ['c', 'c'],
      ['taken', 'd'],
      ['e', 'e\0'],
      ['f', 'f'],
    ] as const;
    const results = await Promise.all(pairs.map(([a, b], n) => appendTogether([to(one, a, 0, [task(n)]), to(two, b)])));
    await emptied();
    expect(results).toEqual([true, false, true, false, false, true]);
    expect([await streamsOf('one'), await streamsOf('two')]).toEqual(Array(2).fill(['a', 'c', 'f', 'taken']));
    expect(got.map(numberOf)).toEqual([0, 2, 5]);
  });

  test('writes nothing that it must take back, for a conflict that follows another', async () => {
    const { one, two, got } = await start(async () => DONE);
    await two.append(to(two, 'taken').writes);
    const commit = (a: string, b: string, n: number) => appendTogether([to(one, a, 0, [task(n)]), to(two, b)]);
    const drawn = () => select('select last_value from one.positions');
    expect(await appendTogether([to(one, 'a'), to(two, 'taken')])).toBe(false);
    const before = await drawn();
    expect([await commit('b', 'taken', 2), await drawn()]).toEqual([false, before]);
    expect(
      await Promise.all([commit('c', 'c', 3), commit('c', 'd', 4), commit('e', 'taken', 5), commit('f', 'f', 6)]),
    ).toEqual([true, false, false, true]);
    await emptied();
    expect([await streamsOf('one'), await streamsOf('two'), got.map(numberOf)]).toEqual([
      ['c', 'f'],
      ['c', 'f', 'taken'],
      [3, 6],
    ]);
  });

  test.each([
    ['version', 'taken', {}],
    ['message', 'new', { inbox: { consumer: 'c', messageId: 'm' } }],
    [
      'idempotency key',
      'new',
      { response: { scope: 's', key: 'k', fingerprint: 'f', status: 200, headers: {}, body: {}, at: 1 } },
    ],
    ['level', 'new', { levels: [{ name: 'receipt:r', expected: 0, data: {} }] }],
  ])('needs no error of the server to refuse the %s of an earlier commit', async (_, stream, effects) => {
    const { one, two } = await start();
    await two.append(to(two, 'taken').writes, effects);
    expect(await appendTogether([to(one, 'a'), { ...to(two, stream), effects }])).toBe(false);
    expect(await select('select is_called from one.positions')).toEqual([false]);
  });

  test('does not cross one that another process makes in the other direction', async () => {
    const [p, q] = [await start(), await start()];
    const repeat = async (first: EventStore, second: EventStore) => {
      for (let n = 0; n < 40; n += 1)
        expect(await appendTogether([to(first, 's', 'any'), to(second, 's', 'any')])).toBe(true);
    };
    await Promise.all([repeat(p.one, p.two), repeat(q.two, q.one)]);
    expect(await select('select deadlocks::int from pg_stat_database where datname = current_database()')).toEqual([0]);
    expect(await streamsOf('two')).toHaveLength(80);
  });

  test('is refused if a restore has replaced the second store, or somebody keeps it locked', async () => {
    const { one, two, pool } = await start();
    await database.admin.query('begin; lock table two.events');
    expect(await appendTogether([to(one, 'a'), to(two, 'a')])).toBe(false);
    await database.admin.query('drop schema two cascade; commit');
    await clock.sleep(150);
    await migrate(pool.urlOf('two'));
    expect(await appendTogether([to(one, 'a'), to(two, 'a')])).toBe(false);
    expect([await streamsOf('one'), await streamsOf('two')]).toEqual([[], []]);
  });
});
