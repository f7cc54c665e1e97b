import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { execFileSync } from 'node:child_process';
import { cpSync, globSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { findProjectImports } from './project-imports.ts';

const root = realpathSync(mkdtempSync(path.join(tmpdir(), 'bundle-')));
const FILES = {
  'package.json': '{ "type": "module" }',
  'lib/refusal.ts': [
    'interface Reason {',
    '  code: string;',
    '}',
    'export class Refusal extends Error {}',
    'export function refuse({ code }: Reason): never {',
    '  throw new Refusal(code);',
    '}',
  ].join('\n'),
  'lib/store/migrate.ts': [
    "import { readFileSync } from 'node:fs';",
    'type Text = string;',
    "export const advice: Text = 'write import.meta.dirname';",
    "export const read = (name: Text) => readFileSync(new URL(name, import.meta.url), 'utf8');",
    'export const here = () => new Error().stack;',
  ].join('\n'),
  'lib/store/001.sql': 'create table rooms',
  'program/main.ts': `
    import { METHODS } from 'node:http';
    import counter from 'counter';
    import { Refusal } from '../lib/refusal.ts';
    const { advice, read, here } = await import('../lib/store/migrate.ts');
    const own = await import(process.argv[2]);
    try {
      own.decide();
    } catch (error) {
      const found = { advice, sql: read('001.sql'), here: here(), stack: error.stack };
      found.http = [METHODS.includes('GET'), process.moduleLoadList.some((name) => name.includes('undici'))];
      console.log(JSON.stringify({ ...found, isRefusal: error instanceof Refusal, isOneCopy: own.counter === counter }));
    }`,
  'project/service.ts': [
    "import { refuse } from '../lib/refusal.ts';",
    "export { default as counter } from 'counter';",
    "export const decide = () => refuse({ code: 'full' });",
  ].join('\n'),
  'project/lazy.js': "await import('tradewind/shop'); require('@scope/name/deep.js');",
  'project/node_modules/plugin/package.json': '{ "peerDependencies": { "tradewind": "*" } }',
  'project/node_modules/plugin/index.js': "import 'tradewind/log/port.ts';",
  'project/node_modules/other/package.json': '{}',
  'project/node_modules/other/index.js': "import 'express';",
  'node_modules/counter/index.js': 'module.exports = { count: 0 };',
};

const node = (args: string[], env = {}) =>
  execFileSync(process.execPath, args, { cwd: root, encoding: 'utf8', env: { ...env } });
let printed: Record<string, unknown>;

beforeAll(() => {
  for (const [file, text] of Object.entries(FILES)) {
    mkdirSync(path.dirname(path.join(root, file)), { recursive: true });
    writeFileSync(path.join(root, file), text);
  }
  cpSync(import.meta.dirname, path.join(root, 'platform/bundle'), { recursive: true });
  symlinkSync(path.join(import.meta.dirname, '../../node_modules/esbuild'), path.join(root, 'node_modules/esbuild'));
  node(['platform/bundle/main.ts', 'sample', 'program/main.ts', '--project', 'project', '--', 'lib/refusal.ts']);
  rmSync(path.join(root, 'lib/store/migrate.ts'));
  printed = JSON.parse(node(['program/main.ts', path.join(root, 'project/service.ts')])) as typeof printed;
}, 60_000);
afterAll(() => rmSync(root, { recursive: true }));

test('a program runs by its old path without its sources, and a module finds the files beside it', () => {
  expect(printed).toMatchObject({ sql: 'create table rooms', advice: 'write import.meta.dirname' });
});

test('stack traces name the lines of the sources, inside the bundle and outside', () => {
  expect(String(printed.stack).split('\n').slice(0, 3)).toEqual([
    'Error: full',
    `    at refuse (file://${root}/lib/refusal.ts:6:9)`,
    expect.stringContaining(`file://${root}/project/service.ts:3:`),
  ]);
  expect(printed.here).toContain(`file://${root}/lib/store/migrate.ts:5:27`);
});

test("an import of node:http works, and does not load Node's fetch", () => {
  expect(printed.http).toEqual([true, false]);
});

test("a project's code gets the same classes and packages as the bundle", () => {
  expect(printed).toMatchObject({ isRefusal: true, isOneCopy: true });
});

test('the compile cache is filled with every chunk, and no program runs for it', () => {
  expect(node(['platform/.bundles/sample/compile.mjs'], { NODE_COMPILE_CACHE: 'cache' })).toBe('');
  const maps = globSync('platform/.bundles/sample/*.map', { cwd: root });
  expect(globSync('cache/*/*', { cwd: root }).length).toBeGreaterThan(maps.length);
});

test("a project's imports include those of its dependencies that extend Tradewind, and of no others", () => {
  expect(findProjectImports(path.join(root, 'project'))).toEqual({
    toolkit: ['tradewind/log/port.ts', 'tradewind/shop'],
    packages: ['@scope/name', 'counter'],
  });
});
