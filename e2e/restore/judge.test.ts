import { expect, test } from '@jest/globals';
import { judge, type Evidence } from './judge.ts';

const request = (orderId: string, ...retried: string[]) => ({ orderId, acknowledgedAt: 10, productId: 'p', retried });
const listed = (statuses: Record<string, string>) => new Map(Object.entries({ a: 'confirmed', ...statuses }));
const sound: Evidence = {
  requests: [request('a', 'a')],
  toldConfirmed: new Set(['a']),
  listed: listed({}),
  scarce: { productId: 'p', received: 1, sold: 1 },
  namedLost: new Set(),
  knownUntil: Infinity,
};
const replaced = [request('a'), request('b', 'c')];

test.each<[string, Partial<Evidence>]>([
  ['a retry that gets its first answer', {}],
  [
    'a retry in the place of an order that was named as lost',
    { requests: replaced, listed: listed({ b: 'cancelled', c: 'cancelled' }), namedLost: new Set(['b']) },
  ],
  [
    'a retry in the place of an order of the time that left no trace',
    { requests: replaced, listed: listed({ c: 'cancelled' }), knownUntil: 9 },
  ],
])('%s breaks no promise', (_, change) => {
  expect(judge({ ...sound, ...change })).toEqual([]);
});

test.each<[string, Partial<Evidence>]>([
  ['One key has ordered 2 times', { requests: replaced, listed: listed({ b: 'cancelled', c: 'cancelled' }) }],
  ['b was acknowledged, and is gone', { requests: [request('a'), request('b')], knownUntil: 11 }],
  ['a was shown as confirmed, and is cancelled', { listed: listed({ a: 'cancelled' }) }],
  ['a was reported as lost, and is confirmed', { namedLost: new Set(['a']) }],
  ['b exists, though its key was answered with another', { listed: listed({ b: 'cancelled' }) }],
  [
    'Of 1 units, customers were promised 2',
    { requests: [request('a'), request('b')], listed: listed({ b: 'confirmed' }), toldConfirmed: new Set(['a', 'b']) },
  ],
])('the judge finds: %s', (problem, change) => {
  expect(judge({ ...sound, ...change })).toEqual([expect.stringContaining(problem)]);
});
