import { afterEach, expect, test } from '@jest/globals';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom } from '@tradewind/chassis/system/random.ts';
import { startFakeAmqpServer, type FakeAmqpServer } from '../../../test/brokers/fake-amqp-server.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { done } from '../conformance/harness.ts';
import type { Tasks } from '../port.ts';
import { openRabbitTasks } from './tasks.ts';

const ends: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});

async function opened(): Promise<{
  server: FakeAmqpServer;
  tasks: Tasks;
  times(method: FakeAmqpServer['received'][number]): number;
}> {
  const server = await startFakeAmqpServer();
  ends.push(() => server.close());
  const tasks = await openRabbitTasks({
    url: server.url,
    name: 'test',
    clock: systemClock,
    random: systemRandom,
    heartbeatS: 1,
    timeoutMs: 500,
  });
  ends.push(() => tasks.close());
  return { server, tasks, times: (method) => server.received.filter((each) => each === method).length };
}

test('a consumer that gets no answer after a reconnect tries another channel', async () => {
  const { server, tasks, times } = await opened();
  await tasks.consume('q', { prefetch: 1 }, async () => done);
  server.faults.set('basic.consume', 'silent');
  server.disconnect();
  await waitUntil(
    'it asks again, and both connections are back',
    () => times('basic.consume') === 2 && times('channel.close') === 4,
    { withinMs: 25_000 },
  );
  server.faults.delete('basic.consume');
  await waitUntil('and once more', () => times('basic.consume') === 3, { withinMs: 25_000 });
  expect(times('channel.close')).toBe(5);
});

test('a consumer that the server cancels over a slow task continues on another channel of the same connection', async () => {
  const { server, tasks, times } = await opened();
  await tasks.consume('q', { prefetch: 1 }, async () => done);
  const [connections, closed, declared] = [times('connection.open'), times('channel.close'), server.declared.length];
  for (let cancels = 1; cancels <= 2; cancels += 1) {
    server.cancelConsumer();
    await waitUntil('it asks again', () => times('basic.consume') === 1 + cancels, { withinMs: 25_000 });
    expect([times('connection.open'), times('channel.close') - closed, server.declared.length]).toEqual([
      connections,
      cancels,
      declared,
    ]);
  }
});

test.each([
  ['basic.get', 'silent', 'tasks-unavailable'],
  ['channel.close', 'silent', 'all that there is'],
  ['channel.close', 'cut', 'tasks-unavailable'],
] as const)(
  'a look at dead letters that is not answered (%s: %s) ends with %s, and does not hold up the next',
  async (method, mood, outcome) => {
    const { server, tasks } = await opened();
    server.faults.set(method, mood);
    const looked = await tasks.deadLetters('q', 1).then(
      (letters) => (letters.length === 0 ? 'all that there is' : 'more'),
      (error: { code: string }) => error.code,
    );
    expect(looked).toBe(outcome);
    server.faults.delete(method);
    await waitUntil(
      'they can be seen',
      async () =>
        tasks.deadLetters('q', 1).then(
          (letters) => letters.length === 0,
          () => false,
        ),
      { withinMs: 25_000 },
    );
  },
);
