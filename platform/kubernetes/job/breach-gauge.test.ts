import { expect, test } from '@jest/globals';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import { openBreachGauge } from './breach-gauge.ts';

const NOW = Date.parse('2027-01-01T03:17:00Z');
const SCHEDULED = `ledger-${NOW / 60_000}`;

test.each([
  ['a scheduled Job succeeds once its breach was read', SCHEDULED, '/metrics', { succeeds: true, values: ['0', '1'] }],
  ['a scheduled Job fails if its breach was not read', SCHEDULED, '/', { succeeds: false, values: ['0'] }],
  ['a Job that a user has made fails at once', 'ledger-20270101', '/metrics', { succeeds: false, values: ['0'] }],
  ['a Job of the command line fails at once', 'ledger-4051729386', '/metrics', { succeeds: false, values: ['0'] }],
])('%s', async (_, job, askedMeanwhile, { succeeds, values }) => {
  const [port] = await findFreePorts(1);
  const read: string[] = [];
  const ask = async (path: string) => {
    const response = await fetch(`http://127.0.0.1:${port}${path}`);
    read.push(...((await response.text()).match(/^ledger.*/m) ?? []));
  };
  const clock = { now: () => NOW, sleep: () => ask(askedMeanwhile) };
  const gauge = await openBreachGauge({ TRADEWIND_JOB: job, TRADEWIND_BREACH_PORT: String(port) }, clock);
  await ask('/metrics');
  expect(await gauge?.report().finally(gauge.close)).toBe(succeeds);
  expect(read).toEqual(values.map((value) => `ledger_job_breached{job_name="${job}"} ${value}`));
});
