import { expect, test } from '@jest/globals';
import { listLongFiles } from './long-files.ts';

const timed = (name: string, runtime: number) => ({ testFilePath: `/root/${name}.test.ts`, perfStats: { runtime } });

test('each file over 20 s is named, the longest first', () => {
  expect(listLongFiles([timed('long', 20_001), timed('quick', 20_000), timed('longest', 61_000)], '/root')).toEqual([
    expect.stringMatching(/^These files took more than 20 s\./),
    '  61 s  longest.test.ts',
    '  21 s  long.test.ts',
  ]);
});

test('nothing is said of a run without such a file', () => {
  expect(listLongFiles([timed('quick', 300)], '/root')).toEqual([]);
});
