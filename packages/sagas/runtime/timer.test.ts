import { expect, test } from '@jest/globals';
import type { CommandStep } from '../definition.ts';
import { isExpired, timeoutOf } from './timer.ts';

test('the wait for an answer is constant while a saga may be cancelled, and grows to five minutes afterwards', () => {
  const step = { kind: 'command', name: 'pay' } as CommandStep;
  const waits = (status: 'running' | 'completing', attempts: number[]) =>
    attempts.map((attempt) => timeoutOf(step, { step: 'pay', attempt, resumed: 0 }, status, 10_000));
  expect(waits('running', [1, 2, 3])).toEqual([10_000, 10_000, 10_000]);
  expect(waits('completing', [1, 2, 3, 20, 2000])).toEqual([10_000, 20_000, 40_000, 300_000, 300_000]);
});

test('a timer that was brought forward expires its first command, but no later one and no wait', () => {
  const [first, later] = [500, 900].map((dueAt) => ({ step: 's', attempt: 1, commandId: `c${dueAt}`, dueAt }));
  const timer = { awaited: [first!, later!] };
  expect([isExpired(first!, timer, 100, true), isExpired(later!, timer, 100, true)]).toEqual([true, false]);
  expect([isExpired(first!, timer, 100, false), isExpired(first!, timer, 500, false)]).toEqual([false, true]);
});

test('a step of a timer that an earlier release set is due with that timer', () => {
  const step = { step: 's', attempt: 1, commandId: 'c' };
  expect(isExpired(step, { awaited: [step] }, 100, true)).toBe(true);
});
