import { Batch, PAGE_BYTES } from '@tradewind/chassis/bytes/page.ts';
import { sizeOf } from '@tradewind/chassis/bytes/size.ts';
import type { Log, LogRecord } from '@tradewind/log/port.ts';

/** About the memory that a record takes besides its data. */
const RECORD_BYTES = 1_000;

/** The offsets of a partition from `from` up to, but not including, `to`. */
export interface OffsetRange {
  topic: string;
  partition: number;
  from: number;
  to: number;
}

/** The records of one range, read a page at a time. */
class Lane {
  /** The time of the next record. It is undefined while a page is due, and at the end. */
  time: string | undefined;
  readonly #readPage: (from: number) => Promise<LogRecord[]>;
  /** The records that were read and not yet taken, with the next one last. */
  #waiting: LogRecord[] = [];
  #from: number;
  #nextPage: Promise<LogRecord[]> | undefined;
  #readsOnAt = 0;

  constructor(from: number, readPage: (from: number) => Promise<LogRecord[]>) {
    this.#from = from;
    this.#readPage = readPage;
  }

  async turnPage(): Promise<void> {
    this.#waiting = (await (this.#nextPage ?? this.#readPage(this.#from))).reverse();
    this.#nextPage = undefined;
    this.#from = (this.#waiting[0]?.offset ?? Infinity) + 1;
    this.#readsOnAt = Math.floor(this.#waiting.length / 2);
    this.time = this.#waiting.at(-1)?.envelope.time;
  }

  /** Takes the next record. The next page is asked for halfway through this one, so that it is there in time. */
  take(): LogRecord {
    const record = this.#waiting.pop() as LogRecord;
    this.time = this.#waiting.at(-1)?.envelope.time;
    if (this.#waiting.length === this.#readsOnAt) {
      this.#nextPage = this.#readPage(this.#from);
      // The error is thrown when the page is turned, if the replay gets that far.
      this.#nextPage.catch(() => undefined);
    }
    return record;
  }
}

/**
 * Reads partitions together, in batches. Each keeps its order; between them the older event comes first. A replay thus
 * sees a cause before its effect in another partition, as a consumer that keeps up usually does.
 */
export async function* readByTime(
  log: Pick<Log, 'read'>,
  ranges: OffsetRange[],
  batchSize: number,
): AsyncIterable<LogRecord[]> {
  // Each partition holds a page at the same time.
  const maxBytes = Math.ceil((2 * PAGE_BYTES) / Math.max(2, ranges.length));
  const readPage = async ({ topic, partition, to }: OffsetRange, from: number): Promise<LogRecord[]> => {
    if (from >= to) return [];
    const read = await log.read(topic, partition, from, Math.min(batchSize, to - from), maxBytes);
    return read.filter(({ offset }) => offset < to);
  };
  const lanes = ranges.map((range) => new Lane(range.from, (from) => readPage(range, from)));
  await Promise.all(lanes.map((lane) => lane.turnPage()));
  const batch = new Batch<LogRecord>(batchSize);
  for (let lane = oldest(lanes); lane; lane = oldest(lanes)) {
    const record = lane.take();
    batch.add(record, RECORD_BYTES + sizeOf(record.envelope.data));
    if (lane.time === undefined) await lane.turnPage();
    if (batch.isFull) yield batch.take();
  }
  if (batch.first) yield batch.take();
}

function oldest(lanes: Lane[]): Lane | undefined {
  let found: Lane | undefined;
  for (const lane of lanes)
    if (lane.time !== undefined && (found?.time === undefined || lane.time < found.time)) found = lane;
  return found;
}
