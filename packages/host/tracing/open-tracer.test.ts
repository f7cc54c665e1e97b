import { expect, test } from '@jest/globals';
import { traceFields } from '@tradewind/chassis/log-fields.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { noTracer } from '@tradewind/chassis/tracer.ts';
import { errorCatalogue } from '@tradewind/messages/errors.ts';
import type { FinishedSpan } from './finished-span.ts';
import { exportLogLine } from './log-spans.ts';
import { openTracer } from './open-tracer.ts';

const TRACE = '0af7651916cd43dd8448eb211c80319c';
const parent = `00-${TRACE}-b7ad6b7169203331-01`;
const logger = { warn: () => undefined };

async function open(service: string, env: Record<string, string> = {}) {
  const spans: FinishedSpan[] = [];
  const { tracer, close } = await openTracer({ service, env, clock, logger, collect: (span) => void spans.push(span) });
  return { tracer, spans, close };
}

test('nothing is recorded unless the environment or the process asks for it', async () => {
  expect((await openTracer({ service: 'orders', env: {}, clock, logger })).tracer).toBe(noTracer);
  expect((await open('orders', { OTEL_SDK_DISABLED: 'true' })).tracer).toBe(noTracer);
  expect(noTracer.start('work', { parent }).traceparent).toBe(parent);
  expect(noTracer.start('work').traceparent).toBeUndefined();
});

test('spans of several services make one trace, each under its parent and its own name', async () => {
  const [first, second] = [await open('gateway'), await open('orders')];
  const outer = first.tracer.start('POST /orders', { kind: 'server', parent });
  const inner = second.tracer.start('append events', {
    parent: outer.traceparent,
    attributes: { rows: 2, none: undefined },
  });
  inner.end();
  outer.end({ attributes: { 'http.response.status_code': 202 } });
  const [above, below] = [first.spans[0], second.spans[0]];
  expect(above).toMatchObject({
    traceId: TRACE,
    parentId: 'b7ad6b7169203331',
    service: 'gateway',
    name: 'POST /orders',
    kind: 'server',
    attributes: { 'http.response.status_code': 202 },
  });
  expect(below).toMatchObject({ traceId: TRACE, parentId: above?.spanId, service: 'orders', attributes: { rows: 2 } });
  expect(outer.traceparent).toBe(`00-${TRACE}-${above?.spanId}-01`);
});

test('a span without a parent begins a trace; a malformed parent is none', async () => {
  const { tracer, spans } = await open('orders');
  for (const wrong of [undefined, 'none1', `00-${TRACE}-01`]) tracer.start('POST /orders', { parent: wrong }).end();
  expect(spans).toHaveLength(3);
  expect(new Set(spans.map(({ traceId }) => traceId)).size).toBe(3);
  for (const span of spans) expect(span).not.toHaveProperty('parentId');
});

test('what the caller does not sample is not recorded, and goes on as it came', async () => {
  const { tracer, spans } = await open('orders');
  const unsampled = `00-${TRACE}-b7ad6b7169203331-00`;
  const span = tracer.start('POST /orders', { parent: unsampled });
  span.end({ error: new Error('unseen') });
  expect([span.traceparent, tracer.mayRecord(unsampled), spans]).toEqual([unsampled, false, []]);
});

test.each([
  ['00', '03', 1, '03'],
  ['00', '02', 0, '02'],
  ['00', '0b', 1, '03'],
  ['00', '11', 1, '01'],
  ['00', '10', 0, '10'],
  ['cc', '01-later', 1, '01'],
])(
  'a parent of version %s with the flags %s has %i spans, and goes on with %s',
  async (version, flags, count, next) => {
    const { tracer, spans } = await open('orders');
    const span = tracer.start('POST /orders', { parent: `${version}-${TRACE}-b7ad6b7169203331-${flags}` });
    span.end();
    expect(spans.map(({ traceId }) => traceId)).toEqual(Array.from({ length: count }, () => TRACE));
    expect(span.traceparent).toMatch(new RegExp(`^00-${TRACE}-[0-9a-f]{16}-${next}$`));
  },
);

test('an error is told by its code, or its name, with its message', async () => {
  const { tracer, spans } = await open('orders');
  const errors = errorCatalogue('shop', { 'out-of-tea': { title: 'No tea', canRetry: false } });
  for (const error of [errors.error('out-of-tea', 'none left'), new TypeError('x is undefined'), '503'])
    tracer.start('work', { parent }).end({ error });
  expect(spans.map(({ error, attributes }) => [attributes['error.type'], error])).toEqual([
    ['out-of-tea', expect.stringContaining('none left')],
    ['TypeError', 'x is undefined'],
    ['503', '503'],
  ]);
});

test('a warning of a recorded trace is exported as its span, without its fields; other lines are not', async () => {
  const { tracer, spans } = await open('orders');
  const fields = traceFields(tracer.start('work', { parent }).traceparent);
  const err = new Error('no charge', { cause: new Error('read ECONNRESET') });
  const entry = { service: 'orders', level: 'warn', message: 'task not done', fields: { ...fields, err, name: 'Ada' } };
  exportLogLine(tracer, entry);
  exportLogLine(tracer, { ...entry, level: 'info' });
  exportLogLine(tracer, { ...entry, fields: { ...fields, trace_id: 'f'.repeat(32) } });
  expect(spans).toMatchObject([
    { name: 'task not done', parentId: fields.span_id, error: 'no charge: read ECONNRESET' },
  ]);
  expect(spans[0]?.attributes).toEqual({ 'tradewind.log.level': 'warn', 'error.type': 'Error' });
});

test('reads are not worth a trace, unless their caller asks for one', async () => {
  const { tracer, spans } = await open('gateway');
  const attributes = { 'http.request.method': 'GET' };
  const read = tracer.start('GET /orders', { attributes });
  read.end();
  expect([read.traceparent?.slice(-2), spans]).toEqual(['00', []]);
  tracer.start('GET /orders', { parent, attributes }).end();
  expect(spans).toHaveLength(1);
});
