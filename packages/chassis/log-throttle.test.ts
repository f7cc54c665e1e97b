import { expect, test } from '@jest/globals';
import { LogThrottle } from './log-throttle.ts';

test('each key gets one line an interval, which counts the occurrences since the last one', () => {
  let now = 0;
  const throttle = new LogThrottle({ elapsed: () => now }, 100);
  const countAt = (ms: number, key: string) => ((now = ms), throttle.count(key));
  const counts = [countAt(0, 'a'), countAt(1, 'a'), countAt(2, 'b'), countAt(99, 'a'), countAt(100, 'a')];
  expect(counts).toEqual([1, undefined, 1, undefined, 3]);
});

test('the keys are forgotten when there are too many', () => {
  const throttle = new LogThrottle({ elapsed: () => 0 }, 100);
  for (let key = 0; key < 1_000; key += 1) throttle.count(`${key}`);
  expect([throttle.count('0'), throttle.count('another'), throttle.count('0')]).toEqual([undefined, 1, 1]);
});
