import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { upstream } from '@tradewind/core/programs/upstream.ts';
import { poll } from '../../../test/harness/wait-until.ts';
import { withPrograms } from './run.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'programs '));
afterAll(() => rmSync(folder, { recursive: true }));
writeFileSync(
  path.join(folder, 'app.cjs'),
  `const { env, pid } = process;
  require('http').createServer((_, response) => response.end(JSON.stringify({ ...env, pid }))).listen(env.PORT, env.HOST);`,
);

function start(command: string, env: Record<string, string> = {}) {
  const upstreams = ['one', 'two'].map((name) => upstream(name, { roles: [], shared: true, start: command }));
  const file = path.join(folder, 'system.ts');
  const system = { kind: 'system' as const, name: 'pair', services: [], upstreams, file, serviceFiles: new Map() };
  return withPrograms({ system, port: 0, folder, env, say: () => undefined }, async (given) => ({
    ...given,
    stop: async () => undefined,
  }));
}

test('a program gets its own secret and no other, is started again after a kill, and ends with all that it has started', async () => {
  const { env, port, stop } = await start(`"${process.execPath}" app.cjs; true`, { CALLERS_SECRET: 'ours' });
  const ask = () =>
    fetch(env['TWO_PROGRAM_URL']!)
      .then((answer) => answer.json() as Promise<{ pid: number }>)
      .catch(() => undefined);
  const first = (await ask())!;
  expect(first).toMatchObject({
    TRADEWIND_SECRET: env['TWO_PROGRAM_SECRET'],
    TRADEWIND_URL: `http://127.0.0.1:${port}`,
  });
  for (const secret of ['ours', env['ONE_PROGRAM_SECRET']]) expect(Object.values(first)).not.toContain(secret);
  process.kill(first.pid, 'SIGKILL');
  expect((await poll('the restart', ask)).pid).not.toBe(first.pid);
  await stop();
  expect(await ask()).toBeUndefined();
});

test('a command that fails is named with its error, unless an address takes its place', async () => {
  const [command, url] = [`"${process.execPath}" missing.js`, 'http://127.0.0.1:1'];
  await expect(start(command)).rejects.toThrow(/has ended with 1: Error: Cannot find module/);
  await expect(start(command, { ONE_PROGRAM_URL: url, TWO_PROGRAM_URL: url })).resolves.toMatchObject({ port: 0 });
});
