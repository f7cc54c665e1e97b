import { expect, test } from '@jest/globals';
import type { FinishedSpan } from '@tradewind/host/tracing/finished-span.ts';
import { layOut } from './page/traces/waterfall.ts';

const span = (spanId: string, parentId: string, [startedAt, duration]: [number, number], service = 'orders') =>
  ({
    traceId: 't',
    spanId,
    parentId,
    service,
    name: spanId,
    kind: 'internal',
    startedAt,
    duration,
    attributes: {},
  }) satisfies FinishedSpan;

test('each span stands after its parent, siblings by time, with its share of the whole', () => {
  const { rows, services, duration } = layOut([
    span('late', 'root', [1_060, 40]),
    span('inner', 'early', [1_020, 10], 'customers'),
    span('early', 'root', [1_010, 50]),
    span('root', 'elsewhere', [1_000, 20], 'gateway'),
  ]);
  expect(rows.map(({ span: { name }, depth, left, width }) => [name, depth, left, width])).toEqual([
    ['root', 0, 0, 20],
    ['early', 1, 10, 50],
    ['inner', 2, 20, 10],
    ['late', 1, 60, 40],
  ]);
  expect([services, duration]).toEqual([['gateway', 'orders', 'customers'], 100]);
});

test('spans whose parents name each other, and those of no time at all, do no harm', () => {
  expect(layOut([]).rows).toEqual([]);
  expect(layOut([span('a', 'b', [1, 1]), span('b', 'a', [2, 1]), span('c', 'x', [3, 0])]).rows).toHaveLength(1);
  expect(layOut([span('only', '', [5, 0])])).toMatchObject({ rows: [{ left: 0, width: 0 }], duration: 0 });
});
