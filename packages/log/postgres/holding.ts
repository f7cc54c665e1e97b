import type { LogDatabase } from './database.ts';
import type { Stores } from './stores.ts';
import type { TopicCache } from './topics.ts';

const DESCRIBE = {
  name: 'log-describe-holding',
  text: `
  select coalesce(bool_or(store is not null) filter (where topic_id = $1), false),
    coalesce(bool_or(store is not null), false), coalesce(max(next_offset), 0) = 0
  from log.partitions`,
};
/** The rows are locked in the order in which publishers lock them. */
const HAND_OVER = {
  name: 'log-hand-over',
  text: `
  with own as materialized (select partition_id from log.partitions where topic_id = $1 order by partition_id for update),
  handed as (
    update log.partitions p set store = $2, store_from = coalesce(store_from, next_offset), store_end = next_offset
    from own where p.partition_id = own.partition_id returning partition, store_from)
  select store_from from handed order by partition`,
};
const FURTHEST = {
  name: 'log-furthest',
  text: `
  select partition, store_from, store, (select coalesce(max(position), 0) from log.leases l where l.partition_id = p.partition_id)
  from log.partitions p where topic_id = $1 and store is not null`,
};

/** The part of the log in PostgreSQL that lets event stores hold their own topics. */
export interface Holding {
  /** Says whether a store holds this topic, whether a store holds any, and whether the log has no record of its own. */
  describeHolding(topic: string): Promise<{ isHeld: boolean; hasHeldTopics: boolean; isEmpty: boolean }>;
  /**
   * Takes no more records for a topic, and reads the later ones from a store. It may be repeated.
   * @returns the offset at which the store begins in each partition
   */
  handOver(topic: string, store: string): Promise<number[]>;
  /** Whether a group has read records that the store of this topic does not have. */
  isAheadOfStore(topic: string): Promise<boolean>;
}

export function postgresHolding(database: LogDatabase, topics: TopicCache, stores: Stores): Holding {
  const idOf = async (topic: string) => (await topics.find(topic)).id;
  return {
    async describeHolding(topic) {
      const [row = []] = await database.rows(DESCRIBE, [await idOf(topic)]);
      return { isHeld: row[0] === true, hasHeldTopics: row[1] === true, isEmpty: row[2] === true };
    },
    handOver: async (topic, store) =>
      (await database.rows(HAND_OVER, [await idOf(topic), store])).map(([first]) => Number(first)),
    async isAheadOfStore(topic) {
      const read = (await database.rows(FURTHEST, [await idOf(topic)])).map(([partition, next, store, position]) => ({
        partition: Number(partition),
        next: Number(next),
        store: String(store),
        position: Number(position),
      }));
      return (await stores.withEnds(read)).some(({ position, next }) => position > next);
    },
  };
}
