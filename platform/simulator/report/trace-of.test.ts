import { expect, test } from '@jest/globals';
import { traceOf } from './trace-of.ts';

const lines = [
  '   0.100000  orders-0.1        starts',
  '   0.200000  fault             {"kind":"outage","target":"log","ms":900}',
  '   0.300000  client            asks POST /orders  place-o03',
  '   0.310000  orders-0.1        store:orders.append  order-o03@0+[order.placed.v2]',
  '   0.320000  orders-0.1        store:orders.append  order-o13@0+[order.placed.v2]',
  '   0.330000  customers-1.1     tasks.publish stalls',
  '   0.340000  inventory-0.1     store:inventory.scan crash-before  log',
  '   0.350000  inventory-0.1     has ended',
  '   0.360000  inventory-0.2     log.fetch',
];

test('an id has the lines that name it, all faults, and starts and ends of processes from its first line on', () => {
  expect(traceOf('o03', lines)).toEqual([lines[1], lines[2], lines[3], lines[5], lines[6], lines[7]]);
  expect(traceOf('o77', lines)).toEqual([]);
  expect(traceOf('o.3', lines)).toEqual([]);
});
