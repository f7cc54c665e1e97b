import { partitionName, type TopicPartition } from '../group/store.ts';
import { murmur2 } from '../partition.ts';
import type { MemberSubscription } from './consumer-protocol.ts';

export interface SubscribedMember extends MemberSubscription {
  member: string;
}

/**
 * Assigns partitions as a cooperative sticky assignor: members that read a topic differ by one partition of it at most,
 * and keep what they own as far as that allows. A partition that should move is assigned to nobody at first: its owner
 * sees that it was revoked, finishes its batch, releases the partition and triggers the next rebalance, which assigns
 * it.
 * @param partitions number of partitions by topic.
 */
export function assignPartitions(
  readers: SubscribedMember[],
  partitions: Map<string, number>,
): Map<string, TopicPartition[]> {
  const assigned = new Map<string, TopicPartition[]>(readers.map(({ member }) => [member, []]));
  const inHand = new Map<string, string>();
  for (const { member, owned } of readers) for (const each of owned) inHand.set(partitionName(each), member);
  for (const [topic, count] of partitions)
    for (const [partition, member] of targetOwners(modelOf(topic, partitions, readers), count, {
      readers,
      inHand,
    }).entries()) {
      const owner = inHand.get(partitionName({ topic, partition }));
      if (member !== undefined && (owner === undefined || owner === member))
        assigned.get(member)?.push({ topic, partition });
    }
  return assigned;
}

/**
 * Returns the topic whose owners this one takes. Topics of one size that divide evenly among the same members have the
 * same owners, so that one process gets a key's records from all of them. Otherwise each answer to a saga would reach
 * another process, which must read the saga's state again.
 */
function modelOf(topic: string, partitions: Map<string, number>, readers: SubscribedMember[]): string {
  const count = partitions.get(topic) ?? 0;
  if (count % readers.filter(({ topics }) => topics.includes(topic)).length !== 0) return topic;
  const isAlike = (other: string) =>
    partitions.get(other) === count && readers.every(({ topics }) => topics.includes(other) === topics.includes(topic));
  return [...partitions.keys()].sort().find(isAlike) ?? topic;
}

/** Returns the member that should own each partition of a topic. */
function targetOwners(
  topic: string,
  count: number,
  { readers, inHand }: { readers: SubscribedMember[]; inHand: Map<string, string> },
): (string | undefined)[] {
  const among = rotateMembers(
    topic,
    readers.filter(({ topics }) => topics.includes(topic)).map(({ member }) => member),
  );
  if (among.length === 0) return new Array<string | undefined>(count).fill(undefined);
  const [least, extra] = [Math.floor(count / among.length), count % among.length];
  const kept = (member: string): number[] =>
    Array.from({ length: count }, (_, partition) => partition).filter(
      (partition) => inHand.get(partitionName({ topic, partition })) === member,
    );
  // If the partitions do not divide evenly, the extra ones go first to members that own more than the even share now.
  const odd = new Set(
    [...among].sort((a, b) => Number(kept(b).length > least) - Number(kept(a).length > least)).slice(0, extra),
  );
  const share: (string | undefined)[] = new Array<string | undefined>(count).fill(undefined);
  const room = new Map(among.map((member) => [member, least + (odd.has(member) ? 1 : 0)]));
  const give = (partition: number, member: string) => {
    share[partition] = member;
    room.set(member, (room.get(member) ?? 0) - 1);
  };
  for (const member of among) for (const partition of kept(member).slice(0, room.get(member))) give(partition, member);
  for (const [partition, member] of share.entries()) {
    const next = member ?? among.find((each) => (room.get(each) ?? 0) > 0);
    if (member === undefined && next !== undefined) give(partition, next);
  }
  return share;
}

/** Rotates the members for each topic. Otherwise one member would get the only partition of every small topic. */
function rotateMembers(topic: string, members: string[]): string[] {
  const sorted = [...members].sort();
  const first = sorted.length > 0 ? (murmur2(Buffer.from(topic)) & 0xffff) % sorted.length : 0;
  return [...sorted.slice(first), ...sorted.slice(0, first)];
}
