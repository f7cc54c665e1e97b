import { expect, test } from '@jest/globals';
import { capacityPage, capacitySection, type RateMeasurement } from './capacity.ts';

const latency = { p50: 100, p95: 200, p99: 1_300, max: 2_000 };
const measurement = (rate: number, cores: number, keptUp = true): RateMeasurement => ({
  rate,
  settled: rate,
  latency: rate === 0 ? undefined : latency,
  keptUp,
  pods: new Map([
    ['orders', { pods: 2, cores, megabytes: 190 }],
    ['operator', { pods: 1, cores: 9, megabytes: 60 }],
  ]),
});

test('the page tells the highest rate that was kept up with, and what an order costs beyond idling', () => {
  const page = capacitySection({
    measurements: [measurement(0, 0.1), measurement(10, 0.6), measurement(20, 1.1), measurement(40, 1.5, false)],
    machine: 'here',
    processors: 1,
    at: '2026-01-01',
  });
  expect(page).toContain('highest rate kept up with: **20 orders/s**, where pods used 110 % of the processors');
  expect(page).toContain('| 20 | 20.0 | 100 ms | 1,300 ms | 1.10 | 50 ms | kept up |');
  expect(page).toContain('| orders (2) | 0.100 | 190 | 0.600 | 190 | 1.100 | 190 |');
});

test('a measurement replaces that of its own installation only', () => {
  const page = ['## B\nold\n', '## A\nkept\n', '## B\nnew\n'].reduce(capacityPage, '');
  expect(page.slice(page.indexOf('## '))).toBe('## A\nkept\n\n## B\nnew\n');
});
