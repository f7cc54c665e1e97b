import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { readHolder } from './holder.ts';
import { compileCache } from '../../../test/harness/compile-cache.ts';

jest.setTimeout(60_000);

/** A plain Node.js server that answers with its process id, and finishes its requests after SIGTERM. */
const PROGRAM = `
  import { createServer } from 'node:http';
  import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
  import { SharedPort } from './shared-port.ts';
  const logger = { info() {}, warn() {} };
  const server = createServer((_, response) => response.end(String(process.pid)));
  const port = new SharedPort({ port: Number(process.env.PORT), host: '127.0.0.1', file: process.env.FILE, clock, logger });
  process.once('SIGTERM', () => { server.close(() => process.exit(0)); port.leave(); });
  process.send('ready');
  await port.take(server);
`;

let folder: string;
let port: number;
const running: ChildProcess[] = [];
beforeEach(async () => {
  folder = mkdtempSync(path.join(tmpdir(), 'tradewind-port-'));
  const probe = createServer().listen(0, '127.0.0.1');
  await once(probe, 'listening');
  port = (probe.address() as AddressInfo).port;
  await once(probe.close(), 'close');
});
afterEach(() => {
  for (const each of running.splice(0)) each.kill('SIGKILL');
  rmSync(folder, { recursive: true });
});

const file = () => path.join(folder, 'holder.json');

async function play(): Promise<ChildProcess> {
  const child = spawn(process.execPath, ['--input-type=module', '-e', PROGRAM], {
    cwd: import.meta.dirname,
    env: { ...compileCache, PORT: String(port), FILE: file() },
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
  });
  running.push(child);
  await once(child, 'message');
  return child;
}

async function ask(): Promise<number> {
  const answer = await fetch(`http://127.0.0.1:${port}`, { headers: { connection: 'close' } }).catch(() => undefined);
  return Number(await answer?.text());
}
const serves = ({ pid }: ChildProcess) => waitUntil(`process ${pid} serves`, async () => (await ask()) === pid);

test('whether the holder is killed, hangs or stops, the next one takes the port; a hung one is dead first', async () => {
  const first = await play();
  await serves(first);
  const second = await play();
  expect(await ask()).toBe(first.pid);
  first.kill('SIGKILL');
  await serves(second);
  const third = await play();
  const hungEnds = once(second, 'exit');
  second.kill('SIGSTOP');
  await serves(third);
  expect(await hungEnds).toEqual([null, 'SIGKILL']);
  const fourth = await play();
  const stoppedEnds = once(third, 'exit');
  third.kill('SIGTERM');
  await serves(fourth);
  expect(await stoppedEnds).toEqual([0, null]);
  expect(readHolder(file())?.pid).toBe(fourth.pid);
});

test('a holder that hung before the next one came is killed as well', async () => {
  const first = await play();
  await serves(first);
  first.kill('SIGSTOP');
  await serves(await play());
  expect(first.signalCode).toBe('SIGKILL');
});

test('a process is let live whose id was another one of the holder, and one that waits can be stopped', async () => {
  const first = await play();
  await serves(first);
  writeFileSync(file(), JSON.stringify({ ...readHolder(file()), startedAt: '1' }));
  first.kill('SIGSTOP');
  const waiting = await play();
  await sleep(1_000);
  expect(first.signalCode).toBeNull();
  waiting.kill('SIGTERM');
  expect(await once(waiting, 'exit')).toEqual([0, null]);
});

test('a process that cannot say that it holds the port serves all the same, and no other is taken for it', async () => {
  const first = await play();
  await serves(first);
  const second = await play();
  mkdirSync(`${file()}.${second.pid}`); // A folder in the place of its temporary file makes the write fail.
  first.kill('SIGTERM');
  await serves(second);
  expect(readHolder(file())).toBeUndefined();
});

test('a process that stands by for long keeps nothing of each check', async () => {
  const program = `
    import { createServer } from 'node:net';
    import { setImmediate as nextTurn } from 'node:timers/promises';
    import { systemClock } from '@tradewind/chassis/system/clock.ts';
    import { SharedPort } from './shared-port.ts';
    let checks = 0;
    const clock = { ...systemClock, sleep: () => { checks += 1; return nextTurn(); } };
    const logger = { info() {}, warn() {} };
    const open = () => new SharedPort({ port: ${port}, host: '127.0.0.1', file: process.env.FILE, clock, logger });
    await open().take(createServer());
    void open().take(createServer());
    const heapAfter = async (count) => {
      while (checks < count) await nextTurn();
      gc();
      return process.getBuiltinModule('node:v8').getHeapStatistics().used_heap_size;
    };
    const before = await heapAfter(1_000);
    console.log((await heapAfter(6_000) - before) / 5_000);
    process.exit(0);
  `;
  const { stdout } = await promisify(execFile)(
    process.execPath,
    ['--expose-gc', '--input-type=module', '-e', program],
    { cwd: import.meta.dirname, env: { FILE: file() } },
  );
  expect(Number(stdout)).toBeLessThan(100);
});
