import { expect, test } from '@jest/globals';
import type { Fact } from '../surface.ts';
import { compareFacts } from './facts.ts';

const compare = (before: Fact, now: Fact) => compareFacts({ it: before }, { it: now }).map(({ how }) => how);

test.each<[Fact, Fact, string]>([
  [{ default: '100' }, { default: '50' }, 'default was "100", is "50"'],
  [{ short: '-n' }, {}, 'short was "-n", is none'],
  [{ default: null }, { default: 1 }, 'default was null, is 1'],
  [{}, { requiredBy: 'orders' }, 'is required now'],
  [{ choices: ['a', 'b'] }, { choices: ['a', 'c'] }, 'no longer accepts b'],
  [{}, { choices: ['a'] }, 'accepts only a now'],
  [{ labels: ['route', 'status'] }, { labels: ['route', 'code'] }, 'lost the label status'],
  [{ exits: [0, 3] }, { exits: [0] }, 'lost the exit code 3'],
  [{ meanings: ['type', 'value'] }, { meanings: ['type'] }, 'lost the use as a value'],
  [{ types: ['number'] }, { types: ['null', 'number'] }, 'can be null now, was number'],
  [{ defaults: ['8080', '8090'] }, { defaults: ['8090'] }, 'lost the default 8080'],
])('%j becoming %j is a break', (before, now, how) => {
  expect(compare(before, now)).toEqual([how]);
});

test.each<[Fact, Fact]>([
  [{}, { short: '-n', default: '1' }],
  [{ requiredBy: 'orders' }, {}],
  [{ choices: ['a'] }, { choices: ['b', 'a'] }],
  [{ choices: ['a'] }, {}],
  [{ labels: ['route'] }, { labels: ['zone', 'route'] }],
  [{ types: ['null', 'number'] }, { types: ['number'] }],
  [{ types: ['null'] }, { types: ['string'] }],
  [{ defaults: ['8080'] }, {}],
  [{ default: [{ a: 1, b: 2 }] }, { default: [{ b: 2, a: 1 }] }],
])('%j becoming %j is no break', (before, now) => {
  expect(compare(before, now)).toEqual([]);
});

test('what is gone is named once, without its parts', () => {
  const recorded = { 'make e2e': {}, 'make e2e LOAD': {}, 'make e2e-soak': {}, out: {}, 'out.a': {}, 'out[]': {} };
  expect(compareFacts(recorded, {}).map(({ what }) => what)).toEqual(['make e2e', 'make e2e-soak', 'out']);
});

test('a new required input is a break only where the release had what needs it', () => {
  const today = {
    place: {},
    'place --shop': { requiredBy: 'place' },
    'place --note': {},
    ship: {},
    'ship --to': { requiredBy: 'ship' },
  };
  expect(compareFacts({ place: {} }, today)).toEqual([{ what: 'place --shop', how: 'is new and required' }]);
});

test("a chart's new value for a dependency is a break if it changes that dependency's default", () => {
  const recorded = { 'service replicas': { default: 1 }, 'shop orders': {} };
  const withReplicas = (alias: string, replicas: number) =>
    compareFacts(recorded, {
      ...recorded,
      [`shop ${alias}.replicas`]: {
        default: replicas,
        overrides: { value: 'service replicas', within: `shop ${alias}` },
      },
    });
  expect(withReplicas('orders', 0)).toEqual([{ what: 'shop orders.replicas', how: 'default was 1, is 0' }]);
  expect(withReplicas('orders', 1)).toEqual([]);
  expect(withReplicas('shipping', 0)).toEqual([]);
});

test.each([
  [['has(a) || has(b)'], 0],
  [['has(a) && has(b)'], 1],
  [['has(a)', 'has(b)'], 1],
])('a rule has(a) of a CRD that becomes %j gives %i breaks', (rules, breaks) => {
  expect(compareFacts({ spec: { rules: ['has(a)'] } }, { spec: { rules } })).toHaveLength(breaks);
});
