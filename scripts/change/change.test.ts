import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { chooseLinted, chooseTests, LIMITS, SEARCHING_TESTS } from './choose.ts';
import { findBase, listChanged, listFiles } from './git.ts';
import { findReachedTests } from './reach.ts';
import { findReferences } from './references.ts';

const TEXTS: Record<string, string> = {
  'lib/index.ts': "export { open } from '@sample/store/open.ts';",
  'lib/shape.ts': '',
  'lib/index.test.ts': "import { open } from 'sample';\nimport type {\n  Shape,\n} from './shape.ts';",
  'store/open.ts': "import './gone.ts';\nconst folder = new URL('tables', import.meta.url);",
  'store/open.test.ts': "import { open } from './open.ts';",
  'store/tables/001.sql': '',
  'store/snapshots/open.snap': '',
  'tool/launch': 'exec node "$root/tool/main.ts"',
  'tool/main.ts': '',
  'tool/launch.test.ts': 'spawn(`${ROOT}/tool/launch`);',
  'pages/read.md': '',
  'pages/unread.md': '',
  'pages/read.test.ts': "read('pages/read.md');",
  'samples/one.yaml': '',
  'test/samples.test.ts': "globSync('samples/*.yaml');",
  'charts/one/templates/pod.yaml': '',
  'charts/other/render.test.ts': '',
};
const files = Object.keys(TEXTS);
const references = findReferences({
  files: [...files, 'store/gone.ts'],
  read: (file) => TEXTS[file] ?? '',
  names: new Map([
    ['sample', 'lib/index.ts'],
    ['@sample/store', 'store'],
  ]),
});
const reach = (changed: string) => findReachedTests([changed], files, references).map(({ file }) => file);

test.each([
  ['a module, by a public name too', 'store/open.ts', ['store/open.test.ts', 'lib/index.test.ts']],
  ['a deleted module', 'store/gone.ts', ['store/open.test.ts', 'lib/index.test.ts']],
  ['a migration', 'store/tables/001.sql', ['store/open.test.ts', 'lib/index.test.ts']],
  ['a program behind a shell script', 'tool/main.ts', ['tool/launch.test.ts']],
  ['a page that a test reads', 'pages/read.md', ['pages/read.test.ts']],
  ['a file that a pattern matches', 'samples/one.yaml', ['test/samples.test.ts']],
  ['a chart', 'charts/one/templates/pod.yaml', ['charts/other/render.test.ts']],
  ['data that nothing names', 'store/snapshots/open.snap', ['store/open.test.ts']],
  ['another page', 'pages/unread.md', []],
  ['types', 'lib/shape.ts', []],
])('a change of %s reaches its tests, the nearest first', (_, changed, tests) => {
  expect(reach(changed)).toEqual(tests);
});

test('a change of the dependencies reaches all tests', () => {
  expect(reach('package-lock.json')).toEqual(files.filter((file) => file.endsWith('.test.ts')));
});

test('the importers of a type and of a deleted module are linted', () => {
  expect(chooseLinted(['lib/shape.ts', 'store/gone.ts', 'pages/read.md'], new Set(files), references, false)).toEqual([
    'lib/shape.ts',
    'lib/index.test.ts',
    'store/open.ts',
  ]);
});

test('of too many tests, the changed and the nearest ones run, unless all are asked for', () => {
  const quick = Array.from({ length: LIMITS.quickTests + 10 }, (_, n) => `quick-${n}`);
  const targets = { quick: new Set(quick), slow: new Set(['changed', 'far']), scenarios: new Set(['near']) };
  const reached = [
    { file: 'changed', steps: 0 },
    { file: 'needs-docker', steps: 0 },
    { file: 'near', steps: 1 },
    ...[...quick, 'far'].map((file) => ({ file, steps: 2 })),
  ];
  expect(chooseTests(reached, targets, false)).toEqual(['changed', ...quick.slice(0, LIMITS.quickTests), 'near']);
  expect(chooseTests(reached, targets, true)).toEqual(['changed', 'near', ...quick, 'far']);
});

test('the tests that search the repository exist, and run although a change reaches no test', () => {
  const present = SEARCHING_TESTS.filter((file) => existsSync(path.join(import.meta.dirname, '../..', file)));
  const targets = { quick: new Set(present), slow: new Set<string>(), scenarios: new Set<string>() };
  expect(chooseTests([], targets, false)).toEqual(SEARCHING_TESTS);
});

const root = mkdtempSync(path.join(tmpdir(), 'tradewind-change-'));
afterAll(() => rmSync(root, { recursive: true }));

test("a change is a branch's commits and all that is not committed, unless BASE names another start", () => {
  const env = { PATH: process.env.PATH, GIT_CONFIG_NOSYSTEM: '1' };
  const git = (line: string) =>
    execFileSync('git', `-c user.name=A -c user.email=a@example.org ${line}`.split(' '), { cwd: root, env });
  const write = (file: string, text = file) => writeFileSync(path.join(root, file), text);
  git('init --quiet --initial-branch main');
  for (const file of ['edited', 'moved', 'same']) write(file);
  git('add .');
  git('commit --message Begin');
  git('switch --quiet --create work');
  git('mv moved renamed');
  git('commit --message Rename');
  write('edited', 'again');
  write('new ü');
  rmSync(path.join(root, 'same'));

  expect(listChanged(root, findBase(root))).toEqual(['edited', 'moved', 'new ü', 'renamed', 'same']);
  expect(listChanged(root, findBase(root, 'HEAD'))).toEqual(['edited', 'new ü', 'same']);
  expect(listFiles(root).sort()).toEqual(['edited', 'new ü', 'renamed']);
  expect(() => findBase(root, 'nowhere')).toThrow('BASE=nowhere names no commit');
});
