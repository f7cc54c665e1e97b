import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { expect, test } from '@jest/globals';
import { assertPortAvailable, findFreePorts } from './ports.ts';

test('free ports are distinct, and below those that the system gives to outgoing connections', async () => {
  const ports = await findFreePorts(20);
  expect(new Set(ports).size).toBe(20);
  expect(Math.max(...ports)).toBeLessThan(32_768);
});

test('a port on which a server listens is refused in one line', async () => {
  const server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  await expect(assertPortAvailable((server.address() as AddressInfo).port)).rejects.toThrow(
    'choose another with PORT=',
  );
  server.close();
});
