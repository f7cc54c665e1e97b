import { expect, test } from '@jest/globals';
import { readableId } from './readable-id.ts';

test.each([
  ['o-1', 'o-1'],
  ['_..231001', '#1001'],
  ['_.ada.40example.2Eorg', 'ada@example.org'],
  ['_.Jos.C3.A9', 'José'],
  ['_.Jos.C3', '_.Jos.C3'],
  ['_.x', '_.x'],
])('%s is shown as %s', (id, shown) => {
  expect(readableId(id)).toBe(shown);
});
