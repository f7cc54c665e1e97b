import { expect, test } from '@jest/globals';
import { decideNext } from './pace.ts';

const decide = (tookMs: number, setbacks: number, obstacle?: string) =>
  decideNext({ tookMs, setbacks, obstacle }, 5_000);

test('writes are paused only after a round that fits into the pause with room to spare', () => {
  expect(decide(2_500, 19)).toEqual({ type: 'pause' });
  expect(decide(2_501, 0)).toEqual({ type: 'copy' });
  expect(decide(10, 0, 'a queue is not empty')).toEqual({ type: 'copy' });
});

test('a move that does not catch up ends, and says why', () => {
  expect(decide(4_000, 19)).toEqual({ type: 'give-up', reason: expect.stringContaining('still takes 4.0 s') });
  expect(decide(10, 19, 'a queue is not empty')).toEqual({ type: 'give-up', reason: 'a queue is not empty' });
});
