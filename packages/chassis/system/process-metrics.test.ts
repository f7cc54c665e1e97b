import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { collectDefaultMetrics, Registry } from 'prom-client';
import { describeMetrics } from '../http/express/metrics-page.ts';
import { registerProcessMetrics } from './process-metrics.ts';

test('it has every metric that the library has by default', async () => {
  const [ours, theirs] = [new Registry(), new Registry()];
  registerProcessMetrics(ours);
  collectDefaultMetrics({ register: theirs });
  expect((await ours.metrics()).match(/^# .*/gm)).toEqual((await theirs.metrics()).match(/^# .*/gm));
});

test.each(['text/plain', 'application/openmetrics-text'])(
  'as %s, the lag of the event loop shows a stall, and not the time between samples',
  async (accept) => {
    const metrics = new Registry();
    registerProcessMetrics(metrics);
    await sleep(650);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 400);
    await sleep(150);
    const { body } = await describeMetrics(metrics, accept);
    const lag = (name: string) => Number(new RegExp(`^nodejs_eventloop_lag_${name}_seconds (.*)`, 'm').exec(body)![1]);
    expect(lag('min')).toBeLessThan(0.09);
    expect(lag('max')).toBeGreaterThan(0.3);
  },
);
