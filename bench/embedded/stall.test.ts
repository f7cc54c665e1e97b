import { existsSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { watchForStall } from './stall.ts';

(existsSync('/proc/stat') ? describe : describe.skip)('the watch for stalls', () => {
  beforeEach(() => void jest.useFakeTimers());
  afterEach(() => void jest.useRealTimers());

  test('reports the longest time in which orders were in flight and none settled', () => {
    const load = { settled: 0, unsettled: 80 };
    const end = watchForStall(load);
    for (const ms of [6_000, 20_250, 8_000]) {
      jest.advanceTimersByTime(ms);
      load.settled += 1;
    }
    expect(end()?.seconds).toBe(20);
  });

  test('takes neither a slow load nor a pause without orders for a stall', () => {
    const load = { settled: 0, unsettled: 1 };
    const end = watchForStall(load);
    for (; load.settled < 5; load.settled += 1) jest.advanceTimersByTime(4_000);
    load.unsettled = 0;
    jest.advanceTimersByTime(30_000);
    expect(end()).toBeUndefined();
  });
});
