import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { loadSystem } from '@tradewind/core/systems/load.ts';
import { Launched } from '@tradewind/run/os/launch.ts';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import { startEmbedded } from '@tradewind/run/start/start.ts';
import { embed } from 'tradewind';
import { createFolder } from '../../test/bed/bed.ts';
import { testDatabase } from '../../test/harness/database.ts';
import { BODY_LIMIT, PATH, sign } from '../../test/systems/postroom/system.ts';

const FILE = path.join(import.meta.dirname, '../../test/systems/postroom/system.ts');
const COMMAND = path.join(import.meta.dirname, '../../platform/cli/tradewind');

const cleanUps: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
});

async function newDatabase(): Promise<string> {
  const { url, drop } = await testDatabase();
  cleanUps.push(drop);
  return url;
}

/** Each topology returns the URL under which its routes are. */
const TOPOLOGIES: Record<string, () => Promise<string>> = {
  async 'serve, under a prefix'() {
    const [port] = await findFreePorts(1);
    const own = { DATABASE_URL: await newDatabase(), HOST: '127.0.0.1', PORT: String(port), PATH_PREFIX: '/api' };
    const serving = new Launched(COMMAND, ['serve', FILE], { env: { PATH: process.env.PATH, ...own } });
    cleanUps.push(() => serving.stop('SIGKILL'));
    const url = `http://127.0.0.1:${port}/api`;
    await serving.waitUntil(
      'it is ready',
      async () => (await fetch(`${url}/health/ready`).catch(() => undefined))?.ok === true,
    );
    return url;
  },
  async 'an application'() {
    const embedded = await embed(FILE, { databaseUrl: await newDatabase(), env: { LOG_LEVEL: 'silent' } });
    const server = createServer(embedded.handler({ prefix: '/api', caller: () => undefined }));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    cleanUps.push(embedded.stop, () => server.close().closeAllConnections());
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}/api`;
  },
  'start, in one process': () => start(),
  'start, with a process for each service': () => start({ gateway: 1, postroom: 1 }),
};

async function start(replicas?: Record<string, number>): Promise<string> {
  const data = createFolder('test');
  const options = { port: 0, data, say: () => undefined, logLevel: 'silent' as const, ...(replicas && { replicas }) };
  const platform = await startEmbedded({ system: await loadSystem(FILE), ...options });
  cleanUps.push(
    () => rmSync(data, { recursive: true }),
    () => platform.stop(),
  );
  return platform.origin;
}

/** Posts as curl does with a large body: it is sent only after `100 Continue`. */
function post(url: string, body: string): Promise<number | undefined> {
  const json = { 'content-type': 'application/json', 'content-length': body.length, 'idempotency-key': randomUUID() };
  const headers = { ...json, ...sign(body), expect: '100-continue' };
  return new Promise((resolve, reject) => {
    const sent = request(url, { method: 'POST', headers, agent: false }, (answer) =>
      resolve(answer.resume().statusCode),
    );
    sent.on('error', reject).on('continue', () => sent.end(body));
  });
}

test.each(Object.entries(TOPOLOGIES))(
  'each route has its own body limit: %s',
  async (_, open) => {
    const url = await open();
    const letter = (length: number) => JSON.stringify({ mailId: 'a', text: 'x'.repeat(length) });
    const batch = (length: number) => '{"notices":[{"id":"1","mailId":"a","says":["Open"]}]}'.padEnd(length);
    expect({
      fullBatch: await post(url + PATH, batch(BODY_LIMIT)),
      largerBatch: await post(url + PATH, batch(BODY_LIMIT + 1)),
      letter: await post(`${url}/letters`, letter(500_000)),
      letterBeyondAnEvent: await post(`${url}/letters`, letter(1_000_000)),
      postcard: await post(`${url}/postcards`, letter(150_000)),
    }).toEqual({ fullBatch: 200, largerBatch: 413, letter: 200, letterBeyondAnEvent: 413, postcard: 413 });
  },
  90_000,
);
