import { HISTORY_PARTITION } from '@tradewind/declaration/retention/history.ts';
import type { Parking } from '@tradewind/log/parking/parking.ts';
import type { Log, LogRecord } from '@tradewind/log/port.ts';
import { readByTime } from './read-by-time.ts';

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
   * Yields the batches of the log, each after the history up to then. The history grows before the log is cut, so a cut during the
   * replay loses nothing. An event may come both ways.
   */
  async *before(batches: AsyncIterable<LogRecord[]>): AsyncIterable<LogRecord[]> {
    for await (const batch of batches) {
      yield* this.#readOn();
      yield batch;
    }
    yield* this.#readOn();
  }

  async *#readOn(): AsyncIterable<LogRecord[]> {
    const ranges = [...this.#next].map(([topic, from]) => ({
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
