import { expect, test } from '@jest/globals';
import { readFileSync } from 'node:fs';
import { formatRow, formatSingleTries, renderResultsPage } from './results-page.ts';
import { readResults, PAGE } from './results.ts';
import type { FaultRow } from './row.ts';

const row: FaultRow = {
  victim: 'kafka',
  how: 'killed',
  lasted: 1_234,
  back: 2_345,
  placingAtOnce: 300,
  placingAgain: 200,
  placing: 100,
  slowest: 900,
  settling: 7_450,
  recovered: 11_000,
  attempted: 1_204,
  acknowledged: 1_190,
  refused: 0,
  unknown: 14,
  lost: 0,
  unexpected: 1,
  twice: 2,
  found: 9,
  givenUp: 3,
  delivered: 57,
  deaths: 0,
  resends: { ECONNRESET: 40, '503 service-unavailable': 1 },
};

test('a row says what failed, how long clients noticed, and what became of the orders', () => {
  const text = renderResultsPage([{ name: 'kafka-down', machine: 'here', at: '2026-01-01', load: 25, rows: [row] }]);
  expect(text).toContain('2026-01-01 · here · 25 orders/s');
  expect(text).toContain(
    '| kafka | killed | 1.2 s | 2.3 s | 11.0 s | 0.3 s | 7.5 s | 0.9 s | 1,204 | 14 (9 exist) | 3 | 57 |',
  );
  expect(formatRow(row)).toMatch(
    /^kafka killed: fault 1\.2 s, back after 2\.3 s, .* lost 0, unexpected 1, twice 2, unknown 14 \(9 exist\), timed out 3/,
  );
});

test('orders that timed out are told before the tables', () => {
  const page = (...rows: FaultRow[]) => renderResultsPage([{ name: 'x', machine: '', at: '', load: 1, rows }]);
  const clean = { ...row, givenUp: 0 };
  expect(page(clean, row)).toMatch(
    /timed out in 1 of the 2 faults below:\*\* 3 of 1,204 with kafka killed\.\n\n## Method/,
  );
  expect(page(clean, clean)).toContain('In the 2 faults below, no order timed out.');
});

test('what clients notice that do not try again has a table of its own', () => {
  const reads = { sent: 1_500, slowest: 420, failed: { 'GET /sagas: 503': 2, 'GET /orders: ECONNRESET': 1 } };
  const pod: FaultRow = { ...row, victim: 'orders', how: 'pod hung', reads, lastRequest: 640, idle: 31 };
  const page = (...rows: FaultRow[]) => renderResultsPage([{ name: 'kind', machine: '', at: '', load: 10, rows }]);
  expect(page(row, pod)).toContain(
    '| orders | pod hung | 0.6 s | 1,500 (3 failed) | 0.4 s | 1,204 (55 failed) | 31 % |',
  );
  expect(page(row)).not.toContain('last request');
  expect(formatSingleTries(pod)).toBe(
    'orders pod hung, for clients that do not try again: 31 % of the CPU idle; last request to it after 640 ms; reads 1,500, slowest 420 ms, failed 2 × GET /sagas: 503, 1 × GET /orders: ECONNRESET; orders 1,204, failed 40 × ECONNRESET, 1 × 503 service-unavailable, 14 × given up',
  );
});

test('a goal is missed by one failed request, or by a late last one', () => {
  const reads = { sent: 9, slowest: 1, failed: {} };
  const clean = { ...row, resends: {}, unknown: 0, reads, lastRequest: 640, goal: { lastRequestWithinMs: 1_000 } };
  const verdict = (change: Partial<FaultRow>) =>
    renderResultsPage([{ name: 'kind', machine: '', at: '', load: 1, rows: [{ ...clean, ...change }] }])
      .split('|')
      .at(-2);
  expect(verdict({})).toBe(' met ');
  expect(verdict({ lastRequest: 1_001 })).toBe(' **missed** ');
  expect(verdict({ resends: { ECONNREFUSED: 1 } })).toBe(' **missed** ');
  expect(verdict({ reads: { ...reads, failed: { 'GET /orders: 503': 1 } } })).toBe(' **missed** ');
});

test('rows of different days share one table, whose caption has the first and the last day', () => {
  const rows = [{ ...row, victim: 'node', at: '2026-01-01' }, row];
  const page = renderResultsPage([{ name: 'kind', machine: 'here', at: '2026-02-02', load: 4, rows }]);
  expect(page.match(/^.* · here · .*$/gm)).toEqual(['2026-01-01 to 2026-02-02 · here · 4 orders/s']);
  expect(page).toMatch(/^\| node \| killed .*\n\| kafka \| killed /m);
});

test('every row has as many cells as the table has columns', () => {
  const lines = renderResultsPage([{ name: 'x', machine: '', at: '', load: 1, rows: [row] }])
    .split('\n')
    .filter((line) => /^\| (what|kafka) /.test(line));
  expect(lines).toHaveLength(2);
  expect(new Set(lines.map((line) => line.split('|').length)).size).toBe(1);
});

test('the page shows the kept results, and no figure is missing', () => {
  const text = readFileSync(PAGE, 'utf8');
  expect(text).toBe(renderResultsPage(readResults()));
  expect(text).not.toMatch(/NaN|undefined/);
});
