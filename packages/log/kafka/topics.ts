import type { Logger } from '@tradewind/chassis/logger.ts';
import { requireAcceptedCount } from '../partition-count.ts';
import { logErrors, type TopicSpec } from '../port.ts';
import type { KafkaCluster } from './cluster.ts';
import { BrokerError, requireSuccess } from './failure.ts';
import { differingSettings, topicSettings, type Setting } from './topic-settings.ts';

interface EnsureTopicsOptions {
  cluster: KafkaCluster;
  logger?: Logger;
  replicationFactor: number;
}

/**
 * Creates what is missing, and corrects the settings of what exists.
 * @throws CodedError `topic-differs` · `log-forbidden` · `log-unavailable`
 */
export async function ensureTopics(options: EnsureTopicsOptions, specs: TopicSpec[]): Promise<void> {
  const { cluster } = options;
  for (const spec of specs) {
    const created = await cluster.retry(() => createIfMissing(options, spec));
    requireAcceptedCount(spec, await cluster.retry(() => countLedPartitions(cluster, spec.name)));
    if (!created) await correctSettings(options, spec);
  }
}

/**
 * Creates a topic unless it exists.
 * @returns whether it was missing.
 */
async function createIfMissing({ cluster, replicationFactor }: EnsureTopicsOptions, spec: TopicSpec): Promise<boolean> {
  const { name, partitions } = spec;
  if (await topicExists(cluster, name)) return false;
  const config = topicSettings(spec);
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
async function countLedPartitions(cluster: KafkaCluster, name: string): Promise<number> {
  cluster.forgetTopic(name);
  if (!(await topicExists(cluster, name))) throw new BrokerError('LEADER_NOT_AVAILABLE', `topic ${name}`);
  const partitions = await cluster.partitionCount(name);
  for (let partition = 0; partition < partitions; partition += 1) await cluster.leader({ topic: name, partition });
  return partitions;
}

/**
 * Corrects the settings of an existing topic. A user without the right to read or change them can still use the topic.
 */
async function correctSettings({ cluster, logger }: EnsureTopicsOptions, spec: TopicSpec): Promise<void> {
  const { name } = spec;
  let differing: Setting[] = [];
  try {
    differing = await cluster.retry(async () => {
      const names = topicSettings(spec).map(([setting]) => setting);
      const answer = await cluster.callAnyBroker((connection) => connection.describeTopicConfig(name, names));
      return differingSettings(spec, requireSuccess(answer, `settings of ${name}`).values);
    });
  } catch (error) {
    if (!logErrors.is(error, 'log-forbidden')) throw error;
    logger?.warn({ err: error, topic: name }, 'settings of the topic not checked');
  }
  if (differing.length === 0) return;
  const refused = await cluster
    .retry(async () => {
      const answer = await cluster.callAnyBroker((connection) => connection.alterTopicConfig(name, differing));
      requireSuccess(answer, `settings of ${name}`);
    })
    .catch((error: unknown) => {
      if (logErrors.is(error, 'log-unavailable')) throw error;
      return error; // The user lacks the right, or a policy of the cluster forbids the change.
    });
  const settings = Object.fromEntries(differing);
  // The topic was in use before, so this only logs: refusing it would stop a running platform.
  if (refused) logger?.error({ err: refused, topic: name, settings }, 'the topic may lose records until these are set');
  else logger?.warn({ topic: name, settings }, 'settings of the topic corrected');
}
