import { expect, test } from '@jest/globals';
import { addProcesses, addReleases, addSourceLags, formatPlatformSummary } from './platform-summary.ts';
import type { ServiceProcessReport } from './process-reports.ts';

const NOW = Date.parse('2026-03-01T03:00:00Z');
const idle = {
  ready: true,
  active: true,
  missing: [],
  connections: [{ server: 'postgres', busy: 1, idle: 11, waiting: 0 }],
  calls: [{ service: 'orders', breaker: 'closed', replicas: 2, ejected: [] }],
  consumers: [],
  overdue: [],
  outbox: [{ lane: 'log', rows: 0, oldestSeconds: 0, leads: true }],
};

test('of each process only what is out of the ordinary is shown, and the verdict comes last', () => {
  const processes: ServiceProcessReport[] = [
    { process: 'orders-7d9c5f6b8-abcde', service: 'orders', ...idle },
    {
      process: 'payments-7d9c5f6b8-abcde',
      service: 'payments',
      ...idle,
      ready: false,
      missing: [{ reason: 'store-unavailable', since: '2026-03-01T02:59:20Z' }],
      outbox: [{ lane: 'log', rows: 1_200, oldestSeconds: 38, leads: false }],
    },
    { process: 'payments-7d9c5f6b8-xyzzy', error: 'hangs' },
  ];
  expect(formatPlatformSummary({ services: { orders: 'ready', payments: 'unready' }, processes }, NOW)).toBe(
    `counts  cannot be counted now

SERVICE   STATE
orders    ready
payments  unready

PROCESS                   STATE                       OUTBOX          LEADS
orders-7d9c5f6b8-abcde    ready                                       log
payments-7d9c5f6b8-abcde  store-unavailable for 40 s  1,200 for 38 s
payments-7d9c5f6b8-xyzzy  hangs

Not ready: payments. Start what is down.
In the process payments-7d9c5f6b8-abcde, payments is not ready.
The process payments-7d9c5f6b8-xyzzy gives no report: hangs.`,
  );
  expect(formatPlatformSummary({ services: { orders: 'ready' } }, NOW)).toMatch(/\n\nEvery service is ready\.$/);
});

test('a passive gateway is no trouble', () => {
  const missing = [{ reason: 'standby', since: '2026-03-01T02:59:20Z' }];
  const processes = [{ process: 'gateway-2', service: 'gateway', ...idle, ready: false, missing }];
  expect(formatPlatformSummary({ services: { orders: 'ready' }, processes }, NOW)).toMatch(/Every service is ready\.$/);
});

test('advice follows the time for which a service has been unready', () => {
  const missing = [{ reason: 'store-behind-log: run tradewind recover', since: '2026-03-01T02:59:20Z' }];
  const processes = [{ process: 'platform', service: 'inventory', ...idle, ready: false, missing }];
  expect(formatPlatformSummary({ processes }, NOW)).toContain('store-behind-log for 40 s: run tradewind recover');
});

test('a process with several services has a line for each; waiting callers, open breakers and ejected replicas are told', () => {
  const processes: ServiceProcessReport[] = [
    {
      process: 'platform',
      service: 'orders',
      ...idle,
      connections: [{ server: 'postgres', busy: 8, idle: 0, waiting: 3 }],
    },
    {
      process: 'platform',
      service: 'gateway',
      ...idle,
      outbox: [],
      calls: [
        { service: 'orders', breaker: 'open', replicas: 3, ejected: [] },
        { service: 'payments', breaker: 'closed', replicas: 3, ejected: ['http://127.0.0.1:1'] },
      ],
    },
  ];
  expect(formatPlatformSummary({ processes }, NOW)).toBe(
    `PROCESS   SERVICE  STATE  CONNECTIONS              CALLS                                         LEADS
platform  orders   ready  postgres 8/8, 3 waiting                                                log
platform  gateway  ready                           orders breaker open, payments 1 of 3 ejected`,
  );
});

test('ready services with dead letters, parked records or stuck sagas end with those, and with no all-clear', () => {
  const text = formatPlatformSummary(
    {
      services: { jobs: 'ready' },
      queues: [{ queue: 'jobs.void', ready: 0, unsettled: 0, retrying: 0, dead: 13 }],
      parked: [{ group: 'jobs.job', records: 1, keys: 1, error: 'it is\u001bwet' }],
      needOperator: [{ saga: 'job', count: 2, failed: 2, oldest: 'j1', why: 'void: answered 400' }],
    },
    NOW,
  );
  expect(text.split('\n\n').at(-1)?.split('\n')).toEqual([
    'jobs.void has 13 dead letters. Correct the cause and redrive, or archive: tradewind dead-letters list --queue jobs.void',
    'jobs.job has 1 parked record (it is\\u001bwet). It holds up the later events of 1 key. Correct the cause and redrive: tradewind parked list --group jobs.job',
    '2 sagas of job need an operator (void: answered 400). Correct the cause, or end the step by hand: tradewind sagas show j1',
  ]);
});

test('the group of a version of a view that its running service does not read is left out', () => {
  const groups = ['desk.view.list.v1', 'desk.view.list.v2', 'down.view.list.v1'].map((group) => ({ group, lag: 7 }));
  const consumers = [{ name: 'desk.view.list.v1', behind: 7, parked: 0 }];
  const summary = addProcesses({ groups }, [{ process: 'desk', service: 'desk', ...idle, consumers }]);
  expect(summary.groups?.map(({ group }) => group)).toEqual(['desk.view.list.v1', 'down.view.list.v1']);
});

test("in a cluster all releases are shown, with another release's service that is down, and one that is missing", () => {
  const summary = addReleases({ services: { shipping: 'ready' } }, [
    { release: 'parcels', name: 'shipping', ready: 2, wanted: 2, needs: ['billing', 'customs'] },
    { release: 'money', name: 'billing', ready: 0, wanted: 1, needs: ['shipping'] },
  ]);
  expect(formatPlatformSummary(summary, NOW)).toMatch(
    /parcels +shipping 2\/2\nmoney +billing 0\/1\n.*Not ready: billing\..*\n.*work for them waits: customs.$/s,
  );
});

test('a source has the lag that its service reports, or a line that says why it reads nothing', () => {
  const group = 'shipping.source.scans';
  const sources = [
    { source: 'scans', group, lag: 12 },
    { source: 'weights', fault: 'its brokers do not answer' },
  ];
  const summary = addSourceLags({ services: {}, groups: [{ group, lag: 0 }], sources });
  expect(summary.groups).toEqual([{ group, lag: 12 }]);
  expect(formatPlatformSummary(summary, NOW)).toMatch(
    /The source weights reads nothing: its brokers do not answer\. .*$/,
  );
});

test('a retention that waits is named with its time', () => {
  const summary = { services: { orders: 'ready' }, pendingRetention: { period: '6m', until: NOW } } as const;
  expect(formatPlatformSummary(summary, NOW)).toContain(
    'The new retention of 6 minutes waits until 2026-03-01T03:00:00Z.',
  );
});

test('long tables show only the queues and consumers that have something', () => {
  const names = Array.from({ length: 30 }, (_, at) => `desk${at}`);
  const queues = names.map((queue) => ({ queue, ready: 0, unsettled: 0, retrying: 0, dead: 0 }));
  const groups = names.map((group) => ({ group, lag: group === 'desk7' ? 12 : 0 }));
  expect(formatPlatformSummary({ queues, groups }, NOW)).toBe(
    `30 of 30 queues are empty; --json lists all.

CONSUMERS  BEHIND
desk7          12
29 of 30 consumers are up to date; --json lists all.`,
  );
});

test('of twenty services, only those with a trouble or an open saga are listed', () => {
  const names = Array.from({ length: 20 }, (_, at) => `desk${at}`);
  const services = Object.fromEntries(names.map((name) => [name, name === 'desk7' ? 'unready' : 'ready']));
  const openSagas = Object.fromEntries(names.map((name) => [name, { running: name === 'desk3' ? 2 : 0 }]));
  expect(formatPlatformSummary({ services, counts: {}, openSagas }, NOW).split(/\n+/)).toEqual([
    'saga desk3  2 running',
    'sagas       19 of 20 kinds have none open',
    'SERVICE  STATE',
    'desk7    unready',
    '19 of 20 services are ready; --json lists all.',
    'Not ready: desk7. Start what is down.',
  ]);
});
