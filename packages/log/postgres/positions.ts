import { logErrors, type GroupLag, type Log, type PartitionEnds, type SeekTarget } from '../port.ts';
import type { LogDatabase } from './database.ts';
import type { TopicCache } from './topics.ts';

const ENDS = {
  name: 'log-ends',
  text: `
  select partition, first_offset, next_offset from log.partitions where topic_id = $1 order by partition`,
};
const LAG = {
  name: 'log-lag',
  text: `
  select name, partition, position, next_offset
  from log.leases join log.partitions using (partition_id) join log.topics using (topic_id)
  where group_name = $1 order by name, partition`,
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

/** Creates the part of the log's port that deals with offsets. */
export function postgresPositions(
  database: LogDatabase,
  topics: TopicCache,
  leaseMs: number,
): Pick<Log, 'ends' | 'lag' | 'groups' | 'seek' | 'truncate'> {
  return {
    async ends(topic) {
      const rows = await database.rows(ENDS, [(await topics.find(topic)).id]);
      return rows.map(([partition, first, next]): PartitionEnds => ({
        partition: Number(partition),
        first: Number(first),
        next: Number(next),
      }));
    },
    async lag(group) {
      const rows = await database.rows(LAG, [group]);
      return rows.map(([topic, partition, committed, next]): GroupLag => ({
        topic: String(topic),
        partition: Number(partition),
        committed: Number(committed),
        next: Number(next),
      }));
    },
    groups: async () => (await database.rows(GROUPS)).map(([group]) => String(group)),
    async seek(group, topic, to) {
      const one = typeof to === 'object' && 'partition' in to;
      const ids = one
        ? [await topics.partitionId({ topic, partition: to.partition })]
        : (await topics.find(topic)).partitionIds;
      await database.rows(FORGET, [group, leaseMs]);
      const [row] = await database.rows(SEEK, [group, ids, ...seekParameters(to)]);
      if (row?.[0] !== true) throw logErrors.error('group-active', `${group} has members`);
    },
    async truncate(topic, partition, before) {
      const values = [await topics.partitionId({ topic, partition }), before, TRUNCATE_BATCH_SIZE];
      for (let done = false; !done;) done = (await database.rows(TRUNCATE, values))[0]?.[0] !== false;
    },
  };
}

/** Converts a seek target into the parameters of the SQL function `log.seek`. */
function seekParameters(to: SeekTarget): [kind: string, wanted: number | null] {
  if (typeof to === 'string') return [to, null];
  return 'time' in to ? ['time', Math.floor(to.time)] : ['offset', to.offset];
}
