import { expect, test } from '@jest/globals';
import { describePending, withPeriod, type Grace } from './grace.ts';

const DAY = 86_400_000;
const now = 1_000 * DAY;
const waiting = (days: number): Grace => ({ inForce: '90d', pending: { period: '30d', until: now + days * DAY } });

test.each([
  ['a first period over old data waits', {}, '30d', 40, { pending: { period: '30d', until: now + DAY } }],
  ['data that becomes due within the day counts', { inForce: '90d' }, '30d', 29.5, waiting(1)],
  ['a period that deletes nothing within a day does not wait', { inForce: '90d' }, '30d', 28, { inForce: '30d' }],
  ['data of less than a day gets no wait', { inForce: '90d' }, '10s', 0.9, { inForce: '10s' }],
  ['a longer period holds at once, and ends a wait', waiting(0.5), '120d', 400, { inForce: '120d' }],
  ['a restart does not prolong the wait', waiting(0.5), '30d', 400, waiting(0.5)],
  ['the same period holds after its wait', waiting(0), '30d', 400, { inForce: '30d' }],
  [
    'another period has its own wait',
    waiting(0.1),
    '6m',
    400,
    { inForce: '90d', pending: { period: '6m', until: now + DAY } },
  ],
] as const)('%s', (...[, before, period, days, after]) => {
  expect(withPeriod(before, period, { now, oldest: now - days * DAY })).toEqual(after);
});

test('the announcement spells the unit out, and has both times', () => {
  expect(describePending({ period: '6m', until: Date.parse('2030-01-02T12:00:00Z') })).toMatch(
    /of 6 minutes waits until 2030-01-02T12:00:00Z.*from before 2030-01-02T11:54:00Z/,
  );
});
