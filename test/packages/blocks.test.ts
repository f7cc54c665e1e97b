import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { publicModules } from '../../scripts/public-modules.ts';
import { BLOCKS, exampleIn, installBlocks } from './blocks.ts';
import { InstallFolder } from './install-folder.ts';

const examples = new Map(BLOCKS.map((name) => [name, exampleIn(name)]));
const modules = [...publicModules.keys()].filter((name) => name.startsWith('@tradewind/'));

let elsewhere: InstallFolder;
beforeAll(() => {
  elsewhere = new InstallFolder();
  installBlocks(elsewhere);
  elsewhere.write('all.ts', modules.map((name) => `import '${name}';`).join('\n'));
  for (const [name, example] of examples) elsewhere.write(`${name}.ts`, example);
});
afterAll(() => elsewhere.remove());

test("the READMEs' examples fit the packages' types", () => {
  const options = ['--strict', '--module', 'nodenext', '--target', 'es2024', '--types', 'node'];
  expect(elsewhere.typeErrors(...options, 'all.ts', ...BLOCKS.map((name) => `${name}.ts`))).toEqual([]);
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
