import type { Logger } from '@tradewind/chassis/logger.ts';
import { requireAcceptedCount } from '../partition-count.ts';
import type { TopicSpec } from '../port.ts';
import type { KafkaCluster } from './cluster.ts';
import { correctSettings, limitSegments } from './correct-settings.ts';
import type { KafkaErrorCode } from './error-codes.ts';
import { BrokerError, requireSuccess } from './failure.ts';
import { topicSettings, UNCLEAN_ELECTION, type Setting } from './topic-settings.ts';

interface EnsureTopicsOptions {
  cluster: KafkaCluster;
  logger?: Logger;
  replicationFactor: number;
}

/** The errors by which a broker may reject a setting. Their messages need not name it. */
const REJECTIONS: KafkaErrorCode[] = ['POLICY_VIOLATION', 'INVALID_CONFIG', 'INVALID_REQUEST'];

/**
 * Creates what is missing, and corrects the settings of what exists. An external topic is left to its owner.
 * @throws CodedError `topic-differs` · `log-forbidden` · `log-unavailable`
 */
export async function ensureTopics(options: EnsureTopicsOptions, specs: TopicSpec[]): Promise<void> {
  const { cluster, logger } = options;
  for (const spec of specs) {
    if (cluster.isExternal(spec.name)) {
      if ((await cluster.partitionCount(spec.name)) === 0)
        logger?.warn({ topic: spec.name }, 'an external service is missing: work for it waits until it is deployed');
      continue;
    }
    const configured = await cluster.retry(() => createIfMissing(options, spec));
    requireAcceptedCount(spec, await cluster.retry(() => countLedPartitions(cluster, spec.name)));
    if (!configured) await correctSettings(options, spec);
    if (spec.retentionMs === undefined) await limitSegments(options, spec.name);
  }
}

/**
 * Creates a topic unless it exists. If the broker rejects it, it is asked for again without `UNCLEAN_ELECTION`.
 * @returns whether this call created it with all its settings.
 */
async function createIfMissing(options: EnsureTopicsOptions, spec: TopicSpec): Promise<boolean> {
  if (await topicExists(options.cluster, spec.name)) return false;
  const settings = topicSettings(spec);
  try {
    return await createTopic(options, spec, settings);
  } catch (error) {
    if (!(error instanceof BrokerError && REJECTIONS.includes(error.code))) throw error;
    await createTopic(
      options,
      spec,
      settings.filter(([name]) => name !== UNCLEAN_ELECTION),
    );
    return false;
  }
}

/**
 * Sends the request that creates a topic.
 * @returns false if another client created it first.
 */
async function createTopic(
  { cluster, replicationFactor }: EnsureTopicsOptions,
  { name, partitions }: TopicSpec,
  config: Setting[],
): Promise<boolean> {
  const [topic] = await cluster.callController((connection) =>
    connection.createTopics([{ name, partitions, replicationFactor, config }]),
  );
  if (topic?.error !== 'NONE' && topic?.error !== 'TOPIC_ALREADY_EXISTS')
    throw new BrokerError(topic?.error ?? 'OTHER', `topic ${name}: ${topic?.message ?? ''}`);
  cluster.forgetTopic(name);
  return topic.error === 'NONE';
}

async function topicExists(cluster: KafkaCluster, name: string): Promise<boolean> {
  const { topics } = await cluster.callAnyBroker((connection) => connection.metadata([name]));
  const [topic] = topics;
  if (!topic || topic.error === 'UNKNOWN_TOPIC_OR_PARTITION') return false;
  requireSuccess(topic, `topic ${name}`);
  return true;
}

/** Returns the number of partitions, once each has a leader. Brokers learn of a new topic with a delay. */
export async function countLedPartitions(cluster: KafkaCluster, name: string): Promise<number> {
  cluster.forgetTopic(name);
  if (!(await topicExists(cluster, name))) throw new BrokerError('LEADER_NOT_AVAILABLE', `topic ${name}`);
  const partitions = await cluster.partitionCount(name);
  for (let partition = 0; partition < partitions; partition += 1) await cluster.leader({ topic: name, partition });
  return partitions;
}
