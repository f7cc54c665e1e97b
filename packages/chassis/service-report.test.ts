import { CodedError } from '@tradewind/messages/errors.ts';
import { expect, test } from '@jest/globals';
import { Gauge, Registry } from 'prom-client';
import { registerActivity } from './activity.ts';
import { Readiness } from './readiness.ts';
import { readServiceReport } from './service-report.ts';
import { systemClock } from './system/clock.ts';

/** Creates a registry with these values, as the adapters of a service register them. */
function registryOf(values: Record<string, [labels: Record<string, string>, value: number][]>): Registry {
  const registry = new Registry();
  for (const [name, samples] of Object.entries(values)) {
    const labelNames = Object.keys(samples[0]?.[0] ?? {});
    const gauge = new Gauge({ name, help: name, labelNames, registers: [registry] });
    for (const [labels, value] of samples) gauge.set(labels, value);
  }
  return registry;
}

test('a report says what the metrics say', async () => {
  const registry = registryOf({
    server_connections: [
      [{ server: 'postgres', state: 'busy' }, 5],
      [{ server: 'postgres', state: 'idle' }, 1],
    ],
    server_connections_awaited: [[{ server: 'postgres' }, 14]],
    balancer_breaker_state: [
      [{ service: 'inventory', state: 'closed' }, 0],
      [{ service: 'inventory', state: 'open' }, 1],
    ],
    balancer_endpoint_active: [
      [{ service: 'inventory', endpoint: 'http://a' }, 0],
      [{ service: 'inventory', endpoint: 'http://b' }, 1],
    ],
    log_consumer_lag: [
      [{ group: 'orders.saga', topic: 'a' }, 3],
      [{ group: 'orders.saga', topic: 'b' }, 4],
    ],
    parked_records: [[{ group: 'orders.saga' }, 2]],
    log_partitions_assigned: [[{ group: 'orders.saga', topic: 'a' }, 6]],
    tasks_messages: [
      [{ queue: 'q', state: 'ready' }, 8],
      [{ queue: 'q', state: 'retrying' }, 1],
      [{ queue: 'q', state: 'dead' }, 7],
    ],
    outbox_rows: [[{ lane: 'log' }, 9]],
    outbox_oldest_seconds: [[{ lane: 'log' }, 35]],
    outbox_leader: [[{ lane: 'log' }, 1]],
  });
  registerActivity(registry, () => false);
  const missing = [{ reason: 'store-unavailable', since: '2026-03-01T10:00:00.000Z' }];
  expect(await readServiceReport(registry, missing)).toEqual({
    ready: false,
    active: false,
    missing,
    connections: [{ server: 'postgres', busy: 5, idle: 1, waiting: 14 }],
    calls: [{ service: 'inventory', breaker: 'open', replicas: 2, ejected: ['http://a'] }],
    consumers: [
      { name: 'orders.saga', behind: 7, parked: 2, partitions: 6 },
      { name: 'q', behind: 9, parked: 7 },
    ],
    overdue: [],
    outbox: [{ lane: 'log', rows: 9, oldestSeconds: 35, leads: true }],
  });
});

test('a service that has none of it has an empty report', async () => {
  expect(await readServiceReport(new Registry(), [])).toEqual({
    ready: true,
    active: true,
    missing: [],
    connections: [],
    calls: [],
    consumers: [],
    overdue: [],
    outbox: [],
  });
});

test('what is missing keeps the time at which it was first found missing', async () => {
  let now = 0;
  let find = (): Promise<string[]> => Promise.resolve(['a']);
  const readiness = new Readiness({ unreadyReasons: () => find() }, { ...systemClock, now: () => now });
  const missing = async () => (await readiness.missing()).map(({ reason, since }) => [reason, Date.parse(since)]);
  expect(await missing()).toEqual([['a', 0]]);
  now = 1_000;
  find = () => Promise.resolve(['a', 'b']);
  expect(await readiness.unreadyReasons()).toEqual(['a', 'b']);
  now = 2_000;
  expect(await missing()).toEqual([
    ['a', 0],
    ['b', 1_000],
  ]);
  find = () => Promise.reject(new CodedError('store-unavailable', { title: '', canRetry: true }));
  expect(await missing()).toEqual([['store-unavailable', 2_000]]);
  find = () => Promise.resolve([]);
  expect(await missing()).toEqual([]);
});
