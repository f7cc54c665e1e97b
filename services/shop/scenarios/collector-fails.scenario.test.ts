import { once } from 'node:events';
import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { RunningPlatform } from '../../../test/harness/running-platform.ts';

/** The size of each service's queue of spans for the collector, which a few orders fill. */
const QUEUE = 64;
const environment = process.env;

let running: RunningPlatform;
let collector: Server;
let answer: RequestListener;
beforeAll(async () => {
  collector = createServer((request, response) => {
    request.resume().on('end', () => answer(request, response));
  }).listen(0, '127.0.0.1');
  await once(collector, 'listening');
  const env = {
    OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${(collector.address() as AddressInfo).port}`,
    OTEL_BSP_MAX_QUEUE_SIZE: String(QUEUE),
    OTEL_BSP_MAX_EXPORT_BATCH_SIZE: '32',
    // A batch leaves the queue at each timeout, and even a slow machine must fill the queue faster than that.
    OTEL_BSP_EXPORT_TIMEOUT: '5000',
    OTEL_BSP_SCHEDULE_DELAY: '100',
  };
  process.env = { ...environment, ...env };
  running = await RunningPlatform.start(undefined, { logLevel: 'warn', env });
});
afterAll(async () => {
  answer = (_, response) => void response.end();
  collector.closeAllConnections();
  await running.stop();
  process.env = environment;
  collector.closeAllConnections();
  collector.close();
});

/** Counts the spans of all services that no collector got, by reason. */
async function lost(): Promise<Record<string, number>> {
  const { text } = await running.request('GET', '/metrics');
  const found: Record<string, number> = {};
  for (const [, reason = '', spans] of text.matchAll(/^trace_spans_lost_total\{.*reason="(\w+)".*\} (\d+)/gm))
    found[reason] = (found[reason] ?? 0) + Number(spans);
  return found;
}

test.each<[string, string, RequestListener]>([
  ['refuses', 'OTLPExporterError', (_, response) => void response.writeHead(400).end()],
  ['never answers', 'queue_full', () => undefined],
])('orders go on while the collector %s, and a metric counts the spans that are lost', async (_, reason, failing) => {
  answer = failing;
  const { customerId, productIds } = await running.createShop({ stock: 1_000, credit: 9_000_000 });
  const lines = productIds.map((productId) => ({ productId, quantity: 1 }));
  const { [reason]: before = 0 } = await lost();
  for (const until = Date.now() + 10_000; ((await lost())[reason] ?? 0) === before;) {
    if (Date.now() > until) throw new Error('no span was lost');
    await Promise.all(Array.from({ length: 20 }, () => running.placeAndSettle({ customerId, lines })));
  }
  await running.checkLedger();
  const told = running.log.filter(({ msg }) => msg === 'traces may be lost').map(({ problem }) => String(problem));
  expect(told.length).toBeGreaterThan(0);
  expect(told.length).toBeLessThan(30);
});
