import { expect, test } from '@jest/globals';
import type { SpanEnd, SpanStart, Tracer } from '../tracer.ts';
import { httpErrors, type HttpRequest, type HttpResponse } from './client.ts';
import { startServerSpan, traceRequests } from './spans.ts';

const TRACE = '0af7651916cd43dd8448eb211c80319c';
const parent = `00-${TRACE}-b7ad6b7169203331-01`;
const own = `00-${TRACE}-1111111111111111-01`;

/** Creates a tracer that records its spans. */
function recorder() {
  const spans: { name: string; start: SpanStart; end?: SpanEnd | undefined }[] = [];
  const tracer: Tracer = {
    mayRecord: (given) => given?.endsWith('1') ?? true,
    start(name, start = {}) {
      const span: (typeof spans)[number] = { name, start };
      spans.push(span);
      return { traceparent: own, end: (end) => void (span.end = end) };
    },
  };
  return { tracer, spans };
}

test.each([
  ['POST', '/orders/{orderId}/cancel', 'POST /orders/{orderId}/cancel', 'POST'],
  ['GET', undefined, 'GET', 'GET'],
  ['BREW', undefined, 'HTTP', '_OTHER'],
])('a request %s to %s has the span %s', (method, route, name, told) => {
  const { tracer, spans } = recorder();
  const raw = { method, path: '/orders/o-1/cancel', headers: {}, body: Buffer.alloc(0) };
  const span = startServerSpan(tracer, raw, { route, traceparent: parent });
  expect(span.traceparent).toBe(own);
  span.end(503);
  expect(spans).toEqual([
    {
      name,
      start: expect.objectContaining({
        kind: 'server',
        parent,
        attributes: expect.objectContaining({ 'http.request.method': told, 'http.route': route }),
      }),
      end: { attributes: { 'http.response.status_code': 503 }, error: '503' },
    },
  ]);
});

const request: HttpRequest = {
  service: 'http://10.0.0.7:8080',
  method: 'GET',
  path: '/products?ids=a',
  headers: { traceparent: parent, accept: '*/*' },
  deadline: 0,
};

test('a request that is sent has a span, under which its receiver works', async () => {
  const { tracer, spans } = recorder();
  const sent: HttpRequest[] = [];
  const answer: HttpResponse = { status: 200, headers: {}, body: Buffer.alloc(0) };
  const http = traceRequests({ send: (each) => (sent.push(each), Promise.resolve(answer)) }, tracer);
  expect(await http.send(request)).toBe(answer);
  const untraced = { ...request, headers: { traceparent: parent.replace(/1$/, '0') } };
  await http.send(untraced);
  expect(sent).toEqual([{ ...request, headers: { traceparent: own, accept: '*/*' } }, untraced]);
  expect(spans).toMatchObject([
    {
      name: 'GET',
      start: {
        kind: 'client',
        parent,
        attributes: {
          'url.full': 'http://10.0.0.7:8080/products',
          'server.address': '10.0.0.7',
          'server.port': 8080,
        },
      },
      end: { attributes: { 'http.response.status_code': 200 } },
    },
  ]);
});

test('a request that fails ends its span with the error', async () => {
  const { tracer, spans } = recorder();
  const error = httpErrors.error('http-unreachable');
  await expect(traceRequests({ send: () => Promise.reject(error) }, tracer).send(request)).rejects.toBe(error);
  expect(spans[0]?.end).toEqual({ error });
});
