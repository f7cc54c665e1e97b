import type { DeadLetter, Tasks } from '@tradewind/tasks/port.ts';

const PAGE_SIZE = 100;
/**
 * The most dead letters that one request reads. A broker hands them out oldest first, so a later page or a search must
 * read all earlier ones too.
 */
const MAX_READ = 10_000;

interface DeadLetterPage {
  letters: DeadLetter[];
  /** The cursor of the next page: the number of dead letters before it. */
  nextCursor?: string;
  /**
   * Set to the number of dead letters read if reading stopped at `MAX_READ`. The queue may have more, which no page
   * shows.
   */
  cutAt?: number;
}

/**
 * Reads one page of a queue's dead letters, oldest first. `search` keeps those that have this text anywhere, in any
 * case.
 */
export async function readDeadLetters(
  tasks: Pick<Tasks, 'deadLetters'>,
  queue: string,
  { cursor, search }: { cursor?: unknown; search?: unknown },
): Promise<DeadLetterPage> {
  const start = /^\d{1,9}$/.test(String(cursor)) ? Number(cursor) : 0;
  const text = typeof search === 'string' ? JSON.stringify(search.trim().toLowerCase()).slice(1, -1) : '';
  const read = await tasks.deadLetters(queue, text === '' ? Math.min(start + PAGE_SIZE + 1, MAX_READ) : MAX_READ);
  const found = text === '' ? read : read.filter((letter) => JSON.stringify(letter).toLowerCase().includes(text));
  // A page whose dead letters are all gone gives way to the last one that has some.
  const end = Math.min(start, PAGE_SIZE * Math.floor(Math.max(0, found.length - 1) / PAGE_SIZE)) + PAGE_SIZE;
  return {
    letters: found.slice(end - PAGE_SIZE, end),
    ...(found.length > end && { nextCursor: String(end) }),
    ...(read.length === MAX_READ && { cutAt: MAX_READ }),
  };
}
