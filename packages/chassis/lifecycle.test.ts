import { expect, test } from '@jest/globals';
import { pino } from 'pino';
import { startAll, type LifecycleComponent } from './lifecycle.ts';

const logger = pino({ level: 'silent' });

function parts(failing: { start?: string; stop?: string } = {}) {
  const story: string[] = [];
  const part = (name: string): LifecycleComponent => {
    const step = (act: 'start' | 'stop') => () => {
      story.push(`${act} ${name}`);
      return failing[act] === name ? Promise.reject(new Error(`${name} is broken`)) : Promise.resolve();
    };
    return { name, start: step('start'), stop: step('stop') };
  };
  return { story, parts: ['a', 'b', 'c'].map(part) };
}

test('parts start in order and stop in reverse, once', async () => {
  const { story, parts: all } = parts();
  const running = await startAll(all, logger);
  await Promise.all([running.stop(), running.stop()]);
  expect(story).toEqual(['start a', 'start b', 'start c', 'stop c', 'stop b', 'stop a']);
});

test('if a part does not start, it and those before it are stopped, and its error is thrown', async () => {
  const { story, parts: all } = parts({ start: 'c', stop: 'b' });
  await expect(startAll(all, logger)).rejects.toThrow('c is broken');
  expect(story.slice(3)).toEqual(['stop c', 'stop b', 'stop a']);
});

test('if a part does not stop, the others still are, and its error is thrown', async () => {
  const { story, parts: all } = parts({ stop: 'b' });
  const running = await startAll(all, logger);
  await expect(running.stop()).rejects.toThrow('b is broken');
  expect(story.slice(3)).toEqual(['stop c', 'stop b', 'stop a']);
});

test('the parts of an inner list all begin, even if the first does not start, and no later part does', async () => {
  const { story, parts: all } = parts({ start: 'a' });
  await expect(startAll([all.slice(0, 2), ...all.slice(2)], logger)).rejects.toThrow('a is broken');
  expect(story).toEqual(['start a', 'start b', 'stop b', 'stop a']);
});

test('a part of an inner list that is slow to stop does not hold up the others', async () => {
  const { story, parts: all } = parts();
  const slow = { name: 'slow', start: async () => undefined, stop: () => new Promise<void>(() => undefined) };
  void (await startAll([[...all, slow]], logger)).stop();
  expect(story.slice(3)).toEqual(['stop c', 'stop b', 'stop a']);
});
