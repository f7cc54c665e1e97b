import type { PendingWork } from '@tradewind/chassis/postgres/pending-work.ts';
import { schemaNamed, schemaOf } from '@tradewind/chassis/postgres/schema.ts';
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
}

/**
 * The log has work while a group is behind.
 * @param stores the URLs of the event stores that may hold a topic
 */
export function pendingWorkOfLog({ url, groups, topicsOf, lag }: Readers, stores: string[]): PendingWork {
  const isBehind = async () =>
    (await Promise.all(groups().map((group) => totalLag({ lag }, group, topicsOf?.(group))))).some(
      (count) => count > 0,
    );
  // If the log has a database of its own, so has each store, and no statement reaches them all.
  if (schemaOf(url) === undefined) return { url, toConditions: () => [], hasWorkElsewhere: isBehind };
  const log = schemaNamed(url, 'log');
  const behindStore = (store: string) =>
    `p.store = '${store}' and l.position <= (select max(record_offset) from ${store}.log_records r where r.partition = p.partition)`;
  return {
    url,
    toConditions(_soon, bind) {
      const read = topicsOf && groups().flatMap((group) => topicsOf(group).map((topic) => `${group} ${topic}`));
      const own = `${log}.leases l join ${log}.partitions p using (partition_id) join ${log}.topics t using (topic_id)
        where l.group_name = any(${bind(groups())}::text[])${read ? ` and l.group_name || ' ' || t.name = any(${bind(read)}::text[])` : ''}`;
      const behind = ['l.position < p.next_offset', ...stores.map(storeNameOf).map(behindStore)];
      return behind.map((condition) => `exists (select from ${own} and ${condition})`);
    },
  };
}
