import { expect, test } from '@jest/globals';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { newEvent } from '@tradewind/event-store/conformance/harness.ts';
import { memoryTasks } from '@tradewind/tasks/memory/tasks.ts';
import { VirtualClock } from '../../../../test/harness/virtual-clock.ts';
import { readQueue } from './waiting-commands.ts';

const QUEUE = 'commands';

/** Reads a queue with these commands. Another consumer keeps the first `held` of them. */
async function read(ids: string[], held = 0) {
  const clock = new VirtualClock();
  const tasks = memoryTasks({ clock, random: seededRandom(1) });
  const bindings = [{ exchange: QUEUE, queue: QUEUE, pattern: '' }];
  await tasks.declare({ exchanges: [{ name: QUEUE, kind: 'fanout' }], queues: [{ name: QUEUE }], bindings });
  const time = new Date(0).toISOString();
  await tasks.publish(
    ids.map((id) => ({ exchange: QUEUE, routingKey: '', envelope: { ...newEvent(0, { id, time }), subject: id } })),
  );
  if (held > 0) await tasks.consume(QUEUE, { prefetch: held }, () => new Promise(() => undefined));
  const begun = clock.elapsed();
  const { messages, unread } = await readQueue(tasks, QUEUE, { clock, signal: undefined });
  tasks.crash();
  return { ids: messages.map(({ id }) => id), unread, waitedMs: clock.elapsed() - begun };
}

test('a command that is in the queue twice is not waited for as if another were missing', async () => {
  const { ids, unread, waitedMs } = await read(['a', 'a', 'b']);
  expect({ ids, unread }).toEqual({ ids: ['a', 'b'], unread: 0 });
  expect(waitedMs).toBeLessThan(1_000);
});

test('a command that never comes is counted as unread, however often the others come again', async () => {
  expect(await read(['a', 'b', 'c'], 1)).toMatchObject({ ids: ['b', 'c'], unread: 1 });
});
