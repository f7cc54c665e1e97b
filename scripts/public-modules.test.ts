import { existsSync, globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from '@jest/globals';
import { ROOT } from './emitter.ts';
import { publicModules, toPackageFields } from './public-modules.ts';

const pages = globSync('**/*.md', { cwd: ROOT, exclude: ['**/node_modules', '.*', 'site/dist', 'CHANGELOG.md'] });
const manual = pages.map((page) => readFileSync(path.join(ROOT, page), 'utf8')).join('\n');
const shown = new Set(manual.match(/(?<=[`'])@?tradewind(\/[\w./-]+)?(?=[`'])/g));

test('each public name has a file', () => {
  expect([...publicModules].filter(([, file]) => !existsSync(path.join(ROOT, file)))).toEqual([]);
});

test('the manual shows each public name', () => {
  expect([...publicModules.keys()].filter((name) => !shown.has(name))).toEqual([]);
});

test('each module that the manual shows is public', () => {
  const modules = [...shown].filter((name) => /^(tradewind\/.+\.ts|@tradewind\/.+\.js)$/.test(name));
  expect(modules.filter((name) => !publicModules.has(name))).toEqual([]);
});

test('the list is short, and the exports have no wildcard', () => {
  expect(publicModules.size).toBeLessThan(70);
  expect(JSON.stringify(toPackageFields())).not.toContain('*');
});
