import { expect, test } from '@jest/globals';
import { toServiceHeaders } from './headers.ts';

const trace = { requestId: 'r-1', traceparent: '00-0123456789abcdef0123456789abcdef-0123456789abcdef-01' };

test("a service learns the caller's identity from the gateway only", () => {
  const given = {
    'x-caller': 'operator:mallory',
    'x-caller-actor': 'mallory',
    'x-deadline': '9999999999999',
    'x-forwarded-for': '1.2.3.4',
    forwarded: 'for=1.2.3.4',
    'x-real-ip': '1.2.3.4',
    authorization: 'Bearer secret',
    cookie: 'a=b',
    host: 'gateway',
    'content-length': '3',
    'transfer-encoding': 'chunked',
    accept: 'text/plain',
    'content-type': 'application/json',
    'idempotency-key': 'k',
  };
  expect(toServiceHeaders(given, { role: 'customer', customerId: 'c-1' }, trace)).toEqual({
    accept: 'text/plain',
    'content-type': 'application/json',
    'idempotency-key': 'k',
    'x-caller': 'customer:c-1',
    'x-request-id': 'r-1',
    traceparent: trace.traceparent,
    via: '1.1 tradewind',
  });
  expect(toServiceHeaders(given, { role: 'anonymous' }, trace)).not.toHaveProperty('x-caller');
  expect(toServiceHeaders(given, { role: 'operator', name: 'cli' }, trace)).not.toHaveProperty('x-caller-actor');
  expect(toServiceHeaders(given, { role: 'operator', name: 'cli', actor: 'olga' }, trace)).toMatchObject({
    'x-caller': 'operator:cli',
    'x-caller-actor': 'olga',
  });
});

test('headers that Connection names are not forwarded', () => {
  expect(
    toServiceHeaders({ connection: 'close, Accept', accept: 'text/plain' }, { role: 'anonymous' }, trace),
  ).not.toHaveProperty('accept');
});
