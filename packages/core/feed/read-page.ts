import type { Log, LogRecord } from '@tradewind/log/port.ts';
import { isUnreadable } from '@tradewind/log/unreadable.ts';
import { isPlaceholder } from '../tenants/deletion-events.ts';
import { resume, type Offsets } from './cursor.ts';
import { MAX_PAGE_BYTES } from './protocol.ts';
import type { Select } from './selection.ts';

/** A page ends after this many records were scanned, even if none matched the filter. */
const MAX_SCANNED = 10_000;

export interface PageRequest {
  topic: string;
  from: Offsets | 'beginning' | 'end';
  select: Select;
  /** The most events to return. */
  limit: number;
  /** How many records to read from the log at a time. */
  scan: number;
}

export interface Page {
  /** The page's events, each serialised as JSON. */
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
  const page = new PageBuilder(start, request);
  const at = (partition: number) => page.next[partition] ?? 0;
  const findBehind = () => ends.filter(({ partition, next }) => at(partition) < next);
  for (let behind = findBehind(); behind.length > 0 && !page.isFull; behind = findBehind()) {
    const share = Math.ceil(scan / behind.length);
    const batches = await Promise.all(
      behind.map(({ partition }) => log.read(topic, partition, at(partition), share, MAX_PAGE_BYTES)),
    );
    // Retention may have deleted records since the ends were read.
    if (batches.some(([first]) => first && first.offset > at(first.partition))) resume(page.next, await readEnds());
    // On Kafka, a partition's last offsets may be transaction markers, which a read does not return.
    if (batches.every((batch) => batch.length === 0)) return { events: page.events, next: page.next, more: false };
    for (const record of oldestFirst(batches)) page.add(record);
  }
  return { events: page.events, next: page.next, more: findBehind().length > 0 };
}

class PageBuilder {
  readonly events: string[] = [];
  readonly next: Offsets;
  readonly #request: PageRequest;
  #bytes = 0;
  #scanned = 0;

  constructor(start: Offsets, request: PageRequest) {
    this.next = [...start];
    this.#request = request;
  }

  get isFull(): boolean {
    return this.events.length >= this.#request.limit || this.#bytes > MAX_PAGE_BYTES || this.#scanned >= MAX_SCANNED;
  }

  /** Adds a record to the page. A record that does not fit is left for the next page, and so are all after it. */
  add(record: LogRecord): void {
    if (this.isFull) return;
    const event =
      isUnreadable(record) || isPlaceholder(record.envelope) ? undefined : this.#request.select(record.envelope);
    if (event) {
      const json = JSON.stringify(event);
      this.#bytes += Buffer.byteLength(json) + 1;
      if (this.events.length > 0 && this.#bytes > MAX_PAGE_BYTES) return;
      this.events.push(json);
    }
    this.#scanned += 1;
    this.next[record.partition] = record.offset + 1;
  }
}

/** Merges the partitions' batches by append time. Each batch keeps its own order, even if a clock was set back. */
function* oldestFirst(batches: LogRecord[][]): Generator<LogRecord> {
  const queues = batches.map((batch) => batch.toReversed());
  const timeOf = (queue: LogRecord[]) => queue.at(-1)?.at ?? Infinity;
  for (;;) {
    const record = queues.reduce((oldest, queue) => (timeOf(queue) < timeOf(oldest) ? queue : oldest), []).pop();
    if (!record) return;
    yield record;
  }
}
