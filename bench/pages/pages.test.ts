import { expect, test } from '@jest/globals';
import { row, verdict, type BenchmarkResult, type Measured } from '../result.ts';
import { headlineTable } from './overview.ts';
import { section } from './section.ts';

const latency = (given: Partial<Measured>) => row({ what: 'p50', unit: 'ms', better: 'lower', ours: [10], ...given });
const result = (given: Partial<BenchmarkResult>): BenchmarkResult => ({
  name: 'embedded',
  title: 'An order, in one process',
  method: '',
  machine: '',
  at: '',
  runs: 1,
  rows: [],
  limits: '',
  ...given,
});

test.each([
  [[1.05, 1.1, 1.15], 'holds'],
  [[1.12, 1.24, 1.31], 'undecided'],
  [[1.1, 1.12, 1.31], 'undecided'],
  [[1.16, 1.24, 1.31], 'missed'],
])('runs of %j against a goal of at most 1.15: %s', (ours, expected) => {
  expect(verdict(latency({ ours, goal: { atMost: 1.15 } }))).toBe(expected);
});

test('a run that never ended misses an upper bound, also after it was saved', () => {
  const saved = JSON.stringify(latency({ ours: [Infinity], goal: { atMost: 5 } }));
  expect(verdict(JSON.parse(saved) as ReturnType<typeof row>)).toBe('missed');
});

test('a ratio is judged turn by turn, so a slow turn of both sides decides nothing', () => {
  const beside = (values: number[]) => latency({ ours: [10, 30], peer: { name: 'A', values }, goal: { ratio: 1.5 } });
  expect(verdict(beside([20, 60]))).toBe('holds');
  expect(verdict(beside([60, 20]))).toBe('undecided');
  expect(beside([20, 40, 60]).ratio).toEqual({ median: 2, min: 20 / 30, max: 6 });
});

test('a row without a ratio shows both figures and the reason', () => {
  const rows = [latency({ peer: { name: 'A', values: [15_000] }, noRatio: 'A waits on purpose.' })];
  expect(section(result({ rows }))).toEqual(
    expect.arrayContaining(['| p50 | ms | 10.0 | A 15,000 | | | |', '**No ratio.** A waits on purpose.']),
  );
});

test('a narrow miss is not rounded to its goal', () => {
  const rows = [latency({ ours: [1.203], goal: { atMost: 1.2 } })];
  expect(section(result({ rows }))).toContain('| p50 | ms | 1.203 | | | ≤ 1.2 | **missed** |');
});

test('a headline shows the peers that it names, and is refused if it names no row', () => {
  const rows = ['A', 'B'].map((name) => latency({ peer: { name, values: [20] } }));
  const table = (what: string) =>
    headlineTable([result({ rows, headlines: [{ what, label: 'Latency', peers: ['B'] }] })], { folder: '' });
  expect(table('p50').slice(2)).toEqual([
    '| [Latency](orders.md#an-order-in-one-process) | 10.0 ms | B 20.0 | 2.00× | | |',
  ]);
  expect(() => table('p99')).toThrow('names the row "p99"');
});
