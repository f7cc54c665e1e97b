import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import type { Break } from '../surface.ts';
import { applyExceptions, EXCEPTION_PAGES, parseExceptions } from './exceptions.ts';

const page = (...rows: string[]) =>
  ['# Page', '', '| Programs of | What | Why | Reported as |', '|---|---|---|---|', ...rows].join('\n');
const parse = (...rows: string[]) => parseExceptions(page(...rows), ['0.1.0', '0.2.0']);
const found: Break = { release: '0.1.0', kind: 'openapi', what: 'GET /orders/{id}', how: 'is gone' };

test('an exception covers the breaks that match it, of the releases that it names', () => {
  const others = [
    { ...found, release: '0.2.0' },
    { ...found, what: 'GET /orders/{id}/events' },
  ];
  const exceptions = parse('| 0.1.0 | a | b | `openapi: GET /orders/{id}: *` |');
  expect(applyExceptions([found, ...others], exceptions, ['openapi'])).toEqual({
    excepted: [found],
    breaks: others,
    stale: [],
  });
});

test('each pattern must match a break of each of its releases, unless its kind was not checked', () => {
  const exceptions = parse('| 0.1.0, 0.2.0 | a | b | `openapi: *` `alerts: *` |', '| 0.1.0 | behaviour | b | |');
  expect(applyExceptions([found], exceptions, ['openapi']).stale).toEqual([
    { release: '0.2.0', kind: 'openapi', pattern: 'openapi: *' },
  ]);
});

test.each([
  ['| 0.9.0 | a | b | |', /0\.9\.0, which is no release/],
  ['| 0.1.0 | a | | |', /nothing under "Why"/],
  ['| 0.1.0 | a | b | `*` |', /must begin with a kind/],
])('the row %s is refused', (row, complaint) => {
  expect(() => parse(row)).toThrow(complaint);
});

test('the list that users read can be parsed', () => {
  const listed = EXCEPTION_PAGES.map((page) => readFileSync(new URL(`../../../${page}`, import.meta.url), 'utf8')).join(
    '\n',
  );
  const versions = readdirSync(new URL('../../recorded', import.meta.url));
  expect(parseExceptions(listed, versions)).toContainEqual(expect.objectContaining({ kind: 'errors' }));
});
