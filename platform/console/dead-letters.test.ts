import { expect, test } from '@jest/globals';
import type { DeadLetter, Sift } from '@tradewind/tasks/port.ts';
import { SiftedLetters } from '@tradewind/tasks/sift.ts';
import { readDeadLetters } from './dead-letters.ts';

function queueOf(length: number, text = '') {
  const letters = Array.from(
    { length },
    (_, at) =>
      ({ id: String(at), at: 1_000 + Math.floor(at / 7), reason: `Room "R${at}" is cold${text}` }) as DeadLetter,
  );
  return {
    letters,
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

test('the next page skips none, although the broker has reordered the letters, and some were redriven', async () => {
  const queue = queueOf(250);
  const seen: string[] = [];
  let cursor: string | undefined;
  do {
    const page = await readDeadLetters(queue, 'q', { cursor });
    seen.push(...page.letters.map(({ id }) => id));
    cursor = page.nextCursor;
    const redriven = queue.letters.findIndex(({ id }) => id === page.letters[0]?.id);
    queue.letters.splice(redriven, 1);
    queue.letters.push(...queue.letters.splice(0, 101).reverse());
  } while (cursor !== undefined);
  expect(seen.map(Number)).toEqual([...Array(250).keys()]);
});

test('a search finds a letter far behind the first page, and says if it has not read all', async () => {
  expect(await readDeadLetters(queueOf(10_001), 'q', { search: ' "r9000" ' })).toEqual({
    letters: [expect.objectContaining({ id: '9000' })],
    cutAt: 10_000,
  });
});

test('a page that has been emptied gives way to the first one', async () => {
  const { letters } = await readDeadLetters(queueOf(100), 'q', { cursor: '1014 99' });
  expect([letters.length, letters[0]?.id]).toEqual([100, '0']);
});

test('a page of large letters ends by its bytes', async () => {
  const { letters, nextCursor } = await readDeadLetters(queueOf(20, 'x'.repeat(900_000)), 'q', { cursor: '1000 4' });
  expect([letters.map(({ id }) => id), nextCursor]).toEqual([['5', '6', '7', '8', '9'], '1001 9']);
});
