import { expect, test } from '@jest/globals';
import { findIncidents } from '@tradewind/console/incidents/find.ts';
import type { Observation } from '@tradewind/console/incidents/observation.ts';
import { formatDelays } from './saga-delays.ts';

const NOW = Date.parse('2027-01-03T12:00:00Z');
const ago = (seconds: number) => new Date(NOW - 1_000 * seconds).toISOString();

const ordinary: Observation = {
  waiting: [
    { saga: 'order', step: 'paid', for: 'event', message: 'bank.Paid', sagas: 7, since: ago(7_200) },
    { saga: 'order', step: 'hold', for: 'answer', message: 'stock.Hold', sagas: 1, since: ago(2) },
  ],
  timedOut: [
    { saga: 'order', step: 'paid', for: 'event', sagas: 40, lastAt: ago(5) },
    { saga: 'order', step: 'ship', for: 'answer', sagas: 57, lastAt: ago(7_200) },
  ],
};

test('ordinary waits and old timeouts are listed, and are no trouble', () => {
  expect(formatDelays(ordinary, NOW).join('\n')).toMatchInlineSnapshot(`
    "SAGA   STEP  WAITS FOR                 SAGAS  LONGEST
    order  paid  the event bank.Paid           7  2 h
    order  hold  the answer to stock.Hold      1  2 s
    SAGA   STEP  TIMED OUT  LAST
    order  paid         40  5 s ago
    order  ship         57  2 h ago"
  `);
  expect(findIncidents(ordinary, NOW)).toEqual([]);
});
