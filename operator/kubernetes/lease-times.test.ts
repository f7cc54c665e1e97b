import { expect, test } from '@jest/globals';
import { leaseTimes } from './lease-times.ts';

test.each([
  ['all is well', {}, [2, 500, 1_500]],
  ['the API server takes a second', { slowestMs: 1_000 }, [4, 500, 3_500]],
  ['the API server takes very long', { slowestMs: 20_000 }, [15, 500, 14_500]],
  ['a renewal came late within five minutes', { lateAgoMs: 299_000 }, [15, 500, 14_500]],
  ['a renewal came late before that', { lateAgoMs: 300_000 }, [2, 500, 1_500]],
  ['15 s are set', { leaseSeconds: 15 }, [15, 2_000, 11_250]],
  ['60 s are set, and a renewal came late', { leaseSeconds: 60, lateAgoMs: 0 }, [60, 2_000, 45_000]],
])('the times of the Lease when %s', (_, strain, [seconds, renewEveryMs, leadsForMs]) => {
  const times = leaseTimes({ leaseSeconds: 2, slowestMs: 10, lateAgoMs: Infinity, ...strain });
  expect(times).toEqual({ seconds, renewEveryMs, leadsForMs });
});
