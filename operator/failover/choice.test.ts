import { expect, test } from '@jest/globals';
import { answerRequest, chooseActive, type Candidate, type Health } from './choice.ts';

const answers: Health = { state: 'answers', lastMs: 1_000 };
const ready: Health = { state: 'ready' };
const silent: Health = { state: 'silent', flaw: 'does not answer', sinceMs: 600 };
const answeredBefore: Health = { state: 'answers', lastMs: 650 };
const unfit: Health = { state: 'unfit', flaw: 'is being deleted' };

/** Builds the pods a, b, c, … in the order in which they became ready. Pod a is the active one. */
const pods = (...states: Health[]): Candidate[] =>
  states.map((health, index) => ({
    name: 'abcdef'.charAt(index),
    health,
    isCurrent: true,
    readySince: `2026-01-0${index + 1}T00:00:00Z`,
  }));
const activeForMs = 60_000;
const silentForMs = 400;
const choose = (...states: Health[]) => chooseActive({ active: 'a', activeForMs, silentForMs, pods: pods(...states) });

test.each([
  ['stays while it is well', [answers, answers], { state: 'stays', pod: 'a' }],
  ['stays if the operator does not ask anybody', [ready, ready], { state: 'stays', pod: 'a' }],
  ['moves to the oldest one that answers', [unfit, ready, answers, answers], { state: 'moves', pod: 'c' }],
  ['moves to one that is ready, if none answers', [unfit, silent, ready], { state: 'moves', pod: 'c' }],
  ['moves from a silent pod to one that answers', [silent, ready, answers], { state: 'moves', pod: 'c' }],
  ['stays if nobody answers: the operator may be cut off', [silent, ready, silent], { state: 'stays', pod: 'a' }],
  ['stays if nobody answered later, for the same reason', [silent, answeredBefore], { state: 'stays', pod: 'a' }],
  ['stays at a pod that ends, if there is no other', [unfit, unfit], { state: 'stays', flaw: 'is being deleted' }],
])('the role %s', (_, states, choice) => {
  expect(choose(...states)).toMatchObject(choice);
});

test('a pod that is gone is replaced as soon as another is ready', () => {
  expect(chooseActive({ active: 'gone', activeForMs, silentForMs, pods: pods(unfit) })).toEqual({ state: 'nobody' });
  expect(chooseActive({ active: 'gone', activeForMs, silentForMs, pods: pods(unfit, ready) })).toEqual({
    state: 'moves',
    pod: 'b',
    because: 'gone is gone',
  });
  expect(chooseActive({ active: undefined, activeForMs, silentForMs, pods: pods(ready) })).toMatchObject({
    state: 'moves',
    pod: 'a',
  });
});

test('a pod that has just taken over may be silent for longer', () => {
  const after = (lastMs: number) =>
    chooseActive({ active: 'a', activeForMs: 3_000, silentForMs, pods: pods(silent, { state: 'answers', lastMs }) })
      .state;
  expect([after(1_000), after(2_600)]).toEqual(['stays', 'moves']);
});

test('during an update the role moves once: to a new pod, although an old one has been ready for longer', () => {
  const [active, old, young] = pods(unfit, answers, answers) as [Candidate, Candidate, Candidate];
  const choice = chooseActive({
    active: 'a',
    activeForMs,
    silentForMs,
    pods: [active, { ...old, isCurrent: false }, young],
  });
  expect(choice).toEqual({ state: 'moves', pod: 'c', because: 'a is being deleted' });
});

test.each([
  ['next', { state: 'moves', pod: 'b' }],
  ['c', { state: 'moves', pod: 'c' }],
  ['a', { state: 'refused', because: 'a is active already' }],
  ['d', { state: 'refused', because: 'd is being deleted' }],
  ['nobody', { state: 'refused', because: 'the Deployment has no pod nobody' }],
])('a user who asks for %s is answered', (wanted, answer) => {
  expect(
    answerRequest({ active: 'a', activeForMs, silentForMs, pods: pods(answers, answers, answers, unfit) }, wanted),
  ).toMatchObject(answer);
});
