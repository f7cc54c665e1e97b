import { expect, test } from '@jest/globals';
import { tasksErrors } from '@tradewind/tasks/port.ts';
import { VirtualClock } from '../../test/harness/virtual-clock.ts';
import type { Pod } from '../kubernetes/objects.ts';
import { QueueDepthSignal } from './queue-depth-signal.ts';
import type { QueueReader } from './queue-reader.ts';
import { WorkerCommands } from './worker-commands.ts';

/** A fake quorum queue. As in RabbitMQ, the ready count is current, and the other counts are updated every 5 s. */
class SlowlyCountedQueue implements QueueReader {
  ready = 0;
  unacknowledged = 0;
  handled = 0;
  #counted = { ready: 0, unacknowledged: 0 };
  #reported = 0;

  tick() {
    this.#counted = { ready: this.ready, unacknowledged: this.unacknowledged };
    this.#reported = this.handled;
  }
  countReady = () => Promise.resolve<number | undefined>(this.ready);
  countMessages = () => Promise.resolve(this.#counted);
  countHandled = () => Promise.resolve(this.#reported);
}

const clock = new VirtualClock();
const replicas = { ready: 1, set: 1, pods: [] };
const read = async (signal: QueueDepthSignal) => {
  const reading = await signal.read(replicas);
  return reading.state === 'read' ? [reading.value, reading.replicas] : reading.problem;
};

test('new messages count at once, and those that consumers take do not look like less work', async () => {
  const queue = new SlowlyCountedQueue();
  const signal = new QueueDepthSignal({ queue: 'any', perReplica: 100 }, queue, clock);
  expect(await read(signal)).toEqual([0, 0]);
  queue.ready = 500;
  expect(await read(signal)).toEqual([500, 5]);
  queue.tick();
  await clock.sleep(600);
  await read(signal);
  Object.assign(queue, { ready: 100, unacknowledged: 400 });
  expect(await read(signal)).toEqual([500, 5]);
  queue.tick();
  await clock.sleep(600);
  await read(signal);
  expect(await read(signal)).toEqual([500, 5]);
});

test('commands that wait in the database count if more pods would run them, and otherwise keep one pod', async () => {
  let samples = { running: 20, process: 480, limit: 100_000 };
  const readMetrics = async () =>
    Object.entries(samples)
      .map(([state, count]) => `worker_commands{worker="any",state="${state}"} ${count}`)
      .join('\n');
  const kept = new WorkerCommands(readMetrics, clock);
  const signal = new QueueDepthSignal({ queue: 'any', perReplica: 100 }, new SlowlyCountedQueue(), clock, { kept });
  const pod = { metadata: { name: 'a' }, status: { conditions: [{ type: 'Ready', status: 'True' }] } } as Pod;
  const readWith = async (pods: Pod[]) => {
    await signal.read({ ...replicas, pods });
    await clock.sleep(2_000);
    const reading = await signal.read({ ...replicas, pods });
    await clock.sleep(2_000);
    return reading.state === 'read' && [reading.value, reading.replicas];
  };
  expect(await readWith([pod])).toEqual([500, 5]);
  samples = { running: 0, process: 0, limit: 100_000 };
  expect([await readWith([pod]), await readWith([])]).toEqual([
    [0, 1],
    [0, 1],
  ]);
  samples = { running: 0, process: 0, limit: 0 };
  expect(await readWith([pod])).toEqual([0, 0]);
});

test('whoever may not ask for what is ready is told what the server counted last', async () => {
  const queue = new SlowlyCountedQueue();
  queue.countReady = () => Promise.resolve(undefined);
  const signal = new QueueDepthSignal({ queue: 'any', perReplica: 100 }, queue, clock);
  queue.ready = 500;
  queue.tick();
  expect(await read(signal)).toEqual([500, 5]);
});

test('a queue without a leader is no empty queue', async () => {
  const queue = new SlowlyCountedQueue();
  const signal = new QueueDepthSignal(
    { queue: 'any', perReplica: 100 },
    { ...queue, countMessages: () => Promise.resolve(undefined) },
    clock,
  );
  expect(await read(signal)).toMatch('the queue any has no leader');
});

test('the pace is learned of what is handled between two reports, whenever the first comes', async () => {
  for (const phase of [0, 1, 2, 3, 4]) {
    const queue = new SlowlyCountedQueue();
    const signal = new QueueDepthSignal({ queue: 'any', targetDelay: '10s' }, queue, clock);
    queue.ready = 10_000;
    for (let second = 0; second < 30; second += 1) {
      if (second % 5 === phase) queue.tick();
      await read(signal);
      await clock.sleep(1_000);
      queue.ready += 30;
      queue.handled += 50;
      queue.ready -= 50;
    }
    expect(await signal.read(replicas)).toMatchObject({ handles: '42.5 a second' });
  }
});

test('for a queue that does not exist, there is a replica to make it', async () => {
  const unknown = () => Promise.reject(tasksErrors.error('queue-unknown', 'no such queue'));
  const queue = { ...new SlowlyCountedQueue(), countMessages: unknown };
  const signal = new QueueDepthSignal({ queue: 'any', perReplica: 100 }, queue, clock);
  expect(await signal.read({ ready: 0, set: 0, pods: [] })).toMatchObject({ state: 'unreadable', replicas: 1 });
});
