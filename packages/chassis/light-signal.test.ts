import { expect, test } from '@jest/globals';
import { LightSignal, toNativeSignal } from './light-signal.ts';

test.each([
  ["Node's own", () => new AbortController()],
  ['a light', () => new LightSignal()],
])('%s signal tells each listener that it still has once, in order, and keeps its first reason', (_, create) => {
  const controller = create();
  const signal: AbortSignal = controller.signal;
  const told: string[] = [];
  const listener = (name: string) => () => void told.push(name);
  const [removed, twice, removedMeanwhile] = [listener('removed'), listener('twice'), listener('removed meanwhile')];
  const remover = { handleEvent: () => signal.removeEventListener('abort', removedMeanwhile) };
  for (const each of [removed, twice, twice, remover, removedMeanwhile, listener('last')])
    signal.addEventListener('abort', each);
  signal.removeEventListener('abort', removed);
  signal.throwIfAborted();
  controller.abort(new Error('first'));
  signal.addEventListener('abort', listener('late'));
  controller.abort(new Error('second'));
  expect([told, signal.aborted]).toEqual([['twice', 'last'], true]);
  expect(() => signal.throwIfAborted()).toThrow('first');
});

test('a native signal that is made from a light one aborts with it, also afterwards', () => {
  const light = new LightSignal();
  const before = AbortSignal.any([toNativeSignal(light)]);
  expect(before.aborted).toBe(false);
  light.abort('gone');
  expect([before.reason, AbortSignal.any([toNativeSignal(light)]).reason]).toEqual(['gone', 'gone']);
});
