import { expect, test } from '@jest/globals';
import type { AwaitedStep } from '../timer.ts';
import { AnswerTimes } from './answer-times.ts';

const asked = (orderId: string): AwaitedStep => ({
  step: 'reserve-stock',
  attempt: 1,
  commandId: `${orderId}:stock`,
});

/** Returns the learned timeout after a series of answers with these latencies. */
function afterAnswers(...took: number[]): number {
  const times = new AnswerTimes(10_000);
  for (const [at, ms] of took.entries()) {
    times.sent([asked(String(at))], 0);
    times.answered(asked(String(at)), ms);
  }
  return times.timeoutOf([asked('next')]);
}

test('a saga waits its usual time for quick answers, longer while answers take long, and never six times as long', () => {
  expect(afterAnswers()).toBe(10_000);
  expect(afterAnswers(50, 80, 900)).toBe(10_000);
  expect(afterAnswers(8_000, 9_000)).toBeGreaterThan(15_000);
  expect(afterAnswers(400_000)).toBe(60_000);
  expect(afterAnswers(30_000, ...Array<number>(60).fill(50))).toBe(10_000);
});

test('a second attempt does not count as a quick answer, and an unknown command teaches nothing', () => {
  const times = new AnswerTimes(1_000);
  times.sent([asked('a')], 0);
  times.sent([{ ...asked('a'), attempt: 2 }], 1_000);
  times.answered(asked('a'), 1_400);
  times.answered(asked('a'), 9_000);
  times.answered(asked('of another replica'), 9_000);
  expect(times.timeoutOf([asked('b')])).toBeGreaterThan(1_400);
  expect(times.timeoutOf([asked('b')])).toBeLessThan(6_000);
  expect(times.timeoutOf([{ ...asked('b'), step: 'take-payment' }])).toBe(1_000);
});
