import { expect, test } from '@jest/globals';
import type { DeadLetter } from '@tradewind/tasks/port.ts';
import { readDeadLetters } from './dead-letters.ts';

function queueOf(length: number) {
  const letters = Array.from(
    { length },
    (_, at) => ({ id: String(at), reason: `Room "R${at}" is cold` }) as DeadLetter,
  );
  return { deadLetters: (_queue: string, limit: number) => Promise.resolve(letters.slice(0, limit)) };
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
