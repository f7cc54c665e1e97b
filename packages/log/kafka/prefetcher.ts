import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { Gathering } from '../group/gathering.ts';
import type { PartitionConsumer } from '../group/partition-consumer.ts';
import { partitionName, type TopicPartition } from '../group/store.ts';
import type { LogRecord } from '../port.ts';
import type { KafkaCluster } from './cluster.ts';
import { toLogError, BrokerError } from './failure.ts';
import { EARLIEST, LATEST, type FetchedPartition, type BrokerNode } from './broker-connection.ts';
import { listOffsets } from './positions.ts';
import { decodeForeign, decodeRecord } from './record.ts';

interface PrefetcherOptions {
  cluster: KafkaCluster;
  clock: Clock;
  logger?: Logger;
  /** The name prefix of the prefetcher's own connections. */
  channel: string;
  /** Largest batch, in records. */
  batch: number;
  /** Under steady traffic, the least time between the starts of two batches, so that each has more records. */
  gatherMs: number;
  /** See `SubscribeOptions`. */
  isForeign?: boolean | undefined;
}

/** The longest time that a broker holds a fetch while there are no records (long polling). */
const FETCH_WAIT_MS = 2_000;
const FETCH_TIMEOUT_MS = 5_500;
/**
 * The most concurrent fetches at one broker, so that a partition that becomes ready need not wait for the others'
 * fetch.
 */
const MAX_FETCHES_PER_BROKER = 3;
/**
 * The long-poll time of a fetch that takes a broker's last free slot (`MAX_FETCHES_PER_BROKER`). It is short, so that a
 * partition that becomes ready meanwhile soon gets a slot.
 */
const LAST_FETCH_WAIT_MS = 50;
/**
 * At this interval, the concurrent fetches at a broker are merged into one. Otherwise partitions that once ended up in
 * separate fetches would each cost a request for ever.
 */
const MERGE_EVERY_MS = 5_000;
const PARTITION_BYTES = 1_000_000;
const FETCH_BYTES = 8_000_000;
const RETRY_DELAY_MS = 100;
const REFUSED_RETRY_DELAY_MS = 5_000;

/** A partition and the records fetched from it that wait to be handled. */
interface PartitionBuffer extends TopicPartition {
  consumer: PartitionConsumer;
  /** Next offset to fetch; undefined until the group's position is known. */
  next?: number;
  waiting: LogRecord[];
  fetching: boolean;
  /** The fetch in flight that serves this partition. Responses of other fetches are ignored for it. */
  awaits?: { broker: number } | undefined;
  /** Whether a failure of this partition was logged since its last success. */
  failing?: boolean;
}

/**
 * Fetches about one batch ahead for each partition of a member. A partition with a slow handler is not fetched until it has
 * room again.
 */
export class Prefetcher {
  readonly #options: PrefetcherOptions;
  readonly #buffers = new Map<string, PartitionBuffer>();
  /** Channels in use, by broker. */
  readonly #busy = new Map<number, Set<number>>();
  /** When fetches were last merged, by broker. */
  readonly #mergedAt = new Map<number, number>();
  readonly #gathering: Gathering;
  readonly #decode: typeof decodeRecord;
  #cancelGathering: () => void = () => undefined;
  #scheduled = false;
  #stopped = false;

  constructor(options: PrefetcherOptions) {
    this.#options = options;
    this.#decode = options.isForeign ? decodeForeign : decodeRecord;
    this.#gathering = new Gathering(options.gatherMs);
  }

  add(of: TopicPartition, consumer: PartitionConsumer): void {
    this.#buffers.set(partitionName(of), {
      topic: of.topic,
      partition: of.partition,
      consumer,
      waiting: [],
      fetching: false,
    });
    this.schedule();
  }

  remove(of: TopicPartition, consumer: PartitionConsumer): void {
    if (this.#buffers.get(partitionName(of))?.consumer === consumer) this.#buffers.delete(partitionName(of));
  }

  stop(): void {
    this.#stopped = true;
    this.#cancelGathering();
  }

  /** Schedules a fetch. Call it when a partition can take a batch, or has new records. */
  schedule(): void {
    if (this.#scheduled || this.#stopped) return;
    this.#scheduled = true;
    setImmediate(() => {
      this.#scheduled = false;
      void this.#turn();
    });
  }

  async #turn(): Promise<void> {
    this.#handOut([...this.#buffers.values()].filter((buffer) => this.#prepare(buffer)));
    const wanted = [...this.#buffers.values()].filter(
      (each) =>
        !each.fetching &&
        !each.consumer.stopping &&
        each.next !== undefined &&
        each.waiting.length < this.#options.batch,
    );
    for (const buffer of wanted) buffer.fetching = true;
    const byNode = new Map<BrokerNode, PartitionBuffer[]>();
    for (const buffer of wanted) {
      try {
        const node = await this.#options.cluster.leader(buffer);
        byNode.set(node, [...(byNode.get(node) ?? []), buffer]);
      } catch (error) {
        this.#failed([buffer], error);
      }
    }
    for (const [node, buffers] of byNode) void this.#fetch(node, buffers);
  }

  /** Brings a buffer and its consumer up to date with each other. @returns whether the consumer can take a batch from it */
  #prepare(buffer: PartitionBuffer): boolean {
    const { consumer, waiting } = buffer;
    if (waiting.length > 0 || buffer.next === undefined) consumer.notifyRecords();
    else consumer.skipTo(buffer.next);
    if (!consumer.readyToFetch) return false;
    buffer.next ??= consumer.nextFetch(1).from;
    return waiting.length > 0;
  }

  /**
   * Gives each consumer a batch. If `Gathering` says to wait for more records, it schedules another attempt instead.
   */
  #handOut(ready: PartitionBuffer[]): void {
    const { clock, batch } = this.#options;
    if (ready.length === 0) return;
    this.#cancelGathering();
    const full = ready.some(({ waiting }) => waiting.length >= batch);
    const delayMs = full ? 0 : this.#gathering.delayAt(clock.elapsed());
    if (delayMs > 0) {
      this.#cancelGathering = clock.after(delayMs, () => this.schedule());
      return;
    }
    const records = ready.reduce((sum, { waiting }) => sum + waiting.length, 0);
    this.#gathering.recordBatches(clock.elapsed(), { records, full });
    for (const { consumer, waiting } of ready)
      consumer.accept({ records: waiting.splice(0, batch), more: waiting.length > 0 });
  }

  async #fetch(node: BrokerNode, ready: PartitionBuffer[]): Promise<void> {
    const { cluster, channel, isForeign } = this.#options;
    // Only other producers use transactions.
    const isolation = isForeign ? 'read-committed' : 'read-uncommitted';
    const busy = this.#busy.get(node.id) ?? new Set<number>();
    this.#busy.set(node.id, busy);
    const free = Array.from({ length: MAX_FETCHES_PER_BROKER }, (_, n) => n).find((n) => !busy.has(n));
    if (free === undefined) {
      // The next fetch that ends schedules these partitions again.
      for (const buffer of ready) buffer.fetching = false;
      return;
    }
    busy.add(free);
    const maxWaitMs = busy.size < MAX_FETCHES_PER_BROKER ? FETCH_WAIT_MS : LAST_FETCH_WAIT_MS;
    const request = { broker: node.id };
    let buffers = [...ready, ...this.#takeOver(node.id)];
    for (const buffer of buffers) buffer.awaits = request;
    try {
      const wanted = buffers.map(({ topic, partition, next = 0 }) => ({
        topic,
        partition,
        from: next,
        maxBytes: PARTITION_BYTES,
      }));
      const fetched = await cluster.connections
        .call(
          `${channel} fetch ${free}`,
          node,
          (connection) => connection.fetch({ maxWaitMs, maxBytes: FETCH_BYTES, wanted, isolation }),
          FETCH_TIMEOUT_MS,
        )
        .finally(() => {
          buffers = buffers.filter(({ awaits }) => awaits === request);
          for (const buffer of buffers) buffer.awaits = undefined;
        });
      const answers = new Map(fetched.map((each) => [partitionName(each), each]));
      for (const buffer of buffers) await this.#answered(buffer, answers.get(partitionName(buffer)));
    } catch (error) {
      for (const { topic } of buffers) cluster.forgetTopic(topic);
      this.#failed(buffers, error);
    } finally {
      busy.delete(free);
      this.schedule();
    }
  }

  /**
   * If a merge is due, returns the partitions of this broker's other fetches in flight, for a new fetch to take over.
   */
  #takeOver(broker: number): PartitionBuffer[] {
    const now = this.#options.clock.elapsed();
    if (now < (this.#mergedAt.get(broker) ?? -Infinity) + MERGE_EVERY_MS) return [];
    const others = [...this.#buffers.values()].filter(({ awaits }) => awaits?.broker === broker);
    if (others.length > 0) this.#mergedAt.set(broker, now);
    return others;
  }

  async #answered(buffer: PartitionBuffer, answer: FetchedPartition | undefined): Promise<void> {
    const { cluster } = this.#options;
    const { error, records, next } = answer ?? { error: 'OTHER', records: [], next: undefined };
    if (error === 'OFFSET_OUT_OF_RANGE') return this.#reset(buffer);
    if (error !== 'NONE') {
      cluster.forgetTopic(buffer.topic);
      return this.#failed([buffer], new BrokerError(error, partitionName(buffer)));
    }
    const from = buffer.next ?? 0;
    // Brokers send whole batches, which may begin before the requested offset.
    for (const record of records) if (record.offset >= from) buffer.waiting.push(this.#decode(buffer, record));
    if (records.length > 0) this.#gathering.recordArrival(this.#options.clock.elapsed());
    buffer.next = Math.max(from, next ?? 0);
    buffer.fetching = false;
    buffer.failing = false;
  }

  /**
   * Handles a position that is out of range. It resumes at the first record if retention has deleted the position, or
   * at the partition's end if the log has lost its last records. A foreign topic may have been created anew, so it is
   * always read from its first record.
   */
  async #reset(buffer: PartitionBuffer): Promise<void> {
    const { cluster, logger, isForeign } = this.#options;
    try {
      const [first, next] = await Promise.all(
        [EARLIEST, LATEST].map(
          async (time) => (await listOffsets(cluster, [buffer], time)).get(partitionName(buffer)) ?? 0,
        ),
      );
      const position = buffer.next;
      buffer.next = isForeign || (position ?? 0) < (first ?? 0) ? first : next;
      logger?.error(
        { topic: buffer.topic, partition: buffer.partition, position, first, next },
        'position out of range: resumed at the nearest record',
      );
      buffer.fetching = false;
    } catch (error) {
      this.#failed([buffer], error);
    }
  }

  #failed(buffers: PartitionBuffer[], error: unknown): void {
    const { clock, logger } = this.#options;
    if (this.#stopped) return;
    const failure = toLogError(error);
    const refused = !(failure instanceof Error && 'canRetry' in failure && failure.canRetry === true);
    for (const { topic, partition } of buffers.filter(({ failing }) => !failing).slice(0, 1))
      logger?.warn({ err: failure, topic, partition, partitions: buffers.length }, 'records not fetched');
    for (const buffer of buffers) buffer.failing = true;
    clock.after(refused ? REFUSED_RETRY_DELAY_MS : RETRY_DELAY_MS, () => {
      for (const buffer of buffers) buffer.fetching = false;
      this.schedule();
    });
  }
}
