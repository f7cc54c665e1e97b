import { Batch } from '@tradewind/chassis/bytes/page.ts';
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
  const page = new Batch<DeadLetter>(PAGE_SIZE);
  let [read, found] = [0, 0];
  await tasks.deadLetters(queue, MAX_READ, (letter) => {
    read += 1;
    if (text !== '' && !JSON.stringify(letter).toLowerCase().includes(text)) return 'skip';
    found += 1;
    if (page.isFull) return 'end';
    if (found > start) page.add(letter);
    return 'skip';
  });
  // A page whose dead letters are all gone gives way to the last one that has some.
  if (found > 0 && found <= start)
    return readDeadLetters(tasks, queue, { search, cursor: PAGE_SIZE * Math.floor((found - 1) / PAGE_SIZE) });
  const letters = page.take();
  const end = start + letters.length;
  return {
    letters,
    ...(found > end && { nextCursor: String(end) }),
    ...(read === MAX_READ && { cutAt: MAX_READ }),
  };
}
