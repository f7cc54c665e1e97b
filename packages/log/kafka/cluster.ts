import { backoffMs } from '@tradewind/chassis/backoff.ts';
import type { Clock } from '@tradewind/chassis/clock.ts';
import { logErrors } from '../port.ts';
import type { TopicPartition } from '../group/store.ts';
import { toLogError, BrokerError, requireSuccess, isRetriable } from './failure.ts';
import {
  BrokerConnectionError,
  type BrokerAddress,
  type BrokerConnection,
  type ClusterMetadata,
  type BrokerNode,
} from './broker-connection.ts';
import type { ConnectionPool } from './connection-pool.ts';

/** The connection channel for requests that a broker answers at once. */
const DEFAULT_CHANNEL = 'main';
/** Heartbeats have a channel of their own. They wait behind no commit, and a late one closes no connection of commits. */
export const HEARTBEAT_CHANNEL = 'heartbeats';
const FIRST_DELAY_MS = 20;
const MAX_DELAY_MS = 500;
/** How often a topic is looked up before it counts as unknown, since not every broker knows a new topic at once. */
const MAX_TOPIC_LOOKUPS = 3;
/** How long a cached number of partitions counts as recent. */
const RECENT_MS = 5_000;

interface ClusterOptions {
  clock: Clock;
  connections: ConnectionPool;
  bootstrap: BrokerAddress[];
  /** How long a failing call is retried. */
  tryMs: number;
  externalTopics?: readonly string[] | undefined;
}

/** Caches the cluster's partition leaders and group coordinators, and routes requests to them. */
export class KafkaCluster {
  readonly connections: ConnectionPool;
  readonly #options: ClusterOptions;
  readonly #topics = new Map<string, Map<number, number>>();
  readonly #learnedAt = new Map<string, number>();
  readonly #coordinators = new Map<string, BrokerNode>();
  readonly #asking = new Map<string, Promise<void>>();
  #brokers = new Map<number, BrokerNode>();

  constructor(options: ClusterOptions) {
    this.#options = options;
    this.connections = options.connections;
  }

  /** Whether another release creates this topic. */
  isExternal(topic: string): boolean {
    return this.#options.externalTopics?.includes(topic) ?? false;
  }

  /**
   * Returns a topic's number of partitions. An external topic has none until it exists.
   * @throws CodedError `topic-unknown` · `log-forbidden` · `log-unavailable`
   */
  async partitionCount(topic: string): Promise<number> {
    return this.#topics.get(topic)?.size ?? this.retry(async () => (await this.#topic(topic)).size);
  }

  /**
   * Like `partitionCount`, but it asks a broker again after a while: no error tells a client that partitions were
   * added.
   */
  async recentPartitionCount(topic: string): Promise<number> {
    const age = this.#options.clock.elapsed() - (this.#learnedAt.get(topic) ?? Infinity);
    if (age > RECENT_MS) await this.retry(() => this.#ask(topic));
    return this.partitionCount(topic);
  }

  /**
   * Checks that a partition exists.
   * @throws CodedError `topic-unknown`
   */
  async requirePartition({ topic, partition }: TopicPartition): Promise<void> {
    if (!(partition >= 0 && partition < (await this.partitionCount(topic))))
      throw logErrors.error('topic-unknown', `topic ${topic} has no partition ${partition}`);
  }

  /** Returns the leader of a partition, from the cache where possible. */
  async leader({ topic, partition }: TopicPartition): Promise<BrokerNode> {
    const id = (await this.#topic(topic)).get(partition);
    const node = this.#brokers.get(id ?? -1);
    if (node) return node;
    this.forgetTopic(topic);
    throw new BrokerError('LEADER_NOT_AVAILABLE', `${topic}/${partition}`);
  }

  async coordinator(group: string, channel = DEFAULT_CHANNEL): Promise<BrokerNode> {
    const known = this.#coordinators.get(group);
    if (known) return known;
    const { node } = requireSuccess(
      await this.callAnyBroker((connection) => connection.findCoordinator(group), channel),
      `group ${group}`,
    );
    this.#coordinators.set(group, node);
    return node;
  }

  cachedLeader({ topic, partition }: TopicPartition): BrokerNode | undefined {
    return this.#brokers.get(this.#topics.get(topic)?.get(partition) ?? -1);
  }

  /** Returns the partitions of a topic by their leader, as far as the cache knows them. */
  cachedLeaders(topic: string): Map<BrokerNode, number[]> {
    const byLeader = new Map<BrokerNode, number[]>();
    this.#topics.get(topic)?.forEach((id, partition) => {
      const node = this.#brokers.get(id);
      if (!node) return;
      const own = byLeader.get(node);
      if (own) own.push(partition);
      else byLeader.set(node, [partition]);
    });
    return byLeader;
  }

  cachedCoordinator(group: string): BrokerNode | undefined {
    return this.#coordinators.get(group);
  }

  /** Drops the cached leaders of a topic. */
  forgetTopic(topic: string): void {
    this.#topics.delete(topic);
  }

  forgetCoordinator(group: string): void {
    this.#coordinators.delete(group);
  }

  async refreshBrokers(): Promise<BrokerNode[]> {
    this.#learn(await this.callAnyBroker((connection) => connection.metadata([])));
    return [...this.#brokers.values()];
  }

  /** Sends a request to a group's coordinator, without a retry. */
  async callCoordinator<Answered>(
    group: string,
    ask: (connection: BrokerConnection) => Promise<Answered>,
    { channel = DEFAULT_CHANNEL, withinMs }: { channel?: string; withinMs?: number } = {},
  ): Promise<Answered> {
    const node = await this.coordinator(group, channel === HEARTBEAT_CHANNEL ? channel : DEFAULT_CHANNEL);
    try {
      return await this.connections.call(channel, node, ask, withinMs);
    } catch (error) {
      this.forgetCoordinator(group);
      throw error;
    }
  }

  /** Sends each leader a request for its partitions, without a retry. */
  async callLeaders<Wanted extends TopicPartition, Answered>(
    wanted: Wanted[],
    ask: (connection: BrokerConnection, own: Wanted[]) => Promise<Answered[]>,
    channel = DEFAULT_CHANNEL,
  ): Promise<Answered[]> {
    const byNode = new Map<BrokerNode, Wanted[]>();
    for (const each of wanted) {
      const node = await this.leader(each);
      byNode.set(node, [...(byNode.get(node) ?? []), each]);
    }
    const answers = await Promise.all(
      [...byNode].map(async ([node, own]) => {
        try {
          return await this.connections.call(channel, node, (connection) => ask(connection, own));
        } catch (error) {
          for (const { topic } of own) this.forgetTopic(topic);
          throw error;
        }
      }),
    );
    return answers.flat();
  }

  /** Sends a request to the first broker that answers. */
  async callAnyBroker<Answered>(
    ask: (connection: BrokerConnection) => Promise<Answered>,
    channel = DEFAULT_CHANNEL,
  ): Promise<Answered> {
    let failure: unknown;
    for (const address of [...this.#brokers.values(), ...this.#options.bootstrap]) {
      try {
        return await this.connections.call(channel, address, ask);
      } catch (error) {
        failure = error;
        if (!(error instanceof BrokerConnectionError) || error.kind !== 'disconnected') break;
      }
    }
    throw failure;
  }

  /** Sends a request to the controller, without a retry: on ZooKeeper clusters no other broker creates topics. */
  async callController<Answered>(ask: (connection: BrokerConnection) => Promise<Answered>): Promise<Answered> {
    const metadata = await this.callAnyBroker((connection) => connection.metadata([]));
    this.#learn(metadata);
    const controller = this.#brokers.get(metadata.controller);
    if (!controller) throw new BrokerError('NOT_CONTROLLER', 'the cluster has no controller');
    return this.connections.call(DEFAULT_CHANNEL, controller, ask);
  }

  /** Retries until the attempt succeeds, fails permanently or runs out of time. @throws CodedError */
  async retry<Result>(attempt: () => Promise<Result>): Promise<Result> {
    const { clock, tryMs } = this.#options;
    for (let failures = 0, end = clock.elapsed() + tryMs; ; failures++) {
      const delay = backoffMs(failures, FIRST_DELAY_MS, MAX_DELAY_MS);
      try {
        return await attempt();
      } catch (error) {
        if (!isRetriable(error) || clock.elapsed() + delay > end) throw toLogError(error);
      }
      await clock.sleep(delay);
    }
  }

  async #topic(name: string): Promise<Map<number, number>> {
    for (let times = 0; ; times += 1) {
      if (!this.#topics.has(name)) await this.#ask(name);
      const known = this.#topics.get(name);
      if (known) return known;
      if (times >= MAX_TOPIC_LOOKUPS && this.isExternal(name)) return new Map();
      if (times >= MAX_TOPIC_LOOKUPS) throw logErrors.error('topic-unknown', `topic ${name} was never created`);
      await this.#options.clock.sleep(backoffMs(times, FIRST_DELAY_MS));
    }
  }

  /** Fetches a topic's metadata. Concurrent calls share the response. */
  async #ask(name: string): Promise<void> {
    const asking =
      this.#asking.get(name) ??
      this.callAnyBroker((connection) => connection.metadata([name]))
        .then((metadata) => this.#learn(metadata, name))
        .finally(() => this.#asking.delete(name));
    this.#asking.set(name, asking);
    await asking;
  }

  #learn({ nodes, topics }: ClusterMetadata, asked?: string): void {
    this.#brokers = new Map(nodes.map((node) => [node.id, this.#same(node)]));
    for (const { name, error, partitions } of topics) {
      if (name !== asked || error === 'UNKNOWN_TOPIC_OR_PARTITION') continue;
      requireSuccess({ error }, `topic ${name}`);
      this.#topics.set(name, new Map(partitions.map(({ partition, leader }) => [partition, leader])));
      this.#learnedAt.set(name, this.#options.clock.elapsed());
    }
  }

  /** Returns the one cached object for a broker, since callers group requests by its identity. */
  #same(node: BrokerNode): BrokerNode {
    const known = this.#brokers.get(node.id);
    return known?.host === node.host && known.port === node.port ? known : node;
  }
}
