import { expect, test } from '@jest/globals';
import { conclude, judgeReply } from './verdict.ts';

test.each([
  [409, 'sold-out', {}, 'refused'],
  [409, 'sold-out', { 'idempotent-replay': 'true' }, 'key-spent'],
  [409, 'request-already-done', { 'idempotent-replay': 'true' }, 'importedBefore'],
  [422, 'idempotency-key-reused', {}, 'importedBefore'],
  [403, 'forbidden', {}, 'refused'],
  [403, 'tenant-missing', {}, 'stop'],
  [302, undefined, {}, 'stop'],
  [500, 'internal', {}, 'unknown'],
  [503, 'overloaded', {}, 'stop'],
])('%d %s with the headers %j means %s', (status, code, headers, type) => {
  expect(judgeReply({ status, headers, body: { code }, tries: 1 }).type).toBe(type);
});

test('a stop frees a row only if none of its requests can have taken effect', () => {
  const stop = { type: 'stop', reason: 'down' } as const;
  expect(conclude(stop, false, 0)).toEqual({ next: { state: 'refused', attempt: 0 } });
  expect(conclude(stop, true, 0)).toEqual({ outcome: { type: 'unknown', reason: 'down' } });
});
