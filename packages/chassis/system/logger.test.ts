import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, test } from '@jest/globals';
import { systemLogger } from './logger.ts';

const logging = (level: string) => `
  import { systemLogger } from '@tradewind/chassis/system/logger.ts';
  const logger = systemLogger({ level: '${level}', service: 'orders' });
  logger.info({ order: 'o-1' }, 'placed');
  process.kill(process.pid, 'SIGKILL');
`;

/** Runs a process that logs and is then killed, and returns its output. */
function run(level: string): Promise<{ stdout: string; stderr: string }> {
  return execute(logging(level));
}

/** Runs a program whose files cannot grow. */
function execute(code: string): Promise<{ stdout: string; stderr: string }> {
  return new Promise((resolve) => {
    execFile(
      'sh',
      ['-c', 'ulimit -f 0 && exec "$@"', 'sh', process.execPath, '--input-type=module', '-e', code],
      { cwd: import.meta.dirname },
      (_, stdout, stderr) => resolve({ stdout, stderr }),
    );
  });
}

test('lines are JSON on standard error, and none is lost after kill -9', async () => {
  const { stdout, stderr } = await run('info');
  expect(stdout).toBe('');
  expect(JSON.parse(stderr)).toMatchObject({ msg: 'placed', service: 'orders', order: 'o-1' });
});

test('a process continues if its log cannot be written, as on a full disk', async () => {
  const file = path.join(mkdtempSync(path.join(tmpdir(), 'logger-')), 'log');
  const code = `
    import { systemLogger } from '@tradewind/chassis/system/logger.ts';
    const logger = systemLogger({ file: ${JSON.stringify(file)} });
    for (let n = 0; n < 3; n += 1) logger.error('lost');
    setTimeout(() => process.stdout.write('went on'), 50);
  `;
  const { stdout, stderr } = await execute(code);
  expect({ stdout, stderr, logged: readFileSync(file, 'utf8') }).toEqual({ stdout: 'went on', stderr: '', logged: '' });
  rmSync(path.dirname(file), { recursive: true });
});

test('lines below the level are left out', async () => {
  expect((await run('warn')).stderr).toBe('');
});

test('a bounded file and the one before it have the newest lines, without a gap, also across restarts', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'logger-'));
  const file = path.join(folder, 'platform.log');
  for (let start = 0; start < 100; start += 5) {
    const logger = systemLogger({ file, maxFileBytes: 1_000 });
    for (let n = start; n < start + 5; n += 1) logger.info({ n }, 'counted');
  }
  const texts = [`${file}.1`, file].map((each) => readFileSync(each, 'utf8'));
  expect(readdirSync(folder)).toHaveLength(2);
  rmSync(folder, { recursive: true });
  const kept = [...texts.join('').matchAll(/"n":(\d+)/g)].map(([, n]) => Number(n));
  expect(kept).toEqual(kept.map((_, at) => 100 - kept.length + at));
  expect(texts.map(({ length }) => length > 0 && length < 1_100)).toEqual([true, true]);
});
