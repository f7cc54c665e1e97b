import { readFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { isSource, publicModules } from '../../scripts/public-modules.ts';
import { ROOT } from '../bed/versions.ts';
import { InstallFolder } from './install-folder.ts';

const project = new InstallFolder().useSharedInstall();
afterAll(() => project.remove());

/** Runs a program by a plain `node`, and returns the JSON that it prints. It must print no warning. */
function evaluate(file: string, program: string, ...flags: string[]): unknown {
  project.write(file, program);
  const { stdout, stderr } = project.spawn(process.execPath, [...flags, file]);
  expect(stderr).toBe('');
  return JSON.parse(stdout);
}

test('every public path loads by require and by import as one module, without a hook or TypeScript', () => {
  const paths = [...publicModules].flatMap(([name, file]) =>
    name.startsWith('tradewind') && isSource(file) ? name : [],
  );
  const program = `
    const modules = require('node:module');
    modules.register = modules.registerHooks = () => { throw new Error('a hook is installed'); };
    modules.syncBuiltinESMExports();
    (async () => {
      const twice = [];
      for (const name of ${JSON.stringify(paths)}) {
        const [required, imported] = [require(name), await import(name)];
        if (Object.keys(imported).some((key) => imported[key] !== required[key])) twice.push(name);
      }
      const { RequestFailed } = require('tradewind');
      if (RequestFailed !== require('tradewind/client').RequestFailed) twice.push('RequestFailed');
      console.log(JSON.stringify(twice));
    })();`;
  expect(evaluate('paths.cjs', program, '--no-experimental-strip-types')).toEqual([]);
});

test('a path that is not public is refused by name, by a plain node and by the command', () => {
  project.write('inner.ts', "import 'tradewind';\nimport 'tradewind/chassis/backoff.ts';");
  expect(project.spawn(process.execPath, ['inner.ts']).stderr).toContain(
    `Package subpath './chassis/backoff.ts' is not defined by "exports"`,
  );
  expect(project.spawn('node_modules/.bin/tradewind', ['simulate', 'inner.ts']).stderr).toMatch(
    /^tradewind: .*inner\.ts:2.*tradewind\/chassis\/backoff\.ts is not a public module: import from 'tradewind'.*\n$/,
  );
});

test("a plain node loads the shop's services, which a system names by their sources", () => {
  const program = `
    import { loadSystem } from './node_modules/tradewind/dist/packages/core/systems/load.js';
    console.log((await loadSystem('own-shop.mjs')).services.length);`;
  project.write(
    'own-shop.mjs',
    `import { system } from 'tradewind';
     import { shopWith } from 'tradewind/shop';
     export default system('own', { services: shopWith({}).services });`,
  );
  expect(evaluate('shop.mjs', program)).toBe(6);
});

test('the import and a declaration load no runtime', () => {
  const program = `
    const loaded = [];
    require('node:module').registerHooks({ load: (url, context, next) => (loaded.push(url), next(url, context)) });
    const hasRuntime = () => loaded.some((url) => /packages.core.[a-z]+.runtime./.test(url));
    const { answer, contract, z } = require('tradewind');
    const { Price } = contract('shows', { questions: { Price: { question: z.object({}), answer: z.int() } } });
    const part = answer(Price, { run: () => 1 });
    console.log(JSON.stringify([part.kind, hasRuntime()]));`;
  expect(evaluate('create.cjs', program)).toEqual(['answer', false]);
});

test.each([
  ['dist/packages/messages/contract.js', []],
  ['packages/messages/contract.ts', ['--enable-source-maps']],
])("a stack trace names the user's line, and the line of our source in %s", (file, flags) => {
  const program = `import { contract } from 'tradewind';
    try { contract('No Name' as string); } catch (error) { console.log(JSON.stringify((error as Error).stack)); }`;
  const stack = String(evaluate('fails.ts', program, ...flags));
  const [, line] = new RegExp(`node_modules/tradewind/${file}:(\\d+)`).exec(stack) ?? [];
  const source = readFileSync(path.join(ROOT, 'packages/messages/contract.ts'), 'utf8').split('\n');
  expect(source[Number(line) - 1]).toContain('checkName(');
  expect(stack).toContain('fails.ts:2:');
});

test.each([
  ['the import', ['--eval', "import('tradewind')"], ['acorn', 'croner', 'eslint-scope', 'zod']],
  ['--help', ['--help'], ['commander']],
])('%s loads no package that it does not use', (what, args, used) => {
  project.write('system.ts', "import 'tradewind';");
  project.write(
    'note-packages.cjs',
    `require('node:module').registerHooks({
       resolve(specifier, context, next) {
         if (/^(?!node:|file:|tradewind)[a-z@]/.test(specifier) && context.parentURL?.includes('/tradewind/')) console.error(specifier);
         return next(specifier, context);
       },
     });`,
  );
  const program = what === '--help' ? 'node_modules/.bin/tradewind' : process.execPath;
  const { stderr } = project.spawn('env', ['NODE_OPTIONS=--require ./note-packages.cjs', program, ...args]);
  expect([...new Set(stderr.trim().split('\n'))].sort()).toEqual(used);
});
