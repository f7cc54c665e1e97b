import { expect, test } from '@jest/globals';
import { answers, silence, unknown } from '../../test/fixtures/pod-states.ts';
import { isOverdue, isSlowedByNode, longestStallOn, type Witness } from './node-state.ts';

const pod = (name: string, more: Partial<Witness> = {}): Witness => ({
  name,
  node: 'a',
  probe: silence(),
  stalledMs: 0,
  slowestAnswerMs: 0,
  takenOut: false,
  ...more,
});
const unreachable = { probe: silence({ reachable: false }) };

const silentFor = (lifelessForMs: number, more = {}) => ({ probe: silence({ lifelessForMs, ...more }) });

test.each<[number, string, Partial<Witness>, Partial<Witness>]>([
  [0, 'another pod there answers', silentFor(9_000), { probe: answers }],
  [0, 'the other silent pod is elsewhere', {}, { ...silentFor(3_000), node: 'b', stalledMs: 5_000 }],
  [0, 'the other silent pod was taken out', {}, { ...silentFor(3_000), takenOut: true }],
  [0, 'the other pod has been silent for long', {}, silentFor(60_000)],
  [0, 'the other pod restarts', {}, silentFor(3_000, { refuses: true })],
  [0, 'only this pod is cut off', unreachable, { probe: answers }],
  [0, 'no pod there can be reached', unreachable, silentFor(3_000, { reachable: false })],
  [0, 'the other pod there was never started', unreachable, { probe: unknown }],
  [0, 'a pod that was taken out has woken up', {}, { probe: answers, stalledMs: 20_000, takenOut: true }],
  [700, 'it dies after a stall', unreachable, { ...silentFor(9_000, { reachable: false }), stalledMs: 700 }],
  [3_000, 'another pod there is silent too', {}, { ...silentFor(3_000), stalledMs: 700 }],
  [700, 'another pod there has recovered from a stall', {}, { probe: answers, stalledMs: 700 }],
  [900, 'the pod itself was slow, and its backlog is full', { ...unreachable, stalledMs: 900 }, { node: 'b' }],
])("a node's longest stall is %d ms when %s", (ms, _, own, other) => {
  expect(longestStallOn(pod('own'), [pod('own', own), pod('other', other)])).toBe(ms);
});

test.each([
  [0, 10_000],
  [800, 14_000],
  [4_000, 30_000],
  [25_000, 60_000],
])('on a node whose longest stall was %d ms, a pod is overdue after %d ms without any answer', (stallMs, ms) => {
  const after = (lifelessForMs: number) => isOverdue(silence({ lifelessForMs }), stallMs, 10_000);
  expect([after(ms - 1), after(ms)]).toEqual([false, true]);
});

test('a pod that refuses connections has five minutes for its container to start again', () => {
  const after = (lifelessForMs: number) => isOverdue(silence({ lifelessForMs, refuses: true }), 0, 10_000);
  expect([after(299_999), after(300_000)]).toEqual([false, true]);
});

const took = (slowestAnswerMs: number, more = {}) => ({ probe: answers, slowestAnswerMs, ...more });

test.each<[boolean, string, Partial<Witness>, Partial<Witness>[]]>([
  [true, 'three pods fall silent at once', {}, [{}, {}]],
  [true, 'two other pods were slow', silentFor(2_900), [took(300), took(900)]],
  [true, 'most pods of all nodes were slow', {}, [took(900, { node: 'b' }), took(900, { node: 'c' }), took(5)]],
  [false, 'the silence is far longer than the delays of the others', silentFor(3_000), [took(300), took(900)]],
  [false, 'only this pod is slow', { slowestAnswerMs: 5_000 }, [took(150), took(150)]],
  [false, 'only one other pod is slow', {}, [took(5_000), took(5)]],
  [false, 'two pods hang together', {}, [{}, took(5)]],
  [
    false,
    'the slow pods are on another node',
    {},
    [took(900, { node: 'b' }), took(900, { node: 'b' }), took(5), took(5)],
  ],
  [false, 'the slow pods were taken out', {}, [took(900, { takenOut: true }), took(900, { takenOut: true })]],
  [false, 'the pod refuses connections', silentFor(600, { refuses: true }), [took(900), took(900)]],
  [false, 'the node is dead', unreachable, [unreachable, unreachable]],
  [false, 'the node has been frozen for ten seconds', silentFor(10_000), [silentFor(10_000), silentFor(10_000)]],
])('it is %s that the node explains a silence when %s', (expected, _, own, others) => {
  const witnesses = [pod('own', own), ...others.map((other, at) => pod(`other-${at}`, other))];
  expect(isSlowedByNode(pod('own', own), witnesses, 600)).toBe(expected);
});
