/** @jest-environment ./test/jest/environment.js */
// The SDK that this file starts stays registered in its global object, where other tests would take it for an application's.
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { propagation, context, trace } from '@opentelemetry/api';
import { startNodeSdk } from '@opentelemetry/sdk-node';
import { NoopSpanProcessor, type ReadableSpan } from '@opentelemetry/sdk-trace';
import { pino } from 'pino';
import { contract, post, saga, service, system, worker, z } from 'tradewind';
import { testDatabase } from '../../../test/harness/database.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { embed } from './embed.ts';
import type { Embedded } from './types.ts';

// An application that has its own OpenTelemetry and its own logger embeds a system.

const letter = z.object({ letterId: z.string() });
const letters = contract('letters', { commands: { Send: letter }, events: { Sent: letter } });
const sending = worker(letters.Send, {
  run(data, { runtime: { logger } }) {
    trace.getTracer('app').startSpan('print').end();
    const err = Object.assign(new Error('cannot reach postgres://app:hunter2@db/app'), { input: 'hunter2' });
    logger.warn({ err }, 'the archive is down');
    return letters.Sent(data);
  },
});
const mailing = saga(letters, 'mailing', { input: letter, id: 'letterId' }).step(letters.Send, {
  done: letters.Sent,
  pivot: true,
});

const spans: ReadableSpan[] = [];
const lines: string[] = [];
const collecting = Object.assign(new NoopSpanProcessor(), { onEnd: (span: ReadableSpan) => void spans.push(span) });
const sdk = startNodeSdk({ spanProcessors: [collecting], metricReaders: [], logRecordProcessors: [] });
let database: Awaited<ReturnType<typeof testDatabase>>;
let office: Embedded;
let traceId: string;

beforeAll(async () => {
  database = await testDatabase();
  const services = [service(letters, [sending, mailing, post('/mailings', mailing)])];
  const logger = pino({ level: 'warn' }, { write: (line: string) => void lines.push(line) });
  office = await embed(system('office', { services }), { databaseUrl: database.url, env: {}, logger });
  await trace.getTracer('app').startActiveSpan('click', async (span) => {
    traceId = span.spanContext().traceId;
    await office.as({ operator: 'app' }).start(mailing, { letterId: 'a' });
    span.end();
  });
  await waitUntil('the letter is printed', () => spans.some(({ name }) => name === 'print'));
});
afterAll(async () => {
  await office.stop();
  await Promise.all([database.drop(), sdk.shutdown()]);
});

test("the application's spans and propagation go on working", () => {
  const headers: Record<string, string> = {};
  trace.getTracer('app').startActiveSpan('later', (span) => {
    propagation.inject(context.active(), headers);
    span.end();
  });
  expect(spans.map(({ name }) => name)).toContain('later');
  expect(headers['traceparent']).toMatch(/^00-/);
});

test("the handle, the saga and the worker's own span and log line are in the application's trace", () => {
  const inTrace = spans.filter((span) => span.spanContext().traceId === traceId).map(({ name }) => name);
  expect(inTrace).toEqual(expect.arrayContaining(['click', 'POST /mailings', 'print']));
  expect(lines.find((line) => line.includes('the archive is down'))).toContain(traceId);
});

test("a request's header goes before an active span of another trace, but not before its own child", async () => {
  const api = office.fetchHandler({ caller: () => ({ operator: 'app' }) });
  const send = (letterId: string, named: (active: string) => string) =>
    trace.getTracer('app').startActiveSpan('serve', async (span) => {
      const { traceId: active, spanId } = span.spanContext();
      const traceparent = `00-${named(active)}-${'1'.repeat(16)}-01`;
      const headers = { traceparent, 'idempotency-key': letterId, 'content-type': 'application/json' };
      await api(
        new Request('http://office.test/mailings', { method: 'POST', headers, body: JSON.stringify({ letterId }) }),
      );
      span.end();
      const outermost = spans.findLast(({ name }) => name === 'POST /mailings');
      return { parent: outermost?.parentSpanContext?.spanId, spanId };
    });
  expect((await send('b', () => 'a'.repeat(32))).parent).toBe('1'.repeat(16));
  const { parent, spanId } = await send('c', (active) => active);
  expect(parent).toBe(spanId);
});

test("the application's logger gets no password", () => {
  expect(lines.join()).toContain('cannot reach postgres://');
  expect(lines.join()).not.toContain('hunter2');
});
