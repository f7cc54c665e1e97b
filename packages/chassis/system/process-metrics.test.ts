import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { Registry } from 'prom-client';
import { collectProcessMetrics } from './process-metrics.ts';

const SAMPLE_MS = 300;

async function scrape(metrics: Registry, figure: string): Promise<number> {
  const line = new RegExp(`^nodejs_eventloop_lag_${figure}_seconds (.+)$`, 'm').exec(await metrics.metrics());
  return 1_000 * Number(line?.[1]);
}

test('the lag of the event loop leaves out the time between two samples, and shows a blocked loop', async () => {
  const metrics = new Registry();
  collectProcessMetrics(metrics, SAMPLE_MS);
  await sleep(4 * SAMPLE_MS);
  expect(await scrape(metrics, 'min')).toBeLessThan(SAMPLE_MS * 0.9);
  await sleep(1.5 * SAMPLE_MS);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2 * SAMPLE_MS);
  await sleep(10);
  expect(await scrape(metrics, 'p99')).toBeGreaterThan(SAMPLE_MS * 0.9);
  expect(await scrape(metrics, 'max')).toBeLessThan(SAMPLE_MS * 0.9);
});
