import { expect, test } from '@jest/globals';
import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

/** Returns the arguments that Node.js would get in a container with this limit of memory. */
function argumentsWith(limit: string, options = ''): string {
  using folder = mkdtempDisposableSync(path.join(tmpdir(), 'sized-'));
  writeFileSync(path.join(folder.path, 'memory.max'), `${limit}\n`);
  const env = { PATH: process.env['PATH'], TRADEWIND_CGROUP: folder.path, NODE_OPTIONS: options };
  return execFileSync(path.join(import.meta.dirname, 'sized'), ['echo', 'main.ts'], { env, encoding: 'utf8' }).trim();
}

test.each([
  [256, 6],
  [512, 16],
  [16_384, 16],
])('a process with %i MB has a semi-space of %i MB', (megabytes, semiSpace) => {
  expect(argumentsWith(String(megabytes * 2 ** 20))).toBe(`--max-semi-space-size=${semiSpace} main.ts`);
});

test.each(['max', '9223372036854771712', ''])(
  'the limit "%s" leaves the choice to the size of the machine',
  (limit) => {
    expect(argumentsWith(limit)).toMatch(/^--max-semi-space-size=(6|16) main.ts$/);
  },
);

test('the choice of NODE_OPTIONS stays', () => {
  expect(argumentsWith(String(2 ** 30), '--max-semi-space-size=2')).toBe('main.ts');
});

test("the entry point of a project's image passes on variables with a dot or a hyphen in their names", () => {
  const root = path.resolve(import.meta.dirname, '../..');
  const recipe = readFileSync(path.join(root, 'platform/deploy/templates/Dockerfile.template'), 'utf8');
  const entryPoint = recipe.split('\n').findLast((line) => line.startsWith('ENTRYPOINT ')) ?? '';
  const words = JSON.parse(entryPoint.replace('ENTRYPOINT ', '')) as string[];
  const [program = '', ...args] = words.map((word) => word.replace('/app/.toolkit', root));
  const variables = { 'bank.url': 'https://bank.example', 'BANK-KEY': 'key' };
  const env = { PATH: `${path.dirname(process.execPath)}:${process.env['PATH']}`, ...variables };
  const printed = execFileSync(program, [...args, '--print', 'JSON.stringify(process.env)'], { env, encoding: 'utf8' });
  expect(JSON.parse(printed)).toMatchObject(variables);
});
