import type { DeadLetter, Tasks } from '@tradewind/tasks/port.ts';

const PAGE_SIZE = 100;
/** A broker hands out dead letters from the oldest on, so a later page and a search read all before. */
const MAX_READ = 10_000;

interface DeadLetterPage {
  letters: DeadLetter[];
  /** The number of letters before the next page. */
  nextCursor?: string;
  /** How many were read, if the queue may have more that no page reaches. */
  cutAt?: number;
}

/** One page of a queue's dead letters, oldest first. `search` keeps those that have this text anywhere, in any case. */
export async function readDeadLetters(
  tasks: Pick<Tasks, 'deadLetters'>,
  queue: string,
  { cursor, search }: { cursor?: unknown; search?: unknown },
): Promise<DeadLetterPage> {
  const end = (/^\d{1,9}$/.test(String(cursor)) ? Number(cursor) : 0) + PAGE_SIZE;
  const text = typeof search === 'string' ? JSON.stringify(search.trim().toLowerCase()).slice(1, -1) : '';
  const read = await tasks.deadLetters(queue, text === '' ? Math.min(end + 1, MAX_READ) : MAX_READ);
  const found = text === '' ? read : read.filter((letter) => JSON.stringify(letter).toLowerCase().includes(text));
  return {
    letters: found.slice(end - PAGE_SIZE, end),
    ...(found.length > end && { nextCursor: String(end) }),
    ...(read.length === MAX_READ && { cutAt: MAX_READ }),
  };
}
