import { expect, test } from '@jest/globals';
import { collectDefaultMetrics, Gauge, Registry } from 'prom-client';
import { createRequestMetrics, type AnsweredRequest } from '../metrics.ts';
import { describeMetrics } from './metrics-page.ts';

const PROMETHEUS = 'application/openmetrics-text;version=1.0.0;q=0.5,text/plain;version=0.0.4;q=0.3,*/*;q=0.2';
const TRACE = '4bf92f3577b34da6a3ce929d0e0e4736';

function openRegistry() {
  const metrics = new Registry();
  collectDefaultMetrics({ register: metrics });
  new Gauge({
    name: 'queue_messages',
    help: 'Read when it is scraped.',
    labelNames: ['queue'],
    registers: [metrics],
    collect() {
      this.reset();
      this.set({ queue: 'tasks' }, 3);
    },
  });
  const requestCame = createRequestMetrics(metrics, 'orders');
  return { metrics, observe: (seen: AnsweredRequest) => requestCame()(seen) };
}
/** Lists the series of a metrics page, as names with their labels. */
const series = (page: string) =>
  page.split('\n').flatMap((line) => (/^[a-z]/.test(line) ? [line.replace(/ #.*/, '').replace(/ [^ ]*$/, '')] : []));

test('both formats have the same series, whichever was asked for first', async () => {
  const { metrics, observe } = openRegistry();
  observe({ route: '/orders', method: 'POST', status: 202, ms: 12, traceparent: undefined });
  const before = await describeMetrics(metrics, undefined);
  const open = await describeMetrics(metrics, PROMETHEUS);
  const after = await describeMetrics(metrics, 'text/plain');
  expect(open.contentType).toMatch(/^application\/openmetrics-text/);
  expect(open.body).toMatch(/# EOF\n$/);
  expect(after.contentType).toMatch(/^text\/plain/);
  expect(series(before.body)).toContain(
    'http_requests_total{service="orders",route="/orders",method="POST",status="202"}',
  );
  expect(series(before.body)).toContain('queue_messages{queue="tasks"}');
  expect(series(open.body)).toEqual(series(before.body));
  expect(series(after.body)).toEqual(series(before.body));
});

test('a bucket names the last trace that was recorded of such a request', async () => {
  const { metrics, observe } = openRegistry();
  const seen = { route: '/orders', method: 'POST', status: 202, ms: 12 };
  observe({ ...seen, traceparent: `00-${TRACE}-00f067aa0ba902b7-01` });
  observe({ ...seen, traceparent: `00-${'b'.repeat(32)}-00f067aa0ba902b7-00` });
  const { body } = await describeMetrics(metrics, PROMETHEUS);
  const exemplars = body.split('\n').filter((line) => line.includes(' # '));
  expect(exemplars).toEqual([expect.stringContaining(`le="0.02",`)]);
  expect(exemplars[0]).toMatch(new RegExp(`} 2 # {trace_id="${TRACE}"} 0.012 [0-9.]+$`));
});

test('each scrape has all requests so far, once, of each service that shares the registry', async () => {
  const { metrics, observe } = openRegistry();
  const seen = { route: '/orders', method: 'GET', status: 200, ms: 1_000, traceparent: undefined };
  const answered = createRequestMetrics(metrics, 'history')();
  const values = async (accept?: string) =>
    (await describeMetrics(metrics, accept)).body
      .match(/(?<=^http_\w+(flight|total|sum|count)\{.*\} )\d+$/gm)
      ?.map(Number);
  for (let count = 0; count < 300; count += 1) observe(seen);
  expect(await values(PROMETHEUS)).toEqual([300, 300, 300, 0, 1]);
  answered(seen);
  expect(await values()).toEqual([300, 1, 300, 300, 1, 1, 0, 0]);
  expect(await values()).toEqual([300, 1, 300, 300, 1, 1, 0, 0]);
});
