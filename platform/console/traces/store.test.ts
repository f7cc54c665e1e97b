import { expect, test } from '@jest/globals';
import type { FinishedSpan } from '@tradewind/host/tracing/finished-span.ts';
import { TraceStore } from './store.ts';

const span = (traceId: string, startedAt: number, order?: string): FinishedSpan => ({
  traceId,
  spanId: `${traceId}-${startedAt}`,
  service: 'orders',
  name: 'work',
  kind: 'internal',
  startedAt,
  duration: 1,
  attributes: order === undefined ? {} : { 'messaging.message.conversation_id': order },
});
const times = (store: TraceStore, order: string) => store.find(order).spans.map(({ startedAt }) => startedAt);

test('the spans of an order are found in the order of time, those that came before it was known included', () => {
  const store = new TraceStore();
  for (const each of [span('a', 2), span('a', 1), span('b', 3), span('a', 5, 'o-1'), span('a', 4)]) store.add(each);
  expect([times(store, 'o-1'), times(store, 'o-2')]).toEqual([[1, 2, 4, 5], []]);
});

test('several traces of an order are told together, and one trace may have several orders', () => {
  const store = new TraceStore();
  for (const each of [span('placed', 1, 'o-1'), span('cancelled', 2, 'o-1'), span('placed', 3, 'o-2')]) store.add(each);
  expect([times(store, 'o-1'), times(store, 'o-2')]).toEqual([
    [1, 2, 3],
    [1, 3],
  ]);
});

test('the oldest traces make room, and are counted; mere reads push out no order', () => {
  const store = new TraceStore({ traces: 2 });
  store.add(span('a', 1, 'o-1'));
  for (let read = 0; read < 10; read += 1) store.add(span(`read-${read}`, read));
  expect([times(store, 'o-1'), store.find('o-1').dropped]).toEqual([[1], 8]);
  store.add(span('b', 2, 'o-2'));
  store.add(span('c', 3, 'o-3'));
  expect(['o-1', 'o-2', 'o-3'].map((order) => times(store, order))).toEqual([[], [2], [3]]);
  expect(store.find('o-1').dropped).toBe(9);
});

test('spans take a bounded amount of memory, however long their texts and however many one trace has', () => {
  const store = new TraceStore({ bytes: 100_000 });
  store.add(span('small', 0, 'o-0'));
  for (let at = 1; at <= 30; at += 1) store.add({ ...span('large', at, 'o-1'), name: 'x'.repeat(10_000) });
  expect(times(store, 'o-0')).toEqual([]);
  expect(times(store, 'o-1').length).toBeLessThan(6);
  expect(times(store, 'o-1').length + store.find('o-1').dropped).toBe(31);
});

test('recent traces tell their first span, their ids and a failure, and many reads hide none that has messages', () => {
  const store = new TraceStore({ traces: 150 });
  store.add({ ...span('a', 5, 'o-1'), service: 'payments', error: 'declined' });
  store.add({ ...span('a', 2), name: 'POST /orders' });
  for (let read = 0; read < 200; read += 1) store.add(span(`read-${read}`, 10 + read));
  const recent = store.recent();
  expect(recent.find(({ traceId }) => traceId === 'a')).toEqual({
    terms: ['declined'],
    traceId: 'a',
    name: 'POST /orders',
    startedAt: 2,
    endedAt: 6,
    services: ['orders', 'payments'],
    correlationIds: ['o-1'],
    failed: true,
  });
  expect([recent.length, recent.at(-1)?.traceId]).toEqual([151, 'read-199']);
});
