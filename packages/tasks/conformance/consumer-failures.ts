import { expect, test } from '@jest/globals';
import { tasksErrors, type Task, type Tasks } from '../port.ts';
import {
  findDepth,
  done,
  holding,
  ids,
  scripted,
  task,
  type TasksTestBed,
  type RemoteWorker,
  type WorkerJob,
} from './harness.ts';

/**
 * The conformance tests for consumers that fail. Those that wait until a process is declared dead wait together.
 * @param use a test bed whose broker soon declares a silent process dead.
 */
export function consumerFailuresConformance(use: () => TasksTestBed): void {
  const startWorker = (job: WorkerJob): Promise<RemoteWorker> => use().under.startWorker(job);

  test.concurrent('the deliveries of a killed process come again, to another, marked as redelivered', async () => {
    const { tasks, queue, until } = use();
    const { name, send, expectDepth } = await queue();
    await send(5);
    const first = await startWorker({ queue: name, prefetch: 3 });
    await until('it has three', () => first.received().length === 3);
    await expectDepth({ unsettled: 3, ready: 2 });
    await first.kill();
    const second = scripted();
    const consumer = await tasks.consume(name, { prefetch: 1 }, second.handle);
    await until('all came', () => second.seen.length === 5);
    expect(second.seen.map(({ envelope: { id }, redelivered, attempt }) => [id, redelivered, attempt]).sort()).toEqual(
      ids(0, 5).map((id) => [id, Number(id) < 3, 1]),
    );
    await consumer.stop();
    await expectDepth({ ready: 0, unsettled: 0, retrying: 0, dead: 0 });
  });

  test.concurrent(
    'a process that was stopped for too long can settle nothing that others have by now, and goes on with new deliveries',
    async () => {
      const { tasks, queue, until } = use();
      const { name, send, depth, expectDepth } = await queue();
      await send(2);
      const stale = await startWorker({ queue: name, prefetch: 2 });
      await until('it has both', () => stale.received().length === 2);
      stale.pause();
      const held = holding({ type: 'dead', reason: 'settled by the second' });
      const consumer = await tasks.consume(name, { prefetch: 2 }, held.handle);
      await until('both came again', () => held.state.inFlight === 2);
      expect(held.seen.map(({ envelope: { id }, redelivered }) => [id, redelivered])).toEqual([
        ['0', true],
        ['1', true],
      ]);
      stale.resume();
      await stale.finish();
      await until('it said done', () => stale.finished() === 2);
      await send(1, 2);
      await until('it works on', () => stale.received().includes('2'));
      await until('what it did then counts', async () => stale.finished() === 3 && (await depth())?.unsettled === 2);
      await expectDepth({ ready: 0, dead: 0 });
      held.open();
      await consumer.stop();
      expect(await tasks.deadLetters(name, 10)).toMatchObject([{ envelope: { id: '0' } }, { envelope: { id: '1' } }]);
      await stale.kill();
    },
  );

  test.concurrent(
    'each process gets its own copy of a broadcast in a temporary queue, which is deleted with it',
    async () => {
      const { tasks, name, exchange, until } = use();
      const fanout = await exchange('fanout');
      const names = [name('replica'), name('replica'), name('replica')] as const;
      const replicas = await Promise.all(
        names.slice(1).map((queue) => startWorker({ queue, prefetch: 5, temporary: { exchanges: [fanout] } })),
      );
      await tasks.declare({
        exchanges: [],
        queues: [{ name: names[0], temporary: true }],
        bindings: [{ exchange: fanout, queue: names[0], pattern: '' }],
      });
      const own = scripted();
      const consumer = await tasks.consume(names[0], { prefetch: 5 }, own.handle);
      await tasks.publish([task(fanout, '', 'news')]);
      await until('each got it', () => own.seen.length === 1 && replicas.every((each) => each.received().length === 1));

      await replicas[0]!.kill();
      await until('its queue is gone', async () => (await findDepth(tasks, names[1])) === undefined);
      await tasks.publish([task(fanout, '', 'more')]);
      await until('the others got it', () => own.seen.length === 2 && replicas[1]!.received().length === 2);
      expect(replicas[0]!.received()).toEqual(['news']);
      await consumer.stop();
      expect(await findDepth(tasks, names[0])).toBeUndefined();
      await tasks.publish([task(fanout, '', 'last')]);
      await until('the other got it', () => replicas[1]!.received().length === 3);
      expect(own.ids()).toEqual(['news', 'more']);
      await replicas[1]!.kill();
    },
  );

  test('a temporary queue is deleted when its client closes; until then nobody else can use it', async () => {
    const { tasks, under, name } = use();
    const client = await under.client();
    const queue = name('own');
    const topology = { exchanges: [], queues: [{ name: queue, temporary: true }], bindings: [] };
    await client.declare(topology);
    await client.declare(topology);
    await expect(tasks.declare(topology)).rejects.toMatchObject({
      code: 'topology-differs',
      message: expect.stringContaining(queue),
    });
    await expect(tasks.consume(queue, { prefetch: 1 }, async () => done)).rejects.toMatchObject({
      code: 'queue-unknown',
    });
    await client.close();
    expect(await findDepth(tasks, queue)).toBeUndefined();
    await tasks.declare(topology);
    expect(await findDepth(tasks, queue)).toMatchObject({ ready: 0 });
  });

  test.concurrent(
    'a process that was stopped for too long gets broadcasts again, in a new temporary queue',
    async () => {
      const { tasks, name, exchange, until } = use();
      const fanout = await exchange('fanout');
      const direct = await exchange('direct');
      const queue = name('replica');
      const stale = await startWorker({ queue, prefetch: 5, temporary: { exchanges: [fanout, direct] } });
      const watching = await tasks.consume((await use().queue()).name, { prefetch: 1 }, async () => done);
      stale.pause();
      await until('its queue is gone', async () => (await findDepth(tasks, queue)) === undefined);
      stale.resume();
      await until('its queue is back', async () => (await findDepth(tasks, queue)) !== undefined);
      // RabbitMQ binds a queue a moment after it has come back. Only a direct exchange tells a publisher of a missing
      // binding, and that one is bound last.
      await until('its queue is bound', () => isRouted(tasks, task(direct, '', 'probe')));
      await tasks.publish([task(fanout, '', 'news')]);
      await until('it got the news', () => stale.received().includes('news'));
      expect(stale.received()).toEqual(['probe', 'news']);
      await stale.kill();
      await watching.stop();
    },
  );
}

/** Publishes a message to a direct exchange, and tells whether a queue was bound for it. */
async function isRouted(tasks: Tasks, message: Task): Promise<boolean> {
  try {
    await tasks.publish([message]);
    return true;
  } catch (error) {
    if (tasksErrors.is(error, 'unroutable')) return false;
    throw error;
  }
}
