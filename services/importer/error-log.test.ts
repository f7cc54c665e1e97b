import { expect, test } from '@jest/globals';
import { ErrorLog } from './error-log.ts';
import { problem } from './problem.ts';

test('a cause is said for its first rows, and then counted', () => {
  const said: string[] = [];
  const log = new ErrorLog((text) => said.push(text));
  for (let line = 1; line <= 3_000; line += 1) log.add({ line, ...problem('quantity {} is none', `x${line}`) });
  log.add({ line: 3_001, ...problem('orderId is blank'), more: 4 });
  log.end();
  expect(said.slice(0, 2)).toEqual(['line 1: quantity "x1" is none', 'line 2: quantity "x2" is none']);
  expect(said.slice(20)).toEqual([
    'line 3001: orderId is blank',
    'and 2,980 more rows: quantity … is none',
    'and 4 more rows: orderId is blank',
  ]);
  expect(log.errors).toHaveLength(1_000);
});
