import { expect, test } from '@jest/globals';
import { HandledCopies } from './copies.ts';

test('two processes do not both drop the copy of a command that the other one holds', async () => {
  const [first, resent] = [
    { id: 'job', time: '2026-01-01T00:00:00.000Z' },
    { id: 'job', time: '2026-01-01T00:00:10.000Z' },
  ];
  const [here, there] = [new HandledCopies(), new HandledCopies()];
  const { promise: call, resolve: end } = Promise.withResolvers<void>();
  const held = [here.take(first, () => call), there.take(resent, () => call)];
  // The broker has lost both connections, and delivers each copy to the other process.
  expect(await here.take(resent, () => call)).toBe('resent');
  await expect(there.take(first, () => call)).rejects.toMatchObject({ code: 'worker-unavailable' });
  end();
  expect(await Promise.all(held)).toEqual(['handled', 'handled']);
});
