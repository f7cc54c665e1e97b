import type { Logger } from '@tradewind/chassis/logger.ts';
import { logErrors, type TopicSpec } from '../port.ts';
import type { KafkaCluster } from './cluster.ts';
import { requireSuccess } from './failure.ts';
import {
  differingSettings,
  MAX_SEGMENT_MS,
  SEGMENT_LIMIT,
  topicSettings,
  UNCLEAN_ELECTION,
  type Setting,
} from './topic-settings.ts';

interface Context {
  cluster: KafkaCluster;
  logger?: Logger;
}

/**
 * Corrects the settings of an existing topic. A user without the right to read or change them can still use the topic.
 * @throws CodedError `log-unavailable`
 */
export async function correctSettings(context: Context, spec: TopicSpec): Promise<void> {
  const values = await readSettings(context, spec.name, topicSettings(spec));
  if (!values) return;
  const differing = differingSettings(spec, values);
  // A request fails as a whole, so the setting that policies reject gets a request of its own.
  const election = differing.filter(([name]) => name === UNCLEAN_ELECTION);
  const others = differing.filter(([name]) => name !== UNCLEAN_ELECTION);
  await correct(context, spec.name, others);
  if (typeof values.get(UNCLEAN_ELECTION) === 'string') return correct(context, spec.name, election);
  const refused = await alter(context.cluster, spec.name, election);
  if (refused)
    context.logger?.warn(
      { err: refused, topic: spec.name },
      `the broker neither reports nor accepts ${UNCLEAN_ELECTION}: if it is true, the topic may lose records`,
    );
}

/**
 * Shortens a topic's segments if they span more than a week. A topic is created without that setting, since the broker's default
 * is mostly right, and the policy of a managed cluster may reject any value.
 * @throws CodedError `log-unavailable`
 */
export async function limitSegments({ cluster, logger }: Context, topic: string): Promise<void> {
  const [name] = SEGMENT_LIMIT;
  const values = await readSettings({ cluster }, topic, [SEGMENT_LIMIT]);
  if (Number(values?.get(name) ?? 0) <= MAX_SEGMENT_MS) return;
  const err = await alter(cluster, topic, [SEGMENT_LIMIT]);
  if (err) logger?.warn({ err, topic }, `${name} is over a week, so deleted records stay longer on the brokers' disks`);
}

/** Reads the effective values of a topic's settings. The result is undefined if the user may not read them. */
async function readSettings(
  { cluster, logger }: Context,
  topic: string,
  wanted: Setting[],
): Promise<Map<string, string | null> | undefined> {
  const names = wanted.map(([name]) => name);
  try {
    return await cluster.retry(async () => {
      const answer = await cluster.callAnyBroker((connection) => connection.describeTopicConfig(topic, names));
      return requireSuccess(answer, `settings of ${topic}`).values;
    });
  } catch (error) {
    if (!logErrors.is(error, 'log-forbidden')) throw error;
    logger?.warn({ err: error, topic }, 'settings of the topic not checked');
    return undefined;
  }
}

async function correct({ cluster, logger }: Context, topic: string, differing: Setting[]): Promise<void> {
  if (differing.length === 0) return;
  const refused = await alter(cluster, topic, differing);
  const settings = Object.fromEntries(differing);
  // The topic may be in use, so this only logs: refusing it would stop a running platform.
  if (refused) logger?.error({ err: refused, topic, settings }, 'the topic may lose records until these are set');
  else logger?.warn({ topic, settings }, 'settings of the topic corrected');
}

/**
 * Changes settings of a topic.
 * @returns the refusal, if the user lacks the right or a policy of the cluster forbids the change.
 */
async function alter(cluster: KafkaCluster, topic: string, settings: Setting[]): Promise<unknown> {
  return cluster
    .retry(async () => {
      const answer = await cluster.callAnyBroker((connection) => connection.alterTopicConfig(topic, settings));
      requireSuccess(answer, `settings of ${topic}`);
    })
    .catch((error: unknown) => {
      if (logErrors.is(error, 'log-unavailable')) throw error;
      return error;
    });
}
