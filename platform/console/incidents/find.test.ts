import { expect, test } from '@jest/globals';
import { findIncidents } from './find.ts';
import { describeIncident } from './incident.ts';
import type { Observation, WaitingSagas } from './observation.ts';
import { observeParts } from './observe.ts';

const NOW = Date.parse('2027-01-03T12:00:00Z');
const ago = (seconds: number) => new Date(NOW - 1_000 * seconds).toISOString();
const linesOf = (observed: Observation) => findIncidents(observed, NOW).map(describeIncident);
const kindsOf = (observed: Observation) => findIncidents(observed, NOW).map(({ kind }) => kind);

const atCharge: WaitingSagas = {
  saga: 'booking',
  group: 'desk.booking',
  step: 'charge',
  for: 'answer',
  message: 'bank.ChargeCard',
  sagas: 16,
  since: ago(540),
};
const atRefund = {
  ...atCharge,
  step: 'refund',
  message: 'bank.Refund',
  undoes: { step: 'charge', message: 'bank.ChargeCard' },
  sagas: 1,
};
const need = { saga: 'booking', count: 16, failed: 0, oldest: 'b1', why: 'charge: no answer' };
const symptoms: Observation = {
  waiting: [atCharge],
  needOperator: [need],
  timedOut: [{ saga: 'booking', step: 'charge', for: 'answer', sagas: 57, lastAt: ago(180) }],
};
const worker = 'bank.charge-card';

test.each<[string, Observation]>([
  ['service-unready', { services: { bank: 'unreachable' }, areServersSilent: true }],
  ['worker-paused', { heldWorkers: [{ worker, status: 'paused', since: ago(60) }] }],
  ['provider-down', { heldWorkers: [{ worker, status: 'probing', since: ago(60) }] }],
  ['provider-busy', { heldWorkers: [{ worker, status: 'held', since: ago(60), until: ago(-60) }] }],
  ['worker-hangs', { overdue: [{ worker, calls: 2 }] }],
  [
    'worker-failing',
    { backlogs: [{ worker, status: 'running', waiting: { commands: 3, since: ago(30), for: { retry: 3 } } }] },
  ],
  ['dead-letters', { queues: [{ queue: worker, dead: 16 }] }],
  ['parked-events', { parked: [{ group: 'desk.booking', records: 16, keys: 16 }] }],
])('sagas that wait, need an operator and time out are symptoms of %s, which is named once', (kind, cause) => {
  expect(findIncidents({ ...symptoms, ...cause }, NOW)).toMatchObject([
    {
      kind,
      holdsUp: expect.arrayContaining([
        { text: expect.stringMatching(/16 sagas of booking at charge$/), page: expect.anything() },
      ]),
    },
  ]);
});

test('a paused worker also holds up the compensation of its command, and keeps its last error', () => {
  const paused = { since: ago(60), by: 'operator:olga', reason: 'repairs', lastError: 'it answers 503\n at x' };
  expect(
    linesOf({
      heldWorkers: [{ worker, status: 'paused', ...paused }],
      waiting: [atRefund],
      needOperator: [{ ...need, count: 1 }],
    }),
  ).toEqual([
    'The worker bank.charge-card was paused by operator:olga 60 s ago: repairs (it answers 503). It holds up 1 saga of booking at refund. Resume it once the reason for the pause is gone: tradewind workers resume bank.charge-card',
  ]);
});

test('symptoms that no cause explains are incidents of their own', () => {
  const heldWorkers = [{ worker: 'mail.send', status: 'paused' as const, since: ago(1) }];
  expect(kindsOf({ ...symptoms, heldWorkers })).toEqual(['worker-paused', 'sagas-in-need', 'sagas-timed-out']);
  expect(kindsOf({ waiting: [atCharge] })).toEqual(['sagas-wait']);
});

test('a saga whose step was rejected needs an operator, whatever holds up the others', () => {
  const heldWorkers = [{ worker, status: 'probing' as const, since: ago(60) }];
  const [, second] = linesOf({ heldWorkers, waiting: [atCharge], needOperator: [{ ...need, count: 3, failed: 1 }] });
  expect(second).toMatch(/^1 saga of booking needs an operator/);
});

test('a view lags by the age of its oldest unread event, and not by their number', () => {
  const lagging = [
    { view: 'desk.busy', behind: 9_000, since: ago(2) },
    { view: 'desk.stuck', behind: 1, since: ago(300) },
  ];
  expect(linesOf({ lagging })).toEqual([expect.stringMatching(/^desk.stuck lags by 5 min. It holds up 1 event\./)]);
});

test('a service that refuses work since its database lacks events points to the recovery', () => {
  expect(linesOf({ services: { desk: 'ready', bank: 'unready' }, refusals: { bank: ['store-behind-log'] } })).toEqual([
    'Not ready: bank (store-behind-log). Bring back what a server has lost: tradewind recover',
  ]);
});

test('a schedule that is paused or late is named, with its reason or its error', () => {
  const daily = { when: '0 3 * * *', zone: 'UTC', missed: 'all' } as const;
  const heldSchedules: Observation['heldSchedules'] = [
    {
      ...daily,
      schedule: 'bank.payout',
      status: 'paused',
      paused: { by: 'operator:olga', since: ago(60), reason: 'audit' },
    },
    { ...daily, schedule: 'bank.fee', status: 'running', late: { since: ago(300), error: 'no calendar' } },
  ];
  expect(linesOf({ heldSchedules })).toEqual([
    expect.stringMatching(/^The schedule bank.payout was paused by operator:olga 60 s ago: audit.*resume bank.payout$/),
    expect.stringMatching(/^A tick of the schedule bank.fee is 5 min late \(no calendar\)/),
  ]);
});

test('parts that do not answer are an incident, unless an outage explains that', async () => {
  const observed = await observeParts(async () => undefined, { sagas: ['booking'], withWorkers: ['desk'] });
  expect(linesOf({ ...observed, services: { desk: 'ready' } })).toEqual([
    expect.stringContaining('GET /sagas/booking and 1 other request failed'),
  ]);
  expect(kindsOf({ ...observed, services: { desk: 'unready' } })).toEqual(['service-unready']);
});
