import { globSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from '@jest/globals';
import { SHORT, SHORT_SCENARIOS, SLOW } from './slow.js';

const cwd = path.join(import.meta.dirname, '../..');

test('each entry of the lists names a file, so that no renamed test drops out of a run', () => {
  const starts = [...SLOW, ...SHORT, ...SHORT_SCENARIOS.map((file) => `${file}.scenario.test`)];
  expect(starts.filter((start) => globSync(`${start}*`, { cwd }).length === 0)).toEqual([]);
});
