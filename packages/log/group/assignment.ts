import { murmur2 } from '../partition.ts';
import { partitionName, type GroupView } from './store.ts';

/**
 * The partitions that a member should hold: round robin over the members that read each topic, sorted by id. Every
 * member computes the same result from the same view, so no coordinator is needed.
 * @returns names of partitions.
 */
export function assignedTo({ members, claims }: GroupView, member: string): Set<string> {
  const readers = new Map<string, string[]>();
  for (const each of [...members].sort((a, b) => (a.member < b.member ? -1 : 1)))
    for (const topic of each.topics) readers.set(topic, [...(readers.get(topic) ?? []), each.member]);
  const mine = claims.filter(({ topic, partition }) => {
    const among = readers.get(topic) ?? [];
    // Topics start with different members: otherwise one member would get the only partition of every small topic.
    return among[(partition + firstMemberOffset(topic)) % among.length] === member;
  });
  return new Set(mine.map(partitionName));
}

function firstMemberOffset(topic: string): number {
  return murmur2(Buffer.from(topic)) & 0xffff;
}
