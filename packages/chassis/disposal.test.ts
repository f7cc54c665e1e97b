import { expect, test } from '@jest/globals';
import { openStoppable } from './disposal.ts';

function openThree(closed: string[], failure?: Error) {
  return openStoppable(async (cleanup) => {
    for (const name of ['folder', 'database', 'server'])
      cleanup.defer(() => {
        closed.push(name);
        throw Object.assign(new Error(`the ${name} does not close`), { code: `${name}-stuck` });
      });
    if (failure) throw failure;
    return {};
  });
}

test('a stop closes everything in reverse, and fails with the first error and its code', async () => {
  const closed: string[] = [];
  const { stop } = await openThree(closed);
  await expect(stop()).rejects.toMatchObject({ message: 'the server does not close', code: 'server-stuck' });
  await stop();
  expect(closed).toEqual(['server', 'database', 'folder']);
});

test('a failed opening closes what it has opened, and fails with its own error', async () => {
  const closed: string[] = [];
  const failure = new Error('the port is taken');
  await expect(openThree(closed, failure)).rejects.toBe(failure);
  expect(closed).toEqual(['server', 'database', 'folder']);
});
