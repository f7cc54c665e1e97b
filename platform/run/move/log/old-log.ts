import { decodeMessage } from '@tradewind/log/message.ts';
import type { LogRecord, PartitionEnds } from '@tradewind/log/port.ts';
import { restoreEnvelope } from '@tradewind/messages/stored-envelope.ts';
import type { Session } from '../session.ts';

export interface GroupPosition {
  group: string;
  topic: string;
  partition: number;
  offset: number;
}

interface StoredPartition extends PartitionEnds {
  id: number;
  /** The schema of the event store that holds the records from the offset `storeFrom` on, if one does. */
  store: string | null;
  storeFrom: number;
}

/** The most bytes of stored records in one page. One record always comes. */
const PAGE_BYTES = 2_000_000;

/** Reads the log in the old database. The log's own adapter is not used, since it migrates and applies retention. */
export class OldLog {
  readonly #session: Session;
  readonly #schema: string;
  readonly #partitions: string;

  /** @param schema the quoted name of the log's schema */
  constructor(session: Session, schema: string) {
    this.#session = session;
    this.#schema = schema;
    this.#partitions = `${schema}.topics t join ${schema}.partitions p using (topic_id)`;
  }

  /** Returns the ends of a topic's partitions; none if there is no such topic. */
  async ends(topic: string): Promise<PartitionEnds[]> {
    const ends: PartitionEnds[] = [];
    for (const { partition, first, next, store } of await this.#partitionsOf(topic)) {
      const text = `select (max(record_offset) + 1)::float8 as next from ${recordsIn(store)} where partition = $1`;
      const held = store === null ? undefined : await this.#session.row<{ next: number | null }>(text, partition);
      ends.push({ partition, first, next: held?.next ?? next });
    }
    return ends;
  }

  /** Whether a store has events behind a gap, which its topic does not show yet. */
  async hidesEvents(topic: string): Promise<boolean> {
    const [{ store = null } = {}] = await this.#partitionsOf(topic);
    return store !== null && (await this.#session.rows(`select from "${store}".log_gaps`)).length > 0;
  }

  async read(topic: string, partition: number, from: number, limit: number): Promise<LogRecord[]> {
    const { id, store = null, storeFrom = 0 } = (await this.#partitionsOf(topic))[partition] ?? {};
    const isInStore = store !== null && from >= storeFrom;
    const [records, sizes, key, value] = isInStore
      ? [recordsIn(store), recordsIn(store), 'partition', partition]
      : [
          `${this.#schema}.records`,
          `(select *, octet_length(body) as size from ${this.#schema}.entries)`,
          'partition_id',
          id,
        ];
    const text = `
      select record_offset::float8 as offset, taken_at::float8 as at, message from ${records}
      where ${key} = $1 and record_offset between $2 and (
        select max(record_offset) from (
          select record_offset, sum(size) over (order by record_offset) - size as before
          from ${sizes} as sizes where ${key} = $1 and record_offset >= $2 order by record_offset limit $3
        ) page where before < ${PAGE_BYTES})
      order by record_offset`;
    type Row = { offset: number; at: number; message: string };
    const rows = await this.#session.rows<Row>(text, value, from, limit);
    return rows.map(({ offset, at, message }) => {
      const { key, envelope } = decodeMessage(message);
      const whole = isInStore ? restoreEnvelope(envelope, envelope.subject, envelope.streamversion ?? 0) : envelope;
      return { topic, partition, offset, at, key, envelope: whole };
    });
  }

  /** Returns the next offset that each consumer group reads in these topics. */
  positions(topics: string[]): Promise<GroupPosition[]> {
    const text = `
      select group_name as group, t.name as topic, partition, position::float8 as offset
      from ${this.#partitions} join ${this.#schema}.leases using (partition_id) where t.name = any($1)`;
    return this.#session.rows<GroupPosition>(text, topics);
  }

  #partitionsOf(topic: string): Promise<StoredPartition[]> {
    const text = `
      select partition_id as id, partition, first_offset::float8 as first, next_offset::float8 as next,
        store, store_from::float8 as "storeFrom"
      from ${this.#partitions} where t.name = $1 order by partition`;
    return this.#session.rows<StoredPartition>(text, topic);
  }
}

const recordsIn = (store: string | null): string => `"${store}".log_records`;
