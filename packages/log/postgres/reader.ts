import { PAGE_BYTES } from '@tradewind/chassis/bytes/page.ts';
import { pageEnd } from '@tradewind/chassis/postgres/page-end.ts';
import { Batcher } from '@tradewind/chassis/system/batcher.ts';
import { restoreEnvelope, type StoredEnvelope } from '@tradewind/messages/stored-envelope.ts';
import type { FetchResult, TopicPartition, PartitionRead } from '../group/store.ts';
import { decodeMessages } from '../message.ts';
import type { LogRecord, Message } from '../port.ts';
import type { LogDatabase } from './database.ts';
import { CUTS, type Stores } from './stores.ts';
import type { TopicCache } from './topics.ts';

/**
 * Builds the query that reads all partitions, with a row for each. Offsets have no gaps, so the first one gives the others.
 * Messages are joined to one JSON text, which is cheaper than a row for each. `$4` limits the stored bytes of each partition, but
 * one record always comes.
 */
function selectPages({
  sizes,
  size,
  records,
  id,
  from = 'wanted.from_offset',
}: Record<'sizes' | 'size' | 'records' | 'id', string> & { from?: string }): string {
  const next = `${id} = wanted.id and record_offset >= ${from}`;
  const rows = `select record_offset, ${size} as size from ${sizes} where ${next} order by record_offset limit wanted.most`;
  return `
  select wanted.n, page.first, page.taken_at, page.messages
  from unnest($1::int[], $2::bigint[], $3::int[], $4::int[]) with ordinality as wanted (id, from_offset, most, bytes, n)
  cross join lateral (select ${pageEnd({ rows, key: 'record_offset', size: 'size', bytes: 'wanted.bytes' })} as last offset 0) as reach
  cross join lateral (
    select min(record_offset) as first, string_agg(taken_at::text, ',') as taken_at, string_agg(message, ',') as messages
    from (
      select record_offset, taken_at, message from ${records}
      where ${next} and record_offset <= coalesce(reach.last, ${Number.MAX_SAFE_INTEGER})
      order by record_offset limit wanted.most) as record) as page
  where page.first is not null`;
}

/** A further row without times names the store that holds a partition, and the offset from which it does. */
const FETCH = {
  name: 'log-fetch',
  text: `${selectPages({ sizes: 'log.entries', size: 'octet_length(body)', records: 'log.records', id: 'partition_id' })}
  union all
  select partition_id, store_from, null, store from log.partitions where partition_id = any ($1) and store is not null`,
};
/** The view says which events are records. Its own `message` would make the server parse each envelope. */
const STORED_EVENTS = `(
  select partition, record_offset, taken_at,
    (select concat('[', envelope, ',', to_json(stream), ',', version, ']') from events e
      where e.log_partition = r.partition and e.log_offset = r.record_offset) as message
  from log_records r) as stored`;
const FETCH_FROM_STORE = {
  name: 'store-fetch',
  text: selectPages({
    sizes: 'log_records',
    size: 'size',
    records: STORED_EVENTS,
    id: 'partition',
    from: `greatest(wanted.from_offset, (${CUTS} ->> wanted.id)::bigint)`,
  }),
};

/** The reads that share a statement share this many bytes. */
const MAX_FETCH_BYTES = 2 * PAGE_BYTES;
/** From this length on, in UTF-16 units, a result may have been cut off by the limit in bytes. */
const minLengthOf = (bytes: number): number => bytes / 3;

type ResolvedRead = PartitionRead & { id: number };
type Page = [n: string, first: string, taken: string | null, messages: string];

/** Reads from the log in PostgreSQL. Concurrent calls share a statement. */
export class PostgresReader {
  readonly #database: LogDatabase;
  readonly #topics: TopicCache;
  readonly #stores: Stores;
  /** The partitions that stores are known to hold, by id. That never ends. */
  readonly #held = new Map<number, { store: string; from: number }>();
  readonly #calls: Batcher<ResolvedRead[], FetchResult[] | { error: unknown }>;

  constructor(database: LogDatabase, topics: TopicCache, stores: Stores) {
    this.#stores = stores;
    this.#database = database;
    this.#topics = topics;
    this.#calls = new Batcher({ send: (calls) => this.#send(calls), weigh: (call) => call.length, maxWeight: 64 });
  }

  /**
   * Fetches records from these partitions.
   * @throws CodedError `topic-unknown` · `log-unavailable`
   */
  async fetch(wanted: PartitionRead[]): Promise<FetchResult[]> {
    const results = await this.#calls.add(
      await Promise.all(wanted.map(async (each) => ({ ...each, id: await this.#topics.partitionId(each) }))),
    );
    if ('error' in results) throw results.error;
    return results;
  }

  /** Sends a batch of reads. Groups at the same position share the fetched and decoded records. */
  async #send(calls: ResolvedRead[][]): Promise<(FetchResult[] | { error: unknown })[]> {
    const asked = new Map<string, ResolvedRead>();
    for (const wanted of calls.flat()) {
      const same = asked.get(readKey(wanted));
      if (!same || same.limit < wanted.limit) asked.set(readKey(wanted), wanted);
    }
    const all = [...asked.values()];
    const fetched = await this.#fetchOwn(all.filter(({ id, from }) => from < (this.#held.get(id)?.from ?? Infinity)));
    const rest = all.filter((each) => this.#held.has(each.id) && !fetched.has(readKey(each)));
    // A store that cannot be read fails only the calls that read it.
    const failures = new Map<string, { error: unknown }>();
    const ofStores = [...Map.groupBy(rest, ({ id }) => this.#held.get(id)?.store ?? '')].map(([store, own]) =>
      this.#fetchFromStore(store, own).then(
        (results) => results.forEach((result, key) => fetched.set(key, result)),
        (error: unknown) => own.forEach((each) => failures.set(readKey(each), { error })),
      ),
    );
    await Promise.all(ofStores);
    return calls.map(
      (call) =>
        call.map((wanted) => failures.get(readKey(wanted))).find(Boolean) ??
        call.map((wanted) => limitResult(wanted.limit, fetched.get(readKey(wanted)))),
    );
  }

  async #fetchOwn(wanted: ResolvedRead[]): Promise<Map<string, FetchResult>> {
    if (wanted.length === 0) return new Map();
    const rows = (await this.#database.rows(FETCH, parametersOf(wanted, 'id'))) as Page[];
    for (const [id, from, taken, store] of rows)
      if (taken === null) this.#held.set(Number(id), { store, from: Number(from) });
    const fetched = decodeRows(wanted, rows);
    for (const each of wanted.filter(({ id }) => this.#held.has(id))) {
      const result = fetched.get(readKey(each));
      if (result) result.more = true;
    }
    return fetched;
  }

  async #fetchFromStore(store: string, wanted: ResolvedRead[]): Promise<Map<string, FetchResult>> {
    const rows = await this.#stores.database(store).rows(FETCH_FROM_STORE, parametersOf(wanted, 'partition'));
    return decodeRows(wanted, rows as Page[], decodeStoredEvents);
  }
}

const bytesOf = ({ maxBytes = PAGE_BYTES }: ResolvedRead, all: ResolvedRead[]): number =>
  Math.ceil(Math.min(maxBytes, MAX_FETCH_BYTES / all.length));

function parametersOf(wanted: ResolvedRead[], id: 'id' | 'partition'): unknown[] {
  const columns = ([id, 'from', 'limit'] as const).map((column) => wanted.map((each) => each[column]));
  return [...columns, wanted.map((each) => bytesOf(each, wanted))];
}

function readKey({ id, from }: ResolvedRead): string {
  return `${id}@${from}`;
}

function limitResult(limit: number, { records, more }: FetchResult = { records: [], more: false }): FetchResult {
  return records.length < limit ? { records, more } : { records: records.slice(0, limit), more: true };
}

function decodeRows(wanted: ResolvedRead[], rows: Page[], decode = decodeMessages): Map<string, FetchResult> {
  const fetched = new Map<string, FetchResult>();
  for (const [n, first, taken, messages] of rows) {
    const where = wanted[Number(n) - 1];
    if (!where || taken === null) continue;
    const records = toLogRecords(where, Number(first), JSON.parse(`[${taken}]`) as number[], decode(messages));
    fetched.set(readKey(where), { records, more: messages.length >= minLengthOf(bytesOf(where, wanted)) });
  }
  return fetched;
}

function decodeStoredEvents(lines: string): Message[] {
  const events = JSON.parse(`[${lines}]`) as [StoredEnvelope, string, number][];
  return events.map((event) => ({ key: event[0].partitionkey, envelope: restoreEnvelope(...event) }));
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
