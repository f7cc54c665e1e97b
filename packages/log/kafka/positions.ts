import { logErrors, type GroupLag, type Log, type PartitionEnds, type SeekTarget } from '../port.ts';
import { partitionName, type TopicPartition } from '../group/store.ts';
import type { KafkaCluster } from './cluster.ts';
import type { KafkaErrorCode } from './error-codes.ts';
import { requireSuccess } from './failure.ts';
import { EARLIEST, groupPartitionsByTopic, LATEST, type CommittedOffset, type Isolation } from './broker-connection.ts';

/** The error codes that mean that a group has members, or is about to get some. */
const GROUP_ACTIVE_CODES: ReadonlySet<KafkaErrorCode> = new Set<KafkaErrorCode>([
  'UNKNOWN_MEMBER_ID',
  'ILLEGAL_GENERATION',
  'REBALANCE_IN_PROGRESS',
]);

/** Looks up the offsets at a given time, by partition name. It does not retry. */
export async function listOffsets(
  cluster: KafkaCluster,
  wanted: TopicPartition[],
  time: number,
  isolation?: Isolation,
): Promise<Map<string, number>> {
  const found = await cluster.callLeaders(wanted, (connection, own) =>
    connection.listOffsets(
      own.map((each) => ({ ...each, time })),
      isolation,
    ),
  );
  return new Map(
    found.map((each) => {
      if (each.error !== 'NONE') cluster.forgetTopic(each.topic);
      return [partitionName(each), requireSuccess(each, partitionName(each)).offset];
    }),
  );
}

/** Reads a group's committed offsets, in all partitions unless some are given. Does not retry. */
export async function fetchCommittedOffsets(
  cluster: KafkaCluster,
  group: string,
  wanted: TopicPartition[] = [],
): Promise<CommittedOffset[]> {
  const answer = await cluster.callCoordinator(group, (connection) => connection.listCommittedOffsets(group, wanted));
  const { positions } = requireGroupSuccess(cluster, group, answer);
  return positions.map((each) => requireGroupSuccess(cluster, group, each));
}

/**
 * Commits offsets for a group without members. Does not retry.
 * @returns false, without any change, if the group has members.
 */
export async function commitWithoutMembers(
  cluster: KafkaCluster,
  group: string,
  positions: CommittedOffset[],
): Promise<boolean> {
  if (positions.length === 0) return true;
  const answers = await cluster.callCoordinator(group, (connection) =>
    connection.commit({ group, member: '', generation: -1 }, positions),
  );
  if (answers.some((each) => GROUP_ACTIVE_CODES.has(each.error))) return false;
  for (const each of answers) requireGroupSuccess(cluster, group, each);
  return true;
}

/** Checks a coordinator's response, and forgets the group's coordinator if this broker is no longer it. */
export function requireGroupSuccess<Answered extends { error: KafkaErrorCode }>(
  cluster: KafkaCluster,
  group: string,
  answer: Answered,
): Answered {
  if (answer.error === 'NOT_COORDINATOR' || answer.error === 'COORDINATOR_NOT_AVAILABLE')
    cluster.forgetCoordinator(group);
  return requireSuccess(answer, `group ${group}`);
}

export async function topicPartitions(cluster: KafkaCluster, topic: string): Promise<TopicPartition[]> {
  return Array.from({ length: await cluster.recentPartitionCount(topic) }, (_, partition) => ({ topic, partition }));
}

/** Creates the part of the log's port that deals with offsets. */
export function kafkaPositions(cluster: KafkaCluster): Pick<Log, 'ends' | 'lag' | 'groups' | 'seek'> {
  return {
    async ends(topic): Promise<PartitionEnds[]> {
      const all = await topicPartitions(cluster, topic);
      const { first, next } = await listEnds(cluster, all);
      return all.map((each) => ({
        partition: each.partition,
        first: first.get(partitionName(each)) ?? 0,
        next: next.get(partitionName(each)) ?? 0,
      }));
    },
    lag: (group): Promise<GroupLag[]> =>
      cluster.retry(async () => {
        const known = await withoutDeletedTopics(cluster, await fetchCommittedOffsets(cluster, group));
        const next = await listOffsets(cluster, known, LATEST);
        return known
          .map(({ topic, partition, next: position }) => ({
            topic,
            partition,
            committed: position,
            next: next.get(partitionName({ topic, partition })) ?? position,
          }))
          .sort((a, b) => (a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1));
      }),
    groups: () =>
      cluster.retry(async () => {
        const answers = await Promise.all(
          (await cluster.refreshBrokers()).map((node) =>
            cluster.connections.call('main', node, (connection) => connection.listGroups()),
          ),
        );
        return answers.flatMap((each) => requireSuccess(each, 'groups').groups).sort();
      }),
    async seek(group, topic, to) {
      const wanted =
        typeof to === 'object' && 'partition' in to
          ? [{ topic, partition: to.partition }]
          : await topicPartitions(cluster, topic);
      for (const each of wanted) await cluster.requirePartition(each);
      const targets = await resolveSeekTargets(cluster, wanted, to);
      if (!(await cluster.retry(() => commitWithoutMembers(cluster, group, targets))))
        throw logErrors.error('group-active', `${group} has members`);
    },
  };
}

/** Drops the offsets of deleted topics, which a group may keep for a while. */
async function withoutDeletedTopics(cluster: KafkaCluster, offsets: CommittedOffset[]): Promise<CommittedOffset[]> {
  const topics = groupPartitionsByTopic(offsets).map(async ([topic, own]) => {
    try {
      return (await cluster.partitionCount(topic)) > 0 ? own : [];
    } catch (error) {
      if (logErrors.is(error, 'topic-unknown')) return [];
      throw error;
    }
  });
  return (await Promise.all(topics)).flat();
}

function listEnds(
  cluster: KafkaCluster,
  wanted: TopicPartition[],
): Promise<{ first: Map<string, number>; next: Map<string, number> }> {
  return cluster.retry(async () => {
    const [first, next] = await Promise.all([
      listOffsets(cluster, wanted, EARLIEST),
      listOffsets(cluster, wanted, LATEST),
    ]);
    return { first, next };
  });
}

async function resolveSeekTargets(
  cluster: KafkaCluster,
  wanted: TopicPartition[],
  to: SeekTarget,
): Promise<CommittedOffset[]> {
  const { first, next } = await listEnds(cluster, wanted);
  const since =
    typeof to === 'object' && 'time' in to
      ? await cluster.retry(() => listOffsets(cluster, wanted, Math.max(0, Math.floor(to.time))))
      : undefined;
  return wanted.map((each) => {
    const [low, high] = [first.get(partitionName(each)) ?? 0, next.get(partitionName(each)) ?? 0];
    return { ...each, next: resolveSeekTarget(to, { low, high, since: since?.get(partitionName(each)) ?? -1 }) };
  });
}

function resolveSeekTarget(to: SeekTarget, { low, high, since }: { low: number; high: number; since: number }): number {
  if (to === 'beginning') return low;
  if (to === 'end') return high;
  if ('time' in to) return since < 0 ? high : since;
  return Math.min(Math.max(to.offset, low), high);
}
