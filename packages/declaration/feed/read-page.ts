import type { Log, LogRecord } from '@tradewind/log/port.ts';
import { isUnreadable } from '@tradewind/log/unreadable.ts';
import { resume, type Offsets } from './cursor.ts';
import { MAX_PAGE_BYTES } from './protocol.ts';
import type { Select } from './selection.ts';

export interface PageRequest {
  topic: string;
  from: Offsets | 'beginning' | 'end';
  select: Select;
  /** The most events to return. */
  limit: number;
  /** The most records to look at. */
  scan: number;
}

export interface Page {
  /** Each as JSON. */
  events: string[];
  next: Offsets;
  /** Whether the log had further records when the page was read. */
  more: boolean;
}

/**
 * Reads a page from all partitions of a topic. An offset moves only past a record that was looked at, and a partition shows
 * its records in the order of their offsets, so no event is skipped.
 * @throws Problem `cursor-gone`, or as `Log.read`
 */
export async function readPage(log: Pick<Log, 'ends' | 'read'>, request: PageRequest): Promise<Page> {
  const { topic, from, scan } = request;
  const readEnds = async () => (await log.ends(topic)).toSorted((one, other) => one.partition - other.partition);
  const ends = await readEnds();
  const start = Array.isArray(from)
    ? resume(from, ends)
    : ends.map((each) => (from === 'end' ? each.next : each.first));
  const at = (partition: number) => start[partition] ?? 0;
  const behind = ends.filter(({ partition, next }) => at(partition) < next);
  const share = Math.ceil(scan / behind.length);
  const batches = await Promise.all(behind.map(({ partition }) => log.read(topic, partition, at(partition), share)));
  // Retention may have deleted records between the two calls.
  if (batches.some(([first]) => first && first.offset > at(first.partition))) resume(start, await readEnds());
  const { events, next } = fillPage(oldestFirst(batches), start, request);
  const more = batches.some((batch) => batch.length > 0) && ends.some((end) => (next[end.partition] ?? 0) < end.next);
  return { events, next, more };
}

function fillPage(records: Iterable<LogRecord>, start: Offsets, { select, limit }: PageRequest): Omit<Page, 'more'> {
  const page = { events: [] as string[], next: [...start] };
  let bytes = 0;
  for (const record of records) {
    const event = isUnreadable(record) ? undefined : select(record.envelope);
    if (event) {
      const json = JSON.stringify(event);
      bytes += Buffer.byteLength(json) + 1;
      if (page.events.length === limit || (page.events.length > 0 && bytes > MAX_PAGE_BYTES)) break;
      page.events.push(json);
    }
    page.next[record.partition] = record.offset + 1;
  }
  return page;
}

/** Merges the batches by the time of appending. Each keeps its own order, even where a clock was set back. */
function* oldestFirst(batches: LogRecord[][]): Generator<LogRecord> {
  const queues = batches.map((batch) => batch.toReversed());
  const timeOf = (queue: LogRecord[]) => queue.at(-1)?.at ?? Infinity;
  for (;;) {
    const record = queues.reduce((oldest, queue) => (timeOf(queue) < timeOf(oldest) ? queue : oldest), []).pop();
    if (!record) return;
    yield record;
  }
}
