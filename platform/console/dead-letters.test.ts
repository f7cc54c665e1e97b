import { expect, test } from '@jest/globals';
import type { DeadLetter, Sift } from '@tradewind/tasks/port.ts';
import { SiftedLetters } from '@tradewind/tasks/sift.ts';
import { readDeadLetters } from './dead-letters.ts';

function queueOf(length: number, text = '') {
  const letters = Array.from(
    { length },
    (_, at) => ({ id: String(at), reason: `Room "R${at}" is cold${text}` }) as DeadLetter,
  );
  return {
    deadLetters(_queue: string, limit: number, sift?: Sift) {
      const list = new SiftedLetters(limit, sift);
      letters.every((each) => list.add(each));
      return Promise.resolve(list.kept);
    },
  };
}

test('the pages of a queue have each dead letter once', async () => {
  const first = await readDeadLetters(queueOf(200), 'q', {});
  const second = await readDeadLetters(queueOf(200), 'q', { cursor: first.nextCursor });
  expect([...first.letters, ...second.letters].map(({ id }) => Number(id))).toEqual([...Array(200).keys()]);
  expect(second.nextCursor).toBeUndefined();
});

test('a search finds a letter far behind the first page, and says if it has not read all', async () => {
  expect(await readDeadLetters(queueOf(10_001), 'q', { search: ' "r9000" ' })).toEqual({
    letters: [expect.objectContaining({ id: '9000' })],
    cutAt: 10_000,
  });
});

test('a page that has been emptied gives way to the one before', async () => {
  const { letters } = await readDeadLetters(queueOf(100), 'q', { cursor: '100' });
  expect([letters.length, letters[0]?.id]).toEqual([100, '0']);
});

test('a page of large letters ends by its bytes', async () => {
  const { letters, nextCursor } = await readDeadLetters(queueOf(20, 'x'.repeat(900_000)), 'q', { cursor: '5' });
  expect([letters.map(({ id }) => id), nextCursor]).toEqual([['5', '6', '7', '8', '9'], '10']);
});
