import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { Journal } from './journal.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'tradewind-journal-'));
afterAll(() => rmSync(folder, { recursive: true }));

test('two runs at once agree on digests and on what is done, and nobody without their journal can compute a digest', async () => {
  const open = (name: string) => Journal.open(path.join(folder, name));
  const [one, two, stranger] = await Promise.all([open('shared'), open('shared'), open('other')]);
  expect(two.digest('ada@example.org')).toBe(one.digest('ada@example.org'));
  expect(stranger.digest('ada@example.org')).not.toBe(one.digest('ada@example.org'));
  one.record(['may', 'a', { state: 'done' }]);
  two.record(['may', 'a', { state: 'sent', attempt: 0, at: 0 }]);
  for (const each of [one, two, stranger]) each.close();
  const { history } = await Journal.read(path.join(folder, 'shared'));
  expect(history.get('may')?.get('a')).toEqual({ state: 'done' });
});
