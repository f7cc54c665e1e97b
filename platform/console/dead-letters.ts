import { Batch } from '@tradewind/chassis/bytes/page.ts';
import type { DeadLetter, Tasks } from '@tradewind/tasks/port.ts';

const PAGE_SIZE = 100;
/**
 * The most dead letters that one request reads. A broker has no index of them, so each page must read all.
 */
const MAX_READ = 10_000;

interface DeadLetterPage {
  letters: DeadLetter[];
  /** The cursor of the next page: the time and the id of this page's last dead letter. */
  nextCursor?: string;
  /**
   * Set to the number of dead letters read if reading stopped at `MAX_READ`. The queue may have more, which no page
   * shows.
   */
  cutAt?: number;
}

/** A dead letter's place in the list. */
type Place = Pick<DeadLetter, 'at' | 'id'>;

/**
 * Reads one page of a queue's dead letters, oldest first. `search` keeps those that have this text anywhere, in any case.
 * Pages go by time and id, and not by position: RabbitMQ may reorder the letters that it has shown, and a redrive moves the rest up.
 */
export async function readDeadLetters(
  tasks: Pick<Tasks, 'deadLetters'>,
  queue: string,
  { cursor, search }: { cursor?: unknown; search?: unknown },
): Promise<DeadLetterPage> {
  const after = readCursor(cursor);
  const text = typeof search === 'string' ? JSON.stringify(search.trim().toLowerCase()).slice(1, -1) : '';
  let letters: DeadLetter[] = [];
  let firstLeftOut: Place | undefined;
  let read = 0;
  await tasks.deadLetters(queue, MAX_READ, (letter) => {
    read += 1;
    const isInRange = (!after || compare(letter, after) > 0) && (!firstLeftOut || compare(letter, firstLeftOut) < 0);
    if (!isInRange || (text !== '' && !JSON.stringify(letter).toLowerCase().includes(text))) return 'skip';
    const all = [...letters, letter].sort(compare);
    letters = takePage(all);
    firstLeftOut = all[letters.length] ?? firstLeftOut;
    return 'skip';
  });
  // A page whose dead letters are all gone gives way to the first one.
  if (after && letters.length === 0) return readDeadLetters(tasks, queue, { search });
  const last = letters.at(-1);
  return {
    letters,
    ...(firstLeftOut && last && { nextCursor: `${last.at} ${last.id}` }),
    ...(read === MAX_READ && { cutAt: MAX_READ }),
  };
}

function takePage(letters: DeadLetter[]): DeadLetter[] {
  const page = new Batch<DeadLetter>(PAGE_SIZE);
  for (const letter of letters) if (!page.isFull) page.add(letter);
  return page.take();
}

function readCursor(cursor: unknown): Place | undefined {
  const [, at, id] = /^([\d.]+) (.+)$/s.exec(String(cursor)) ?? [];
  return id === undefined ? undefined : { at: Number(at), id };
}

/** A shorter id comes first, so that numbers are in their order. */
function compare(one: Place, other: Place): number {
  return one.at - other.at || one.id.length - other.id.length || Number(one.id > other.id) - Number(one.id < other.id);
}
