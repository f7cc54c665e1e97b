import type { Clock } from '@tradewind/chassis/clock.ts';
import type { WatchConnections } from '@tradewind/chassis/connections.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import { partitionName } from '../group/store.ts';
import { logErrors, type Log, type SubscribeOptions } from '../port.ts';
import { addPartitions } from './add-partitions.ts';
import { KafkaCluster } from './cluster.ts';
import { kafkaLogFeatures } from './features.ts';
import {
  EARLIEST,
  LATEST,
  type BrokerAddress,
  type ConnectToBroker,
  type KafkaOauth,
  type KafkaSasl,
  type KafkaTls,
} from './broker-connection.ts';
import { ConnectionPool } from './connection-pool.ts';
import { SharedFetcher } from './fetching/shared-fetcher.ts';
import { GroupInspector } from './group-inspector.ts';
import { surveyGroups } from './group-survey.ts';
import { KafkaGroupMember } from './member.ts';
import { withOauth } from './oauth/login.ts';
import {
  fetchCommittedOffsets,
  commitWithoutMembers,
  listOffsets,
  topicPartitions,
  kafkaPositions,
} from './positions.ts';
import { KafkaPublisher } from './publisher.ts';
import { readPartition } from './reader.ts';
import { decodeForeign } from './record.ts';
import { fetchTopicId } from './topic-id.ts';
import { ensureTopics } from './topics.ts';
import { truncatePartition } from './truncate.ts';

export interface KafkaLogOptions {
  /** `host:port` of some brokers, which know the others. Kafka 3.0 or later. */
  brokers: string[];
  /** The client library. Default `kafkajs`. */
  client?: 'kafkajs' | 'platformatic';
  clientId: string;
  /** The TLS options. Without them, TLS is not used. */
  tls?: KafkaTls;
  sasl?: KafkaSasl | KafkaOauth;
  clock: Clock;
  random: Random;
  logger?: Logger;
  /** A member without a heartbeat for this long loses its partitions; at least the broker's `group.min.session.timeout.ms`. Default 6 s. */
  sessionMs?: number;
  /** How long a running batch may delay the move of its partition to another member. Default 60 s. */
  rebalanceMs?: number;
  /** Messages that are published within this time after a request share the next one. Default 1 ms. */
  lingerMs?: number;
  /** How long a publish is retried before it rejects with `log-unavailable`. Default 30 s. */
  deliveryMs?: number;
  /** How long any other call is retried. Default 5 s. */
  tryMs?: number;
  /** The replication factor of topics that this log creates. Default -1: the broker's default. */
  replicationFactor?: number;
  /**
   * The topics that other releases create. While such a topic is missing it has no partitions, and a running group takes
   * them up once they are there.
   */
  externalTopics?: readonly string[] | undefined;
  watch?: WatchConnections | undefined;
  /**
   * Called if no broker answers at the start. If it returns true, the log opens anyway, and connects on later calls.
   */
  mayOpenOffline?: (() => Promise<boolean>) | undefined;
}

export interface KafkaLog extends Log {
  readonly inspector: GroupInspector;
}

/**
 * Opens a log on Kafka.
 * @throws CodedError `log-unavailable` when no broker answers · `log-credentials-refused`
 */
export async function openKafkaLog(options: KafkaLogOptions): Promise<KafkaLog> {
  const { brokers, clock, random, logger, sessionMs = 6_000, rebalanceMs = 60_000 } = options;
  const connections = await createPool(options);
  const cluster = new KafkaCluster({
    clock,
    connections,
    bootstrap: brokers.map(parseBrokerAddress),
    tryMs: options.tryMs ?? 5_000,
    externalTopics: options.externalTopics,
  });
  try {
    await reachBrokers(cluster, options);
  } catch (error) {
    connections.close();
    throw error;
  }
  connections.showTo(options.watch);
  const publisher = new KafkaPublisher({
    cluster,
    clock,
    logger,
    lingerMs: options.lingerMs ?? 1,
    deliveryMs: options.deliveryMs ?? 30_000,
  });
  const fetchers = {
    own: new SharedFetcher({ cluster, clock, logger, isForeign: false }),
    foreign: new SharedFetcher({ cluster, clock, logger, isForeign: true }),
  };
  const runtime = { cluster, fetchers, clock, logger, sessionMs, rebalanceMs };
  const members = new Set<KafkaGroupMember>();
  return {
    features: kafkaLogFeatures,
    inspector: new GroupInspector(cluster),
    ensureTopics: (specs) =>
      ensureTopics({ cluster, logger, replicationFactor: options.replicationFactor ?? -1 }, specs),
    publish: (topic, messages, spread) => publisher.publish(topic, messages, spread),
    async subscribe(subscription, handle) {
      const begin = await ensureStartOffsets(cluster, subscription);
      const member = new KafkaGroupMember(runtime, random.id(), { ...subscription, startOffsets: begin }, handle);
      member.start();
      members.add(member);
      return member;
    },
    read: (topic, partition, ...page) => readPartition(cluster, { topic, partition }, ...page),
    readForeign: (topic, partition, ...page) =>
      readPartition(cluster, { topic, partition, decode: decodeForeign }, ...page),
    topicId: (topic) => fetchTopicId(cluster, topic),
    ...kafkaPositions(cluster),
    surveyGroups: () => surveyGroups(cluster),
    truncate: (topic, partition, before) => truncatePartition(cluster, { topic, partition }, before),
    addPartitions: (topic, total) => addPartitions(cluster, topic, total),
    async close() {
      await Promise.all([...members].map((member) => member.stop()));
      connections.close();
    },
  };
}

async function createPool(options: KafkaLogOptions): Promise<ConnectionPool> {
  const { client = 'kafkajs', clientId, tls, sasl, clock } = options;
  const connect = await loadClient(client);
  const connection = { clientId, ...(tls && { tls }) };
  return sasl?.mechanism === 'oauthbearer'
    ? new ConnectionPool({ clock, connect: withOauth(connect, sasl, options), connection })
    : new ConnectionPool({ clock, connect, connection: { ...connection, ...(sasl && { sasl }) } });
}

async function reachBrokers(cluster: KafkaCluster, { mayOpenOffline }: KafkaLogOptions): Promise<void> {
  try {
    await cluster.retry(() => cluster.refreshBrokers());
  } catch (error) {
    if (!logErrors.is(error, 'log-unavailable') || !(await mayOpenOffline?.())) throw error;
  }
}

/** Loads only the client library that is in use. */
async function loadClient(client: 'kafkajs' | 'platformatic'): Promise<ConnectToBroker> {
  return client === 'kafkajs'
    ? (await import('./kafkajs/broker-connection.ts')).connectKafkajs
    : (await import('./platformatic/broker-connection.ts')).connectPlatformatic;
}

/**
 * Commits a start offset for each partition in which the group has none, so that records published before a member is
 * assigned the partition are not skipped. If the group has members already, this commit is refused, and the member that
 * gets the partition commits the offset.
 * @returns the start offsets, by partition name.
 */
async function ensureStartOffsets(
  cluster: KafkaCluster,
  { group, topics, from = 'beginning' }: SubscribeOptions,
): Promise<Map<string, number>> {
  const all = (await Promise.all([...new Set(topics)].map((topic) => topicPartitions(cluster, topic)))).flat();
  return cluster.retry(async () => {
    const known = new Set((await fetchCommittedOffsets(cluster, group, all)).map(partitionName));
    const missing = all.filter((each) => !known.has(partitionName(each)));
    if (missing.length === 0) return new Map();
    const begin = await listOffsets(cluster, missing, from === 'end' ? LATEST : EARLIEST);
    await commitWithoutMembers(
      cluster,
      group,
      missing.map(({ topic, partition }) => ({
        topic,
        partition,
        next: begin.get(partitionName({ topic, partition })) ?? 0,
      })),
    );
    return begin;
  });
}

/** Kafka's own tools take an address with `PLAINTEXT://` in front, so people copy it that way. */
function parseBrokerAddress(address: string): BrokerAddress {
  const broker = address.replace(/^PLAINTEXT:\/\//i, '');
  const at = broker.lastIndexOf(':');
  return { host: broker.slice(0, at), port: Number(broker.slice(at + 1)) };
}
