import { expect, test } from '@jest/globals';
import { row, verdict, type BenchmarkResult, type Measured } from '../result.ts';
import { summarize } from '../statistics.ts';
import { calculatedCapacity } from './capacity.ts';
import { headlineTable } from './overview.ts';
import { section } from './section.ts';
import { topologiesPage } from './topologies.ts';

const latency = (given: Partial<Measured>) => row({ what: 'p50', unit: 'ms', better: 'lower', ours: [10], ...given });
const result = (given: Partial<BenchmarkResult>): BenchmarkResult => ({
  name: 'embedded',
  title: 'An order, in one process',
  method: '',
  version: '0.6.0',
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
    headlineTable([result({ rows, headlines: [{ what, label: 'Latency', peers: ['B'] }] })]);
  expect(table('p50').slice(2)).toEqual([
    '| [Latency](/bench/reports/orders.md#an-order-in-one-process) | 10.0 ms | B 20.0 | 2.00× | | |',
  ]);
  expect(() => table('p99')).toThrow('names the row "p99"');
});

test('the headlines are those of the two newest releases', () => {
  const measured = (version: string, at: string) =>
    result({ version, at, rows: [latency({})], headlines: [{ what: 'p50', label: version }] });
  const table = headlineTable([
    measured('0.10.0', '2030-03-01'),
    measured('0.9.0', '2030-02-01'),
    measured('0.8.0', '2030-01-01'),
  ]);
  expect(table.slice(2)).toEqual([expect.stringContaining('[0.10.0]'), expect.stringContaining('[0.9.0]')]);
});

test('the page on topologies has only the claims with a result, and calls a win only what every turn shows', () => {
  const beside = (what: string, values: number[]) =>
    latency({ what, ours: [10, 20], peer: { name: 'monolith', values }, unpaired: true });
  const rows = [beside('always', [5, 9]), beside('only turn by turn', [9, 19]), beside('never', [30, 40])];
  const page = topologiesPage([result({}), result({ name: 'topologies/cost', title: 'Costs', rows })]);
  expect(page).not.toContain('## One error ends a monolith');
  expect(page).toEqual(
    expect.arrayContaining(['## Services cost more', '| [Costs](#costs) | 1 of 3 | always | 2.14 |']),
  );
});

test('capacity is calculated from the costs of an order, and its first limit is the lowest', () => {
  const calculate = (postgres: number) => {
    const ms = { orders: 7, 'order-history': 1, postgres, kafka: 1, rabbitmq: 1, monolith: 10 };
    const inputs = Object.fromEntries(Object.entries(ms).map(([name, each]) => [`cpu/${name}`, summarize([each])]));
    return calculatedCapacity([result({ name: 'topologies/cost', inputs })]);
  };
  expect(calculate(10)).toContain('| orders | 7.00 | 7.00 | 10 | 70.0 | 100 |');
  expect(calculate(10)).toContain('is the default of 4 partitions for the pods of orders, at about 400 orders');
  expect(calculate(100)).toContain('is one PostgreSQL server of 32 cores, at about 220 orders');
  expect(calculatedCapacity([result({})])).toBeUndefined();
});
