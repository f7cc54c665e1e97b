import type { PendingWork } from '@tradewind/chassis/postgres/pending-work.ts';
import { schemaNamed, schemaOf } from '@tradewind/chassis/postgres/schema.ts';
import type { PartitionEnd } from '../group/store.ts';
import type { Log } from '../port.ts';
import { totalLag } from '../total-lag.ts';
import { storeNameOf } from './stores.ts';

interface Readers {
  /** The URL of the log. */
  url: string;
  /** Lists the groups that this process reads for. The lag of another group is no work: nobody may ever read for it again. */
  groups(): string[];
  /** Lists the topics that this process reads for a group. Default: all in which the group has a position. */
  topicsOf?(group: string): string[];
  lag: Log['lag'];
  /** Tells the members of a group where a partition ends in which the group is behind. */
  noteEnd(group: string, end: PartitionEnd): void;
}

/**
 * The log has work while a group is behind.
 * @param stores the URLs of the event stores that may hold a topic
 */
export function pendingWorkOfLog({ url, groups, topicsOf, lag, noteEnd }: Readers, stores: string[]): PendingWork {
  const isBehind = async () =>
    (await Promise.all(groups().map((group) => totalLag({ lag }, group, topicsOf?.(group))))).some(
      (count) => count > 0,
    );
  // If the log has a database of its own, so has each store, and no statement reaches them all.
  if (schemaOf(url) === undefined) return { url, toClauses: () => [], hasWorkElsewhere: isBehind };
  const log = schemaNamed(url, 'log');
  const endIn = (store: string) =>
    `when '${store}' then (select max(record_offset) + 1 from ${store}.log_records r where r.partition = p.partition)`;
  const ends = ['case store when null then null::bigint', ...stores.map(storeNameOf).map(endIn), 'end'].join(' ');
  const toClauses: PendingWork['toClauses'] = ({ bind }) => {
    const own = groups();
    const read = topicsOf && own.flatMap((group) => topicsOf(group).map((topic) => `${group} ${topic}`));
    const source = `from (
      with ends as materialized (
        select partition_id, t.name as topic, p.partition, greatest(next_offset, ${ends}) as next
        from ${log}.partitions p join ${log}.topics t using (topic_id))
      select group_name, json_agg(json_build_object('topic', topic, 'partition', partition, 'next', next)) as ends
      from ends join ${log}.leases using (partition_id)
      where position < next and group_name = any(${bind(own)}::text[])
        ${read ? `and group_name || ' ' || topic = any(${bind(read)}::text[])` : ''}
      group by group_name) as behind`;
    const tell = (group: string, all: unknown) => (all as PartitionEnd[]).forEach((end) => noteEnd(group, end));
    return [{ kinds: ['group'], name: 'group_name', source, inPlaceOf: { kind: 'records', detail: 'ends', tell } }];
  };
  return { url, toClauses };
}
