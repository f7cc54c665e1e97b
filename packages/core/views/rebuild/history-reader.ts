import { Batch } from '@tradewind/chassis/bytes/page.ts';
import { mergeByTime } from '@tradewind/log/merge-by-time.ts';
import type { Parking } from '@tradewind/log/parking/parking.ts';
import type { Log, LogRecord } from '@tradewind/log/port.ts';
import { HISTORY_PARTITION, isHistory } from '../../retention/history.ts';
import { readByTime, type OffsetRange } from './read-by-time.ts';

const PAGE = 500;

/** Reads the stored events that some topics have dropped, each once, so that a replay can put them before the log's records. */
export class HistoryReader {
  readonly #log: Pick<Log, 'read'>;
  readonly #next: Map<string, number>;

  /** @param log has the partition `HISTORY_PARTITION` for each of these topics. */
  constructor(log: Pick<Log, 'read'>, topics: readonly string[]) {
    this.#log = log;
    this.#next = new Map(topics.map((topic) => [topic, 0]));
  }

  /**
   * Works like `readByTime`, with the history. Topics may be cut at different times, so their histories are merged with the records
   * of the others. A batch is of the history or of the log, and never of both.
   */
  async *read(ranges: OffsetRange[], batchSize: number): AsyncIterable<LogRecord[]> {
    const ofTopic = (topic: string) =>
      this.before(
        readByTime(
          this.#log,
          ranges.filter((each) => each.topic === topic),
          batchSize,
        ),
        [topic],
      );
    const batch = new Batch<LogRecord>(batchSize);
    for await (const record of mergeByTime([...this.#next.keys()].map(ofTopic))) {
      if (batch.isFull || (batch.first && isHistory(batch.first) !== isHistory(record))) yield batch.take();
      batch.add(record);
    }
    if (batch.first) yield batch.take();
  }

  /**
   * Yields the batches of the log, each after the history up to then. The history grows before the log is cut, so a cut during the
   * replay loses nothing. An event may come both ways.
   */
  async *before(batches: AsyncIterable<LogRecord[]>, topics = [...this.#next.keys()]): AsyncIterable<LogRecord[]> {
    for await (const batch of batches) {
      yield* this.#readOn(topics);
      yield batch;
    }
    yield* this.#readOn(topics);
  }

  async *#readOn(topics: string[]): AsyncIterable<LogRecord[]> {
    const ranges = [...this.#next]
      .filter(([topic]) => topics.includes(topic))
      .map(([topic, from]) => ({
        topic,
        partition: HISTORY_PARTITION,
        from,
        to: Infinity,
      }));
    for await (const records of readByTime(this.#log, ranges, PAGE)) {
      yield records;
      for (const { topic, offset } of records) this.#next.set(topic, offset + 1);
    }
  }
}

/** Returns the ids of the events that an operator has dropped for a group. In the history they have no offset to know them by. */
export async function listDroppedIds({ lot, group }: Pick<Parking, 'lot' | 'group'>): Promise<Set<string>> {
  return new Set((await lot.list(group, { state: 'dropped', limit: 100_000 })).map(({ envelope }) => envelope.id));
}
