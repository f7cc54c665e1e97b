import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { expect, test } from '@jest/globals';
import { watchConnections } from '@tradewind/chassis/connections.ts';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { Registry } from 'prom-client';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import type { BrokerConnection } from './broker-connection.ts';
import { ConnectionPool } from './connection-pool.ts';
import { openKafkaLog } from './log.ts';

test('connections are shown: busy while a request is in flight, and lost when a broker closes one', async () => {
  const metrics = new Registry();
  const opened: { open: boolean; close(): void }[] = [];
  const pool = new ConnectionPool({
    clock: new VirtualClock(),
    connection: { clientId: 'test' },
    async connect() {
      const connection = { open: true, close: () => void (connection.open = false) };
      opened.push(connection);
      return connection as BrokerConnection;
    },
  });
  pool.showTo(watchConnections(metrics));
  const shown = async () =>
    (await metrics.metrics())
      .split('\n')
      .filter((line) => line.startsWith('server_'))
      .map((line) => line.replace(/^server_connections(.*)server="kafka",?(.*)$/, '$1$2'));
  const broker = { host: 'kafka', port: 9092 };
  const answered = Promise.withResolvers<void>();
  const fetching = pool.call('fetch', broker, () => answered.promise);
  await pool.call('main', broker, async () => undefined);
  expect(await shown()).toEqual(['{state="busy"} 1', '{state="idle"} 1', '_awaited{} 0', '_lost_total{} 0']);
  answered.resolve();
  await fetching;
  for (const connection of opened) connection.open = false;
  expect(await shown()).toEqual(['{state="busy"} 0', '{state="idle"} 0', '_awaited{} 0', '_lost_total{} 0']);
  await pool.call('main', broker, async () => undefined);
  expect(await shown()).toEqual(['{state="busy"} 0', '{state="idle"} 1', '_awaited{} 0', '_lost_total{} 1']);
  pool.close();
});

test('an attempt to connect that fails leaves nothing behind to be shown', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  const watched: string[] = [];
  const opening = openKafkaLog({
    brokers: [`127.0.0.1:${port}`],
    clientId: 'test',
    clock: systemClock,
    random,
    tryMs: 1,
    watch: (name) => watched.push(name),
  });
  await expect(opening).rejects.toMatchObject({ code: 'log-unavailable' });
  expect(watched).toEqual([]);
});
