import { expect, test } from '@jest/globals';
import type { CommandStep } from './definition.ts';
import { isExpired, timeoutOf } from './timer.ts';

test('the wait for an answer is constant while a saga may be cancelled, and grows to five minutes afterwards', () => {
  const step = { kind: 'command', name: 'pay' } as CommandStep;
  const waits = (status: 'running' | 'completing', attempts: number[]) =>
    attempts.map((attempt) => timeoutOf(step, { step: 'pay', attempt, resumed: 0 }, status, 10_000));
  expect(waits('running', [1, 2, 3])).toEqual([10_000, 10_000, 10_000]);
  expect(waits('completing', [1, 2, 3, 20, 2000])).toEqual([10_000, 20_000, 40_000, 300_000, 300_000]);
});

test('the wait grows for a step that is never given up', () => {
  const step = { kind: 'command', name: 'pay', attempts: Infinity } as CommandStep;
  expect(timeoutOf(step, { step: 'pay', attempt: 3, resumed: 0 }, 'running', 10_000)).toBe(40_000);
});

test('a timer that was brought forward expires a command only if a clock that was ahead set it, and never a wait', () => {
  const step = { step: 's', attempt: 1, commandId: 'c', dueAt: 900, forMs: 400 };
  expect([100, 600, 900].map((now) => isExpired(step, now, true))).toEqual([true, false, true]);
  expect([100, 600, 900].map((now) => isExpired(step, now, false))).toEqual([false, false, true]);
});

test('a step of a timer that an earlier release set is due with that timer', () => {
  const step = { step: 's', attempt: 1, commandId: 'c' };
  expect(isExpired(step, 100, true)).toBe(true);
});
