import { PartitionConsumer, type PartitionConsumerContext } from '../group/partition-consumer.ts';
import { partitionName, type Lease, type TopicPartition } from '../group/store.ts';
import type { LogRecord, SubscribeOptions } from '../port.ts';
import { createCommitBatcher, requireCommitResult, type CommitBatcher } from './commit-batcher.ts';
import { Prefetcher } from './fetching/prefetcher.ts';
import type { CommittedOffset } from './broker-connection.ts';
import { fetchCommittedOffsets } from './positions.ts';
import type { KafkaGroupRuntime, GroupSession } from './session.ts';

/** A commit costs the brokers as much as a replicated record. Kafka's own consumer commits every 5 s. */
const COMMIT_INTERVAL_MS = 1_000;

/** `startOffsets`: where to start in partitions without a committed offset, by partition name. */
export interface KafkaSubscribeOptions extends SubscribeOptions {
  startOffsets: Map<string, number>;
}

interface AssignedPartitionsOptions extends KafkaGroupRuntime {
  session: GroupSession;
  subscription: KafkaSubscribeOptions;
  handle(batch: LogRecord[]): Promise<void>;
  /** Called when a partition is free for other members. */
  onReleased(): void;
}

const DEFAULT_BATCH_SIZE = 500;

/** The partitions assigned to a member. A revoked one is released once its current batch has ended. */
export class AssignedPartitions {
  readonly #options: AssignedPartitionsOptions;
  readonly #commits: CommitBatcher;
  readonly #prefetcher: Prefetcher;
  readonly #context: PartitionConsumerContext;
  readonly #consumers = new Map<string, PartitionConsumer>();
  /**
   * The consumers whose partitions were lost to other members. They stay listed until their batch has ended, so that no
   * second one runs concurrently.
   */
  readonly #gone = new WeakSet<PartitionConsumer>();
  #epoch = 0;
  #stopping = false;

  constructor(options: AssignedPartitionsOptions) {
    const {
      cluster,
      clock,
      logger,
      fetchers,
      session,
      handle,
      subscription: { loadPosition, skip, isForeign, waiters, gatherMs = 0, maxBatchSize = DEFAULT_BATCH_SIZE },
    } = options;
    this.#options = options;
    this.#commits = createCommitBatcher(
      cluster,
      session,
      (lease) => this.#holds(lease),
      (lease) => this.#consumers.get(partitionName(lease))?.stopping === true,
    );
    const fetcher = isForeign ? fetchers.foreign : fetchers.own;
    this.#prefetcher = new Prefetcher({ fetcher, clock, batch: maxBatchSize, gatherMs, waiters });
    this.#context = {
      clock,
      logger,
      handle,
      position: loadPosition,
      skip,
      store: { commit: async (lease, next) => requireCommitResult(await this.#commits.add({ lease, next })) },
      commitIntervalMs: COMMIT_INTERVAL_MS,
      hasValidLease: () => session.hasValidLease,
      onIdle: (consumer) => this.#prefetcher.notify(consumer),
      listen: () => () => undefined,
    };
  }

  /** Returns the partitions that this member is consuming. */
  active(): TopicPartition[] {
    return [...this.#consumers.values()]
      .filter((each) => !each.stopping)
      .map(({ lease: { topic, partition } }) => ({ topic, partition }));
  }

  /** Returns the partitions that this member has not released yet. */
  owned(): TopicPartition[] {
    return [...this.#consumers.values()].filter((each) => !this.#gone.has(each)).map((each) => each.lease);
  }

  /** Releases the revoked partitions and starts to consume the new ones. */
  async reconcile(assigned: TopicPartition[]): Promise<void> {
    const { cluster, session } = this.#options;
    const mine = new Set(assigned.map(partitionName));
    for (const [name, consumer] of this.#consumers)
      if (!mine.has(name) && !consumer.stopping) void this.#giveUp(consumer);
    const wanted = this.#stopping ? [] : assigned.filter((each) => !this.#consumers.has(partitionName(each)));
    if (wanted.length === 0) return;
    const asked = session.identity;
    const known = await fetchCommittedOffsets(cluster, asked.group, wanted);
    if (!session.isCurrent(asked) || this.#stopping) return;
    for (const each of wanted)
      this.#take(
        each,
        known.find(({ topic, partition }) => topic === each.topic && partition === each.partition),
      );
  }

  /** Gives up all partitions, because other members have them now. */
  loseAll(): void {
    for (const consumer of this.#consumers.values()) {
      consumer.loseLease();
      this.#gone.add(consumer);
      void this.#drop(consumer);
    }
  }

  /** Accepts no more partitions; resolves when the current batches have ended. */
  stop(): Promise<unknown> {
    this.#stopping = true;
    this.#prefetcher.stop();
    return Promise.all([...this.#consumers.values()].map((consumer) => this.#drop(consumer)));
  }

  #take({ topic, partition }: TopicPartition, known: CommittedOffset | undefined): void {
    const { session, subscription, logger } = this.#options;
    const { group, member } = session.identity;
    const begin = subscription.startOffsets.get(partitionName({ topic, partition })) ?? 0;
    this.#epoch += 1;
    const lease = { group, member, topic, partition, epoch: this.#epoch };
    const consumer = new PartitionConsumer({ lease, position: known?.next ?? begin }, this.#context);
    this.#consumers.set(partitionName(lease), consumer);
    this.#prefetcher.add(consumer);
    // The start offset is committed, so that any later member of the group starts there too.
    if (!known)
      this.#commits.add({ lease, next: begin }).catch((err: unknown) => {
        logger?.warn({ err, ...lease }, 'start offset not committed yet');
      });
  }

  async #giveUp(consumer: PartitionConsumer): Promise<void> {
    const { clock, rebalanceMs, logger, onReleased } = this.#options;
    const cancel = clock.after(rebalanceMs, () => {
      logger?.warn({ ...consumer.lease }, 'a batch took longer than rebalanceMs: its partition goes to another member');
      consumer.loseLease();
      this.#gone.add(consumer);
      onReleased();
    });
    await this.#drop(consumer);
    cancel();
  }

  /** Waits for the current batch, then has the group rebalance. */
  async #drop(consumer: PartitionConsumer): Promise<void> {
    await consumer.drain();
    const name = partitionName(consumer.lease);
    this.#prefetcher.remove(consumer);
    if (this.#consumers.get(name) === consumer) this.#consumers.delete(name);
    if (!this.#stopping) this.#options.onReleased();
  }

  #holds(lease: Lease): boolean {
    const consumer = this.#consumers.get(partitionName(lease));
    return consumer?.lease === lease && !this.#gone.has(consumer);
  }
}
