import { logErrors, type Log, type SeekTarget } from '../port.ts';
import type { LogDatabase } from './database.ts';
import { Stores } from './stores.ts';
import type { TopicCache } from './topics.ts';

const ENDS = {
  name: 'log-ends',
  text: `
  select partition, first_offset, next_offset, store from log.partitions where topic_id = $1 order by partition`,
};
const LAG = {
  name: 'log-lag',
  text: `
  select name, partition, position, next_offset, store
  from log.leases join log.partitions using (partition_id) join log.topics using (topic_id)
  where group_name = $1 order by name, partition`,
};
const NOTE_END = {
  name: 'log-note-end',
  text: 'update log.partitions set next_offset = $2, store_end = $2 where partition_id = $1 and next_offset < $2',
};
const HAS_RECORD_SINCE = {
  name: 'log-has-record-since',
  text: 'select from (select taken_at from log.entries where partition_id = $1 order by record_offset desc limit 1) e where taken_at >= $2',
};
const GROUPS = { name: 'log-groups', text: 'select distinct group_name from log.leases order by group_name' };
/** Deletes a group's members whose lease has expired, or was granted while the clock ran ahead: see `log.lasts`. */
const FORGET = {
  name: 'log-forget',
  text: 'delete from log.members where group_name = $1 and not log.lasts(expires_at, $2)',
};
const SEEK = { name: 'log-seek', text: 'select log.seek($1, $2, $3, $4)' };
/** Deletes up to `$3` records at the beginning of a partition, and returns whether none is left before `$2`. */
const TRUNCATE = {
  name: 'log-truncate',
  text: `
  with moved as (
    update log.partitions set first_offset = greatest(first_offset, least($2::bigint, next_offset, first_offset + $3::int))
    where partition_id = $1 returning first_offset, next_offset),
  gone as (delete from log.records where partition_id = $1 and record_offset < (select first_offset from moved))
  select first_offset >= least($2::bigint, next_offset) from moved`,
};
const TRUNCATE_BATCH_SIZE = 10_000;

interface Parts {
  database: LogDatabase;
  topics: TopicCache;
  stores: Stores;
  leaseMs: number;
}

/** Creates the part of the log's port that deals with offsets. Without `stores`, it knows only the log's own database. */
export function postgresPositions(
  database: LogDatabase,
  topics: TopicCache,
  leaseMs: number,
  stores = new Stores('postgres://', () => database),
): PostgresPositions {
  return new PostgresPositions({ database, topics, stores, leaseMs });
}

class PostgresPositions implements Pick<Log, 'ends' | 'lag' | 'groups' | 'seek' | 'truncate'> {
  readonly #parts: Parts;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  readonly ends: Log['ends'] = async (topic) =>
    (await this.#readEnds(topic)).map(({ partition, first, next }) => ({ partition, first, next }));

  readonly lag: Log['lag'] = async (group) => {
    const { database, stores } = this.#parts;
    const known = (await database.rows(LAG, [group])).map(([topic, partition, committed, next, store]) => ({
      topic: String(topic),
      partition: Number(partition),
      committed: Number(committed),
      next: Number(next),
      store: store as string | null,
    }));
    const lags = await stores.withEnds(known);
    return lags.map(({ topic, partition, committed, next }) => ({ topic, partition, committed, next }));
  };

  readonly groups: Log['groups'] = async () =>
    (await this.#parts.database.rows(GROUPS)).map(([group]) => String(group));

  readonly seek: Log['seek'] = async (group, topic, to) => {
    const { database, topics, leaseMs } = this.#parts;
    const one = typeof to === 'object' && 'partition' in to;
    const ids = one
      ? [await topics.partitionId({ topic, partition: to.partition })]
      : (await topics.find(topic)).partitionIds;
    const held = await this.noteEnds(topic);
    await database.rows(FORGET, [group, leaseMs]);
    const [row] = await database.rows(SEEK, [group, ids, ...seekParameters(to)]);
    if (row?.[0] !== true) throw logErrors.error('group-active', `${group} has members`);
    if (typeof to === 'object' && 'time' in to)
      for (const each of held) await this.#seekInStore(group, { topic, ...each }, to.time);
  };

  readonly truncate: Log['truncate'] = async (topic, partition, before) => {
    const { database, topics } = this.#parts;
    const held = (await this.noteEnds(topic)).find((each) => each.partition === partition);
    if (held && before > held.first)
      throw logErrors.error('log-forbidden', `the records of ${topic} are the events of its store, and stay`);
    const values = [await topics.partitionId({ topic, partition }), before, TRUNCATE_BATCH_SIZE];
    for (let done = false; !done;) done = (await database.rows(TRUNCATE, values))[0]?.[0] !== false;
  };

  /**
   * Writes down the ends of the partitions that a store holds, for the statements that move a group there.
   * @returns those partitions
   */
  readonly noteEnds = async (topic: string): Promise<{ partition: number; first: number; store: string }[]> => {
    const { database, topics } = this.#parts;
    const held = (await this.#readEnds(topic)).flatMap(({ store, ...end }) =>
      store === null ? [] : { ...end, store },
    );
    for (const { partition, next } of held)
      await database.rows(NOTE_END, [await topics.partitionId({ topic, partition }), next]);
    return held;
  };

  async #readEnds(topic: string) {
    const { database, topics, stores } = this.#parts;
    const rows = await database.rows(ENDS, [(await topics.find(topic)).id]);
    return stores.withEnds(
      rows.map(([partition, first, next, store]) => ({
        partition: Number(partition),
        first: Number(first),
        next: Number(next),
        store: store as string | null,
      })),
    );
  }

  /** Corrects a seek by time, which has looked only at the log's own records. */
  async #seekInStore(group: string, held: { topic: string; partition: number; store: string }, time: number) {
    const { database, topics, stores } = this.#parts;
    const id = await topics.partitionId(held);
    if ((await database.rows(HAS_RECORD_SINCE, [id, Math.floor(time)])).length > 0) return;
    const offset = await stores.firstSince(held.store, held.partition, time);
    if (offset !== undefined) await this.seek(group, held.topic, { partition: held.partition, offset });
  }
}

/** Converts a seek target into the parameters of the SQL function `log.seek`. */
function seekParameters(to: SeekTarget): [kind: string, wanted: number | null] {
  if (typeof to === 'string') return [to, null];
  return 'time' in to ? ['time', Math.floor(to.time)] : ['offset', to.offset];
}
