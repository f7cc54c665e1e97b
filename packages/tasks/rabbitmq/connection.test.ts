import { afterEach, expect, test } from '@jest/globals';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom } from '@tradewind/chassis/system/random.ts';
import { startFakeAmqpServer, type FakeAmqpServer } from '../../../test/brokers/fake-amqp-server.ts';
import { startUrlProxy } from '../../../test/brokers/tcp-proxy.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { RabbitConnection } from './connection.ts';
import { parseServerUrl } from './server.ts';

const TIMEOUT_MS = 500;

const ends: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});

async function peer(): Promise<FakeAmqpServer> {
  const started = await startFakeAmqpServer();
  ends.push(() => started.close());
  return started;
}

function connectionTo({ url }: { url: string }, heartbeatS = 1): RabbitConnection {
  const connection = new RabbitConnection({
    server: parseServerUrl(url),
    name: 'test',
    clock: systemClock,
    random: systemRandom,
    heartbeatS,
    timeoutMs: TIMEOUT_MS,
  });
  ends.push(() => connection.close());
  return connection;
}

const times = ({ received }: FakeAmqpServer, method: FakeAmqpServer['received'][number]): number =>
  received.filter((each) => each === method).length;

test('a connection that is lost while it opens is opened again', async () => {
  const server = await peer();
  const connection = connectionTo(server);
  await connection.open();
  server.faults.set('channel.close', 'cut');
  server.disconnect();
  await waitUntil('it was lost amid that', () => times(server, 'channel.close') > 2);
  server.faults.delete('channel.close');
  await waitUntil('it is there', () => connection.isOpen);
  expect(connection.losses).toBeGreaterThan(2);
});

test('opening fails when the server falls silent, and the connection is closed', async () => {
  const server = await peer();
  server.faults.set('channel.open', 'silent');
  await expect(connectionTo(server).open()).rejects.toMatchObject({
    code: 'tasks-unavailable',
    message: expect.stringContaining(`${TIMEOUT_MS} ms`),
  });
  await waitUntil('it is left', () => times(server, 'connection.close') === 1);
});

test('opening a channel fails after the timeout, and a channel that opens later is closed', async () => {
  const server = await peer();
  const connection = connectionTo(server);
  await connection.open();
  const before = times(server, 'channel.close');
  server.faults.set('channel.open', 'silent');
  await expect(connection.channel()).rejects.toMatchObject({ code: 'tasks-unavailable', canRetry: true });
  expect(connection.isOpen).toBe(true);
  server.answerLate();
  await waitUntil('it is closed', () => times(server, 'channel.close') === before + 1);
  server.faults.delete('channel.open');
  await connection.channel();
});

test('a silent server is left sooner than the driver would, and an idle connection stays open', async () => {
  const heartbeatS = 2;
  const proxy = await startUrlProxy((await peer()).url);
  ends.push(() => proxy.close());
  const connection = connectionTo(proxy, heartbeatS);
  await connection.open();
  await systemClock.sleep(2.5 * heartbeatS * 1_000);
  expect(connection.isOpen).toBe(true);
  proxy.partition();
  await waitUntil('it is left', () => !connection.isOpen, { withinMs: 1.9 * heartbeatS * 1_000 });
}, 20_000);
