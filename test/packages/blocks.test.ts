import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { publicModules } from '../../scripts/public-modules.ts';
import { ROOT } from '../bed/versions.ts';
import { InstallFolder } from './install-folder.ts';

const blocks = ['messages', 'log', 'tasks', 'event-store', 'chassis', 'resilience'];
const read = (...names: string[]) => readFileSync(path.join(ROOT, ...names), 'utf8');
const examples = new Map(blocks.map((name) => [name, exampleIn(`packages/${name}`)]));
const modules = [...publicModules.keys()].filter((name) => name.startsWith('@tradewind/'));

let elsewhere: InstallFolder;
beforeAll(() => {
  elsewhere = new InstallFolder();
  execFileSync('make', ['packages', `INTO=${elsewhere.folder}`], { cwd: ROOT, stdio: 'inherit' });
  elsewhere.install(...elsewhere.tarballs('*'));
  elsewhere.write('all.ts', modules.map((name) => `import '${name}';`).join('\n'));
  for (const [name, example] of examples) elsewhere.write(`${name}.ts`, example);
});
afterAll(() => elsewhere.remove());

function exampleIn(folder: string): string {
  const [, example] = /^```ts\n(.*?)^```$/ms.exec(read(folder, 'README.md')) ?? [];
  if (example === undefined) throw new Error(`the README of ${folder} has no example`);
  return example;
}

test("the READMEs' examples fit the packages' types", () => {
  const options = ['--strict', '--module', 'nodenext', '--target', 'es2024', '--types', 'node'];
  expect(elsewhere.typeErrors(...options, 'all.ts', ...blocks.map((name) => `${name}.ts`))).toEqual([]);
});

test.each([...examples])('the example of %s prints what its comments say', (name, example) => {
  const said = [...example.matchAll(/(?:^|; )\/\/ (.*)$/gm)].map(([, line]) => line);
  expect(said).not.toEqual([]);
  expect(elsewhere.runSync(process.execPath, `${name}.ts`).trimEnd().split('\n')).toEqual(said);
});

test('each public module loads, and no other can be imported', () => {
  expect(elsewhere.runSync(process.execPath, 'all.ts')).toBe('');
  const { stderr } = elsewhere.spawn(process.execPath, ['--import', '@tradewind/chassis/keyed-queue.js', '--eval', '']);
  expect(stderr).toContain(`Package subpath './keyed-queue.js' is not defined by "exports"`);
});
