import { backoffMs } from '@tradewind/chassis/backoff.ts';
import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { spreadOver } from '../partition-count.ts';
import { partitionForKey } from '../partition.ts';
import { logErrors, type Message, type Position, type PublishOptions } from '../port.ts';
import type { KafkaErrorCode } from './error-codes.ts';
import type { KafkaCluster } from './cluster.ts';
import { toLogError, BrokerError, requireSuccess, isRetriable } from './failure.ts';
import { PartitionQueue, type PendingPublish, type QueuedRecord } from './partition-queue.ts';
import type { BrokerNode, ProducerIdentity } from './broker-connection.ts';
import { encodeRecord, RECORD_HEADERS, type EncodedRecord } from './record.ts';

interface PublisherOptions {
  cluster: KafkaCluster;
  clock: Clock;
  logger?: Logger;
  /** Messages that are published within this time after a request share the next one. */
  lingerMs: number;
  /** How long a batch is retried. */
  deliveryMs: number;
}

const PRODUCE_CHANNEL = 'produce';
/** A call of this size is sent without lingering. */
const IMMEDIATE_SEND_BYTES = 8_000;
const REQUEST_TIMEOUT_MS = 10_000;
const FIRST_DELAY_MS = 20;
const MAX_DELAY_MS = 1_000;

/** The error codes that mean that the broker has no state for this producer, and wrote nothing. */
const UNKNOWN_PRODUCER_CODES: ReadonlySet<KafkaErrorCode> = new Set<KafkaErrorCode>([
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'UNKNOWN_PRODUCER_ID',
  'INVALID_PRODUCER_EPOCH',
  'INVALID_PRODUCER_ID_MAPPING',
  'PRODUCER_FENCED',
  // Here the batch was written, but the broker no longer knows its offset. Writing it again yields an offset.
  'DUPLICATE_SEQUENCE_NUMBER',
]);
const TOO_LARGE_CODES: ReadonlySet<KafkaErrorCode> = new Set<KafkaErrorCode>([
  'MESSAGE_TOO_LARGE',
  'RECORD_LIST_TOO_LARGE',
]);

type PendingProduce = { node: BrokerNode; producer: ProducerIdentity; queues: PartitionQueue[] };

/**
 * An idempotent producer with one batch in flight for each partition: no batch can overtake another, and the response gives
 * the offset of each message.
 */
export class KafkaPublisher {
  readonly #options: PublisherOptions;
  readonly #queues = new Map<string, PartitionQueue[]>();
  readonly #ready = new Set<PartitionQueue>();
  #producer: ProducerIdentity | undefined;
  #asking: Promise<ProducerIdentity> | undefined;
  #sending = false;
  #sentAt = -Infinity;
  #lingering: (() => void) | undefined;

  constructor(options: PublisherOptions) {
    this.#options = options;
  }

  /**
   * Publishes messages, and returns their positions.
   * @throws CodedError
   */
  async publish(topic: string, messages: Message[], options: PublishOptions = {}): Promise<Position[]> {
    const known = this.#queues.get(topic);
    const all = known && known.length >= (options.partitions ?? 0) ? known : await this.#open(topic, options);
    const queues = all.slice(0, spreadOver(topic, all.length, options));
    // All are encoded before any is sent, so a message that is too large leaves nothing of its call in the log.
    const encoded = messages.map(encodeRecord);
    if (messages.length === 0) return [];
    return new Promise((resolve, reject) =>
      this.#add(queues, messages, encoded, { positions: [], missing: messages.length, resolve, reject }),
    );
  }

  /**
   * Returns a topic's partition queues. Without `options.partitions`, the cached partition count is used, so that a
   * running publisher does not move keys when partitions are added.
   */
  async #open(topic: string, options: PublishOptions): Promise<PartitionQueue[]> {
    const { cluster } = this.#options;
    const length = await (options.partitions ? cluster.recentPartitionCount(topic) : cluster.partitionCount(topic));
    const queues = this.#queues.get(topic) ?? [];
    for (let partition = queues.length; partition < length; partition += 1)
      queues.push(new PartitionQueue({ topic, partition }));
    this.#queues.set(topic, queues);
    return queues;
  }

  #add(queues: PartitionQueue[], messages: Message[], encoded: EncodedRecord[], call: PendingPublish): void {
    const since = this.#options.clock.elapsed();
    for (const [at, { key }] of messages.entries()) {
      const queue = queues[partitionForKey(key, queues.length)];
      const entry = encoded[at];
      if (!queue || !entry) continue;
      queue.add({ ...entry, call, at, since } satisfies QueuedRecord);
      if (!queue.busy) this.#ready.add(queue);
    }
    const bytes = encoded.reduce((sum, each) => sum + each.bytes, 0);
    const lingerMs = bytes < IMMEDIATE_SEND_BYTES ? Math.max(0, this.#sentAt + this.#options.lingerMs - since) : 0;
    if (this.#ready.size > 0) this.#schedule(lingerMs);
  }

  /**
   * Schedules a send after `ms`. With 0 it sends at the end of this turn of the event loop, and replaces a send that
   * was scheduled for later.
   */
  #schedule(ms: number): void {
    if (this.#sending || (ms > 0 && this.#lingering)) return;
    this.#lingering?.();
    this.#lingering = undefined;
    if (ms > 0) {
      this.#lingering = this.#options.clock.after(ms, () => void this.#send());
      return;
    }
    this.#sending = true;
    setImmediate(() => void this.#send());
  }

  /** Sends a batch for each partition that is ready, in one request for each broker. Never rejects. */
  async #send(): Promise<void> {
    this.#sending = false;
    this.#lingering = undefined;
    this.#sentAt = this.#options.clock.elapsed();
    const queues = [...this.#ready];
    this.#ready.clear();
    for (const queue of queues) {
      queue.busy = true;
      queue.fillBatch();
    }
    const parcels = await this.#parcels(queues);
    await Promise.all(parcels.map((parcel) => this.#deliver(parcel)));
  }

  /** Groups the ready batches into one request for each broker and producer id. */
  async #parcels(queues: PartitionQueue[]): Promise<PendingProduce[]> {
    const parcels: PendingProduce[] = [];
    await Promise.all(
      queues.map(async (queue) => {
        try {
          const node = await this.#options.cluster.leader(queue);
          const producer = queue.producer ?? (await this.#newcomer(queue));
          const parcel = parcels.find((each) => each.node === node && each.producer === producer);
          if (parcel) parcel.queues.push(queue);
          else parcels.push({ node, producer, queues: [queue] });
        } catch (error) {
          this.#failed(queue, missingTopicAsOutage(error));
        }
      }),
    );
    return parcels;
  }

  async #newcomer(queue: PartitionQueue): Promise<ProducerIdentity> {
    this.#producer ??= await this.#ask();
    queue.setProducer(this.#producer);
    return this.#producer;
  }

  /** Requests a producer id. Partitions that need one at the same time share it. */
  #ask(): Promise<ProducerIdentity> {
    this.#asking ??= this.#options.cluster
      .callAnyBroker((connection) => connection.initProducerId())
      .then((answer) => requireSuccess(answer, 'producer'))
      .finally(() => {
        this.#asking = undefined;
      });
    return this.#asking;
  }

  async #deliver({ node, producer, queues }: PendingProduce): Promise<void> {
    const { cluster } = this.#options;
    try {
      const request = {
        producer,
        headers: RECORD_HEADERS,
        timeoutMs: REQUEST_TIMEOUT_MS,
        batches: queues.map((queue) => queue.request()),
      };
      const answers = await cluster.connections.call(
        PRODUCE_CHANNEL,
        node,
        (connection) => connection.produce(request),
        REQUEST_TIMEOUT_MS + 2_000,
      );
      for (const queue of queues) {
        const answer = answers.find(({ topic, partition }) => topic === queue.topic && partition === queue.partition);
        this.#answered(queue, answer?.error ?? 'OTHER', answer?.offset ?? -1);
      }
    } catch (error) {
      for (const queue of queues) {
        cluster.forgetTopic(queue.topic);
        this.#failed(queue, error);
      }
    }
  }

  #answered(queue: PartitionQueue, error: KafkaErrorCode, base: number): void {
    if (error === 'NONE' && base >= 0) {
      queue.completeBatch(base);
      this.#again(queue, 0);
    } else if (error === 'NONE' || UNKNOWN_PRODUCER_CODES.has(error)) {
      this.#renew(queue, error);
    } else if (TOO_LARGE_CODES.has(error) && queue.batch.length > 1) {
      queue.splitBatch();
      this.#again(queue, 0);
    } else {
      this.#options.cluster.forgetTopic(queue.topic);
      this.#failed(queue, new BrokerError(error, `${queue.topic}/${queue.partition}`));
    }
  }

  /** Continues with another producer id. */
  #renew(queue: PartitionQueue, code: KafkaErrorCode): void {
    const { topic, partition, producer } = queue;
    this.#options.logger?.warn(
      { topic, partition, code, producer: String(producer?.id) },
      'the broker does not know this producer id: continuing with a new one',
    );
    this.#retire(queue);
    this.#failed(queue, new BrokerError(code, `${topic}/${partition}`));
  }

  /**
   * Retires a partition's producer id for good. If it were reused, its sequence numbers would start at 0, and the
   * broker would take new batches for the old ones with those numbers.
   */
  #retire(queue: PartitionQueue): void {
    if (this.#producer === queue.producer) this.#producer = undefined;
    queue.producer = undefined;
  }

  #failed(queue: PartitionQueue, error: unknown): void {
    const { clock, deliveryMs, logger } = this.#options;
    const { topic, partition, failures } = queue;
    if (!isRetriable(error)) {
      // A batch that was sent before may have been written after all, which would have used up its sequence numbers.
      if (failures > 0) this.#retire(queue);
      queue.rejectBatch(toLogError(error));
      return this.#again(queue, 0);
    }
    if (clock.elapsed() - (queue.batch[0]?.since ?? 0) >= deliveryMs) {
      this.#retire(queue);
      queue.rejectAll(
        logErrors.error(
          'log-unavailable',
          `${topic}/${partition} takes nothing: ${error instanceof Error ? error.message : String(error)}`,
          { cause: error },
        ),
      );
      return this.#again(queue, 0);
    }
    if (failures === 0)
      logger?.warn({ err: error, topic, partition, records: queue.batch.length }, 'not published yet');
    queue.failures += 1;
    this.#again(queue, backoffMs(failures, FIRST_DELAY_MS, MAX_DELAY_MS));
  }

  #again(queue: PartitionQueue, ms: number): void {
    if (ms > 0) {
      this.#options.clock.after(ms, () => this.#again(queue, 0));
      return;
    }
    queue.busy = false;
    if (queue.idle) return;
    this.#ready.add(queue);
    this.#schedule(0);
  }
}

/**
 * Treats an unknown topic as an outage: it existed at the first publish, so a broker that does not know it has probably
 * just started.
 */
function missingTopicAsOutage(error: unknown): unknown {
  if (!logErrors.is(error, 'topic-unknown')) return error;
  return logErrors.error('log-unavailable', error instanceof Error ? error.message : '', { cause: error });
}
