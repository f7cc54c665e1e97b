import { expect, test } from '@jest/globals';
import { waitForHeldWorkers } from '@tradewind/core/sagas/inspection/held-workers.ts';
import { formatDelays, listDelayTroubles, type Delays } from './saga-delays.ts';

const NOW = Date.parse('2027-01-03T12:00:00Z');
const ago = (seconds: number) => new Date(NOW - 1_000 * seconds).toISOString();

const ordinary: Delays = {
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
  expect(listDelayTroubles(ordinary, NOW)).toEqual([]);
});

test('held workers, a late answer and a recent timeout of a command need attention', () => {
  const delays: Delays = {
    heldWorkers: [
      { worker: 'shop.ship', status: 'probing', since: ago(540), lastError: 'the carrier\nanswers 503' },
      { worker: 'shop.mail', status: 'paused', since: ago(60), by: 'operator:olga' },
    ],
    waiting: [
      {
        saga: 'order',
        step: 'ship',
        for: 'answer',
        message: 'shop.Ship',
        sagas: 10_000,
        isLeast: true,
        since: ago(540),
      },
    ],
    timedOut: [{ saga: 'order', step: 'charge', for: 'answer', sagas: 57, lastAt: ago(180) }],
  };
  expect(listDelayTroubles(delays, NOW)).toMatchInlineSnapshot(`
    [
      "The provider of shop.ship has been down for 9 min, and gets only probes (the carrier\\u000aanswers 503).",
      "The worker shop.mail was paused by operator:olga 60 s ago: tradewind workers resume shop.mail",
      "10,000+ sagas of order wait for the answer to shop.Ship, for up to 9 min.",
      "The saga order timed out at charge 3 min ago: tradewind sagas list --state cancelled --reason step-timed-out",
    ]
  `);
});

test.each([
  ['probing', 15, 0, true],
  ['running', 15, 0, false],
  ['probing', 16, 0, false],
  ['paused', 15, 1, false],
] as const)(
  'with a worker that is %s, %i marked sagas of which %i have failed only wait: %s',
  (status, needOperator, failed, onlyWait) => {
    const waiting = [{ step: 'send', for: 'answer', message: 'mail.SendLetter', sagas: 15, since: ago(180) }];
    const list = { needOperator, waiting, counts: { 'compensation-failed': failed } } as never;
    expect(waitForHeldWorkers(list, [{ worker: 'mail.send-letter', status }])).toBe(onlyWait);
  },
);
