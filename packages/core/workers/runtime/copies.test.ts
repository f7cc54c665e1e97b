import { expect, test } from '@jest/globals';
import { HandledCopies } from './copies.ts';

test('two processes do not both drop the copy of a command that the other one holds', () => {
  const [first, resent] = [
    { id: 'job', time: '2026-01-01T00:00:00.000Z' },
    { id: 'job', time: '2026-01-01T00:00:10.000Z' },
  ];
  const [here, there] = [new HandledCopies(), new HandledCopies()];
  expect(here.take(first)).toBe(true);
  expect(there.take(resent)).toBe(true);
  // The broker has lost both connections, and delivers each copy to the other process.
  expect(here.take(resent)).toBe(false);
  expect(() => there.take(first)).toThrow(expect.objectContaining({ code: 'worker-unavailable' }));
  there.release(resent);
  expect(there.take(first)).toBe(true);
});
