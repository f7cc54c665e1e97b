import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect, jest, test } from '@jest/globals';
import { testDatabase } from '../../test/harness/database.ts';
import { compileCache } from '../../test/harness/compile-cache.ts';

/** A test service with one slow route and a database, which prints its address. */
const PROGRAM = `
  import { openPostgresEventStore } from '@tradewind/event-store/postgres/store.ts';
  import { databaseConfig, processConfig } from './config.ts';
  import { runService } from './run.ts';
  import { z } from 'zod';
  await runService({
    name: 'toy', config: z.object({ ...processConfig, ...databaseConfig }),
    async open({ DATABASE_URL }, resources) {
      const store = await resources.openDatabase(DATABASE_URL, (url) => openPostgresEventStore({ url, topic: 't', name: 'toy', clock: resources.runtime.clock }));
      return {
        name: 'toy', routes: [], problems: {}, unreadyReasons: () => store.ping().then(() => []), start: async () => {}, stop: async () => console.log('stopped'),
        handler: async () => { await resources.runtime.clock.sleep(300); return { status: 200, headers: {}, body: 'slow' }; },
      };
    },
  }, process.env);
`;

jest.setTimeout(90_000);

const running: ChildProcess[] = [];
afterEach(() => {
  for (const each of running.splice(0)) each.kill('SIGKILL');
});

interface Played {
  child: ChildProcess;
  said: () => { out: string; err: string };
  ended: Promise<number | null>;
}

function play(env: Record<string, string>, ipc = false): Played {
  const child = spawn(process.execPath, ['--input-type=module', '-e', PROGRAM], {
    cwd: import.meta.dirname,
    env: { ...compileCache, LOG_LEVEL: 'info', PORT: '0', ADMIN_PORT: '0', ...env },
    stdio: ['ignore', 'pipe', 'pipe', ...(ipc ? ['ipc' as const] : [])],
  });
  running.push(child);
  const said = { out: '', err: '' };
  child.stdout?.on('data', (chunk: Buffer) => {
    said.out += chunk.toString();
  });
  child.stderr?.on('data', (chunk: Buffer) => {
    said.err += chunk.toString();
  });
  return { child, said: () => said, ended: once(child, 'exit').then(([code]) => code as number | null) };
}

async function listening({ said }: Played): Promise<string> {
  for (const end = Date.now() + 80_000; ; await sleep(20)) {
    const url = /"url":"([^"]+)"/.exec(said().err)?.[1];
    if (url) return url;
    if (Date.now() > end) throw new Error(`it does not listen: ${said().err}`);
  }
}

async function findFreePort(): Promise<number> {
  const probe = createServer().listen(0, '127.0.0.1');
  await once(probe, 'listening');
  const { port } = probe.address() as AddressInfo;
  await once(probe.close(), 'close');
  return port;
}

const answer = async (url: string) => {
  const response = await fetch(url);
  return [response.status, await response.text()];
};

test('after SIGTERM the process is unready, serves while it drains, finishes requests in flight, and stops the service', async () => {
  const { url: DATABASE_URL, drop } = await testDatabase();
  const toy = play({ DATABASE_URL, DRAIN_MS: '500' });
  const url = await listening(toy);
  expect(await answer(`${url}/health/ready`)).toEqual([200, '{"status":"ready"}']);
  toy.child.kill('SIGTERM');
  for (let status: unknown = 200; status === 200;) [status] = await answer(`${url}/health/ready`);
  expect(await answer(`${url}/health/ready`)).toEqual([503, '{"status":"unready","reasons":["draining"]}']);
  const last = await fetch(`${url}/anything`);
  expect([last.status, last.headers.get('connection'), await last.text()]).toEqual([200, 'close', 'slow']);
  expect(await toy.ended).toBe(0);
  expect(toy.said().out).toBe('stopped\n');
  await drop();
});

test('the admin port tells how the service is, and changes what it logs', async () => {
  const { url: DATABASE_URL, drop } = await testDatabase();
  const ADMIN_PORT = await findFreePort();
  const toy = play({ DATABASE_URL, ADMIN_PORT: String(ADMIN_PORT) });
  const url = await listening(toy);
  const admin = `http://127.0.0.1:${ADMIN_PORT}`;
  expect(await (await fetch(`${admin}/status`)).json()).toMatchObject({
    services: { toy: { ready: true, active: true, missing: [] } },
  });
  const changed = await fetch(`${admin}/log-levels`, { method: 'PUT', body: '{"level":"debug","seconds":60}' });
  expect(await changed.json()).toMatchObject({ services: { toy: { level: 'debug', usual: 'info' } } });
  // On the service's port, these paths belong to the service and not to the admin handler.
  for (const path of ['status', 'log-levels']) expect(await answer(`${url}/${path}`)).toEqual([200, 'slow']);
  await drop();
});

test('a readiness probe that prefers to wait is held while the service starts, and not once it is up', async () => {
  const { url, drop } = await testDatabase();
  const probe = async (port: number, headers = {}) => {
    const began = performance.now();
    const { status } = await fetch(`http://127.0.0.1:${port}/health/ready`, { headers });
    return { status, isHeld: performance.now() - began > 2_900 };
  };
  const ADMIN_PORT = await findFreePort();
  const stuck = play({ DATABASE_URL: 'postgres://me@127.0.0.1:1/toy', ADMIN_PORT: String(ADMIN_PORT) });
  while (!stuck.said().err.includes('"waiting"')) await sleep(20);
  expect(await probe(ADMIN_PORT)).toEqual({ status: 503, isHeld: false });
  expect(await probe(ADMIN_PORT, { prefer: 'wait=3' })).toEqual({ status: 503, isHeld: true });
  const other = await findFreePort();
  await listening(play({ DATABASE_URL: url, ADMIN_PORT: String(other) }));
  expect(await probe(other, { prefer: 'wait=3' })).toEqual({ status: 200, isHeld: false });
  await drop();
});

test('the process stops when its parent is gone', async () => {
  const { url: DATABASE_URL, drop } = await testDatabase();
  const toy = play({ DATABASE_URL }, true);
  await listening(toy);
  toy.child.disconnect();
  expect(await toy.ended).toBe(0);
  await drop();
});

test('settings that do not fit are one line, exit 2, and no value is shown', async () => {
  const toy = play({ PORT: 'hunter2', LOG_LEVEL: 'silent' });
  expect(await toy.ended).toBe(2);
  expect(toy.said().err).toBe('toy: PORT: must be a port; DATABASE_URL: is missing\n');
});

test('a server that refuses is one line and exit 2; one that does not answer is retried, then exit 1', async () => {
  const { url, drop } = await testDatabase();
  const unknown = play({ DATABASE_URL: url.replace(/\/test_\w+/, '/nowhere'), LOG_LEVEL: 'silent' });
  const away = play({
    DATABASE_URL: 'postgres://me:hunter2@127.0.0.1:1/toy',
    START_WITHIN_MS: '300',
    LOG_LEVEL: 'silent',
  });
  const stranger = new URL(url);
  [stranger.username, stranger.password] = ['stranger', 'hunter2'];
  const refused = play({ DATABASE_URL: stranger.href, LOG_LEVEL: 'debug' });
  expect(await Promise.all([unknown.ended, away.ended, refused.ended])).toEqual([2, 1, 2]);
  expect(refused.said().err).toMatch(/toy: PostgreSQL, database test_\w+ at .* as stranger: .*\n$/);
  expect([refused, away].filter(({ said }) => JSON.stringify(said()).includes('hunter2'))).toEqual([]);
  expect(unknown.said().err).toMatch(/^toy: PostgreSQL, database nowhere at .*does not exist\n$/);
  expect(away.said().err).toMatch(
    /^toy: PostgreSQL does not answer: .*database toy at 127\.0\.0\.1:1 as me: .*ECONNREFUSED.*\n$/,
  );
  await drop();
});

test('with ON_START_REFUSED=wait, a refusal is logged with its cause until the time is over, and then is exit 2', async () => {
  const { url, drop } = await testDatabase();
  const DATABASE_URL = url.replace(/\/test_\w+/, '/nowhere');
  const toy = play({ DATABASE_URL, ON_START_REFUSED: 'wait', START_WITHIN_MS: '3000' });
  expect(await toy.ended).toBe(2);
  expect(toy.said().err).toMatch(/"code":"server-refused","reason":"PostgreSQL, database nowhere .*"waiting"/);
  await drop();
});
