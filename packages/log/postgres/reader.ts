import { Batcher } from '@tradewind/chassis/system/batcher.ts';
import type { FetchResult, TopicPartition, PartitionRead } from '../group/store.ts';
import { decodeMessages } from '../message.ts';
import type { LogRecord, Message } from '../port.ts';
import type { LogDatabase } from './database.ts';
import type { TopicCache } from './topics.ts';

/**
 * Reads all partitions in one statement, with a row for each. Offsets have no gaps, so the first one gives the others.
 * Messages are joined to one JSON text, which is cheaper than a row for each. `$4` limits the stored bytes for each partition, but
 * one record always comes.
 */
const FETCH = {
  name: 'log-fetch',
  text: `
  select wanted.n, page.first, page.taken_at, page.messages
  from unnest($1::int[], $2::bigint[], $3::int[]) with ordinality as wanted (partition_id, from_offset, most, n)
  cross join lateral (
    select max(record_offset) as last
    from (
      select record_offset, sum(size) over (order by record_offset rows unbounded preceding) - size as before
      from (
        select record_offset, octet_length(body) as size from log.entries
        where partition_id = wanted.partition_id and record_offset >= wanted.from_offset
        order by record_offset limit wanted.most) as next_ones
    ) as measured
    where before < $4) as reach
  cross join lateral (
    select min(record_offset) as first, string_agg(taken_at::text, ',') as taken_at, string_agg(message, ',') as messages
    from (
      select record_offset, taken_at, message from log.records
      where partition_id = wanted.partition_id and record_offset between wanted.from_offset and reach.last
      order by record_offset) as record) as page
  where page.first is not null`,
};

const MAX_FETCH_BYTES = 8_000_000;
/** From this length on, in UTF-16 units, a result may have been cut off by the limit in bytes. */
const minLengthOf = (bytes: number): number => bytes / 3;

type ResolvedRead = PartitionRead & { id: number };

/** Reads from the log in PostgreSQL. Concurrent calls share a statement. */
export class PostgresReader {
  readonly #database: LogDatabase;
  readonly #topics: TopicCache;
  readonly #calls: Batcher<ResolvedRead[], FetchResult[]>;

  constructor(database: LogDatabase, topics: TopicCache) {
    this.#database = database;
    this.#topics = topics;
    this.#calls = new Batcher({ send: (calls) => this.#send(calls), weigh: (call) => call.length, maxWeight: 64 });
  }

  /**
   * Fetches records from these partitions.
   * @throws CodedError `topic-unknown` · `log-unavailable`
   */
  async fetch(wanted: PartitionRead[]): Promise<FetchResult[]> {
    return this.#calls.add(
      await Promise.all(wanted.map(async (each) => ({ ...each, id: await this.#topics.partitionId(each) }))),
    );
  }

  /** Sends a batch of reads. Groups at the same position share the fetched and decoded records. */
  async #send(calls: ResolvedRead[][]): Promise<FetchResult[][]> {
    const asked = new Map<string, ResolvedRead>();
    for (const wanted of calls.flat()) {
      const same = asked.get(readKey(wanted));
      if (!same || same.limit < wanted.limit) asked.set(readKey(wanted), wanted);
    }
    const all = [...asked.values()];
    const bytes = Math.floor(MAX_FETCH_BYTES / all.length);
    const rows = await this.#database.rows(FETCH, [
      all.map((each) => each.id),
      all.map((each) => each.from),
      all.map((each) => each.limit),
      bytes,
    ]);
    const fetched = decodeRows(all, rows as [string, string, string, string][], minLengthOf(bytes));
    return calls.map((call) => call.map((wanted) => limitResult(wanted.limit, fetched.get(readKey(wanted)))));
  }
}

function readKey({ id, from }: ResolvedRead): string {
  return `${id}@${from}`;
}

function limitResult(limit: number, { records, more }: FetchResult = { records: [], more: false }): FetchResult {
  return records.length < limit ? { records, more } : { records: records.slice(0, limit), more: true };
}

function decodeRows(
  wanted: ResolvedRead[],
  rows: [string, string, string, string][],
  full: number,
): Map<string, FetchResult> {
  const fetched = new Map<string, FetchResult>();
  for (const [n, first, taken, messages] of rows) {
    const where = wanted[Number(n) - 1];
    if (!where) continue;
    const records = toLogRecords(where, Number(first), JSON.parse(`[${taken}]`) as number[], decodeMessages(messages));
    fetched.set(readKey(where), { records, more: messages.length >= full });
  }
  return fetched;
}

function toLogRecords(
  { topic, partition }: TopicPartition,
  first: number,
  taken: number[],
  messages: Message[],
): LogRecord[] {
  return messages.map(({ key, envelope }, place) => ({
    topic,
    partition,
    offset: first + place,
    key,
    envelope,
    at: taken[place] ?? 0,
  }));
}
