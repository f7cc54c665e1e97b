import { isRaiseNotice } from '@tradewind/log/raise-notice.ts';
import { endsOf, partitionPages, type Watch } from '../log/pages.ts';
import type { GroupConsumer } from './consumer.ts';

/**
 * Finds, by group, the time of the oldest event of a topic that the group has not read; `now` at the latest. Unlike an
 * offset, that time still holds after the topic's partitions were raised. Groups without offsets at the broker are left out.
 */
export async function findUnread(
  consumers: GroupConsumer[],
  topic: string,
  now: number,
  watch: Watch,
): Promise<Record<string, number>> {
  const unread: Record<string, number> = {};
  for (const { group, log } of consumers.filter(({ topics, positions }) => topics.includes(topic) && !positions)) {
    const offsets = (await log.lag(group)).filter((each) => each.topic === topic);
    if (offsets.length === 0) continue;
    let oldest = Math.floor(now);
    for (const ends of await endsOf(log, topic)) {
      const first = Math.max(ends.first, offsets.find(({ partition }) => partition === ends.partition)?.committed ?? 0);
      for await (const page of partitionPages(log, topic, { ...ends, first }, watch)) {
        const events = page.filter((record) => !isRaiseNotice(record));
        oldest = Math.min(oldest, ...events.map(({ envelope }) => Date.parse(envelope.time) || Infinity));
      }
    }
    unread[group] = oldest;
  }
  return unread;
}
