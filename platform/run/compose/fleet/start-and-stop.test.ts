import { devNull } from 'node:os';
import { setImmediate } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { findFreePorts } from '../../os/ports.ts';
import { ServiceProcess } from './service-process.ts';
import { startAll, stopAll } from './start-and-stop.ts';

const RESTORED = "to.writeHead(503).end('run tradewind recover')";

test.each([
  ['is not waited for if all services need a recovery', RESTORED, Infinity, false],
  ['is waited for if one service is ready', 'to.end()', 3, true],
])('the gateway %s', async (_, rooms, refusals, isReady) => {
  const answers = { rooms, bookings: RESTORED, gateway: `to.writeHead(++asked > ${refusals} ? 200 : 503).end()` };
  const ports = await findFreePorts(3);
  const processes = Object.entries(answers).map(([name, answer], at) => {
    const url = `http://127.0.0.1:${ports[at]}`;
    const program = [
      '--eval',
      `let asked = 0; http.createServer((_, to) => ${answer}).listen(${ports[at]}, '127.0.0.1')`,
    ];
    return new ServiceProcess({
      service: name,
      name,
      url,
      admin: url,
      env: {},
      log: devNull,
      program,
      say: () => undefined,
    });
  });
  try {
    await startAll(processes);
    expect(await processes.at(-1)?.isReady()).toBe(isReady);
  } finally {
    await stopAll(processes);
  }
});

test('of many processes only a few start at once, and a stop keeps the others from starting', async () => {
  const url = `http://127.0.0.1:${(await findFreePorts(1))[0]}`;
  const options = { url, admin: url, env: {}, log: devNull, program: ['--eval', 'process.on("message", () => {})'] };
  const names = Array.from({ length: 20 }, (_, at) => `desk${at}`);
  const processes = names.map((name) => new ServiceProcess({ ...options, service: name, name, say: () => undefined }));
  const starting = startAll(processes).catch((error: Error) => error.message);
  await setImmediate();
  expect(processes.filter(({ isWanted }) => isWanted)).toHaveLength(6);
  await stopAll(processes);
  expect(await starting).toBe('the start was cancelled');
  expect(processes.filter(({ isWanted }) => isWanted)).toHaveLength(0);
});
