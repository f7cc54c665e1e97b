import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { Cache, CacheBudget } from './cache.ts';
import { sizeOf } from './size.ts';

const text = (bytes: number) => 'x'.repeat(bytes);
const keysOf = (cache: Cache<unknown>, keys: string[]) => keys.filter((key) => cache.has(key));

test('a cache drops the entries that were set longest ago, once they exceed its bytes', () => {
  const cache = new Cache(new CacheBudget(35_000));
  for (const key of ['a', 'b', 'c', 'a', 'd']) cache.set(key, text(10_000));
  expect(keysOf(cache, ['a', 'b', 'c', 'd'])).toEqual(['a', 'c', 'd']);
});

test('of the caches that share a budget, the largest gives way', () => {
  const budget = new CacheBudget(100_000);
  const [large, small] = [new Cache(budget), new Cache(budget)];
  small.set('first', text(100));
  for (let n = 0; n < 100; n += 1) large.set(`k${n}`, text(10_000));
  small.set('second', text(20_000));
  expect(keysOf(small, ['first', 'second'])).toEqual(['first', 'second']);
  expect(large.bytes + small.bytes).toBeLessThanOrEqual(100_000);
  large.clear();
  small.set('third', text(40_000));
  expect(keysOf(small, ['first', 'second', 'third'])).toEqual(['first', 'second', 'third']);
});

test('a value beyond the budget stays beside small ones, until others of its size come', () => {
  const cache = new Cache(new CacheBudget(10_000));
  cache.set('huge', text(50_000));
  cache.set('small', 1);
  expect(keysOf(cache, ['huge', 'small'])).toEqual(['huge', 'small']);
  cache.set('next', text(50_000));
  expect(keysOf(cache, ['huge', 'next'])).toEqual(['next']);
});

test.each([
  ['a text', text(100_000)],
  ['a text of wide characters', '語'.repeat(50_000)],
  ['nested objects', { list: [{ text: text(100_000) }] }],
  ['a Map', new Map([[text(50_000), new Set(['y'.repeat(50_000)])]])],
  ['bytes', new Uint8Array(100_000)],
  ['numbers', Array.from({ length: 12_500 }, (_, n) => n)],
])('the size of %s is about the memory that it holds', (_, value) => {
  expect(Math.round(sizeOf(value) / 1_000)).toBe(100);
});

test('an object within itself counts once', () => {
  const looped: Record<string, unknown> = { text: text(100_000) };
  looped['self'] = looped;
  expect(Math.round(sizeOf(looped) / 1_000)).toBe(100);
});

test.each<[string, (list: object[]) => object[]]>([
  ['longer', (list) => [...list, { text: text(9_000) }]],
  ['shorter', (list) => list.slice(0, 300)],
  ['shifted', (list) => list.slice(1)],
  ['changed', (list) => list.with(5, { text: text(9_000) })],
])('a list that is %s has the same size, whether or not the former one is known', (_, change) => {
  const former = { list: Array.from({ length: 500 }, (__, n) => ({ text: text(n) })) };
  sizeOf(former);
  const next = { list: change(former.list) };
  expect(sizeOf(next, former)).toBe(sizeOf(structuredClone(next)));
});

test('a cache does not measure again the items that a list has kept', () => {
  let reads = 0;
  const item = Object.defineProperty({}, 'n', { enumerable: true, get: () => (reads += 1) });
  const [cache, list] = [new Cache(new CacheBudget(1_000_000)), Array.from({ length: 500 }, () => item)];
  cache.set('a', { list });
  cache.set('a', { list: [...list, item] });
  expect(reads).toBe(501);
});

test.each([
  ['a slice', '{ excerpt: text.slice(0, 80) }'],
  ['a match in a frozen list', 'Object.freeze([/.{40}/.exec(text)[0]])'],
  ['a key of a Map', "new Map([[text.split('!')[0], 1]])"],
  ['a joined slice', "text.slice(0, 80) + '…'"],
  ['a view of bytes', 'new TextEncoder().encode(text).subarray(0, 80)'],
])('a cache of 1 MB keeps no long texts alive by %s', (_, excerpt) => {
  const program = `
    import { Cache, CacheBudget } from ${JSON.stringify(new URL('cache.ts', import.meta.url).href)};
    const used = () => (gc(), gc(), process.memoryUsage().heapUsed + process.memoryUsage().arrayBuffers);
    const cache = new Cache(new CacheBudget(1_000_000));
    const before = used();
    for (let n = 0; n < 300; n += 1) {
      const text = ('The page with the number ' + n + '!').padEnd(100_000, ' and more');
      cache.set(text.slice(0, 30), ${excerpt});
    }
    console.log(used() - before + Math.sign(cache.bytes));`;
  const printed = execFileSync(process.execPath, ['--expose-gc', '--input-type=module', '-e', program]);
  expect(Number(printed.toString())).toBeLessThan(3_000_000);
});
