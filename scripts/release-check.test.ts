import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';

const read = (file: string) => readFileSync(new URL(file, import.meta.url), 'utf8');
const [promises = '', places = ''] = read('../docs/evidence/delivery.md').split('## Where these tests run');
const rows = [...places.matchAll(/^\| (.+) \| `(soak|release)[a-z-]*` \| (.+) \|$/gm)];

test('each test of a promise that needs a check of its own is listed with one', () => {
  const listed = rows.flatMap(([, paths = '']) => paths.replaceAll('`', '').split(', '));
  const linked = promises.match(/(?<=\]\(\.\.\/\.\.\/)(e2e|compat|bench)\/[^)]+\.ts/g)!;
  expect(linked.filter((file) => !listed.some((start) => file.startsWith(start)))).toEqual([]);
});

test.each(rows.map(([, , suite = '', checks = '']) => [suite, checks]))('%s runs %s', (suite, checks) => {
  const script = read('./release-check')
    .match(new RegExp(`^\\w+_${suite}\\(\\) \\{.*?^\\}`, 'gms'))!
    .join('\n');
  const experiments = script.match(/(?<=experiments ).+/g)!.flatMap((line) => line.split(' '));
  const names = [...script.match(/(?<=check ')[^']+/g)!, ...experiments.map((name) => `the experiment ${name}`)];
  expect(names).toEqual(expect.arrayContaining(checks.split(', ')));
});
