import type { TopicPartition } from '../group/store.ts';
import type { Position } from '../port.ts';
import type { ProduceBatch, ProducerIdentity } from './broker-connection.ts';
import type { EncodedRecord } from './record.ts';

/** A call to publish, until each of its messages has a position. */
export interface PendingPublish {
  positions: Position[];
  missing: number;
  resolve(positions: Position[]): void;
  reject(error: unknown): void;
}

export interface QueuedRecord extends EncodedRecord {
  call: PendingPublish;
  /** The record's index among the messages of its call. */
  at: number;
  /** When the record was queued. */
  since: number;
}

/**
 * The largest batch. It stays within the broker's default limit (1 MiB), even for a single message of the largest size.
 */
const MAX_BATCH_BYTES = 950_000;
const MAX_BATCH_RECORDS = 5_000;
const SEQUENCE_MODULUS = 2 ** 31;

/**
 * The messages queued for one partition, and the batch in flight. The broker recognises a repeated batch by producer id and
 * sequence number, so a batch keeps both until it is known to be written or refused.
 */
export class PartitionQueue implements TopicPartition {
  readonly topic: string;
  readonly partition: number;
  /** The batch that is in flight, or about to be sent again. */
  batch: QueuedRecord[] = [];
  producer: ProducerIdentity | undefined;
  /** Whether the batch is in flight, or waits for a retry. */
  busy = false;
  /** Consecutive failures of this batch. */
  failures = 0;
  #waiting: QueuedRecord[] = [];
  #first = 0;
  #sequence = 0;

  constructor({ topic, partition }: TopicPartition) {
    this.topic = topic;
    this.partition = partition;
  }

  get idle(): boolean {
    return this.batch.length === 0 && this.#waiting.length === this.#first;
  }

  add(entry: QueuedRecord): void {
    this.#waiting.push(entry);
  }

  /** Fills the next batch, unless one has to be sent again. */
  fillBatch(): void {
    if (this.batch.length > 0) return;
    for (let bytes = 0; this.batch.length < MAX_BATCH_RECORDS;) {
      const entry = this.#waiting[this.#first];
      if (!entry || (bytes > 0 && bytes + entry.bytes > MAX_BATCH_BYTES)) break;
      bytes += entry.bytes;
      this.batch.push(entry);
      this.#first += 1;
    }
    if (this.#first < this.#waiting.length && this.#first <= MAX_BATCH_RECORDS) return;
    this.#waiting = this.#waiting.slice(this.#first);
    this.#first = 0;
  }

  request(): ProduceBatch {
    return { topic: this.topic, partition: this.partition, sequence: this.#sequence, records: this.batch };
  }

  /** Switches to a producer id, and restarts the sequence numbers at 0. */
  setProducer(producer: ProducerIdentity): void {
    this.producer = producer;
    this.#sequence = 0;
  }

  completeBatch(base: number): void {
    const { batch, partition } = this;
    this.#sequence = (this.#sequence + batch.length) % SEQUENCE_MODULUS;
    this.batch = [];
    this.failures = 0;
    for (const [n, { call, at }] of batch.entries()) {
      call.positions[at] = { partition, offset: base + n };
      call.missing -= 1;
      if (call.missing === 0) call.resolve(call.positions);
    }
  }

  /** Moves the second half of a batch that was too large back to the front of the queue. */
  splitBatch(): void {
    const later = this.batch.splice(Math.ceil(this.batch.length / 2));
    this.#waiting = [...later, ...this.#waiting.slice(this.#first)];
    this.#first = 0;
  }

  /** Rejects the batch after a permanent refusal. The records queued behind it do not depend on it. */
  rejectBatch(error: unknown): void {
    const { batch } = this;
    this.batch = [];
    this.failures = 0;
    for (const { call } of batch) call.reject(error);
  }

  /**
   * Rejects the batch and the whole queue when it is unknown whether the batch was written, so that nothing overtakes
   * what the caller publishes again.
   */
  rejectAll(error: unknown): void {
    this.batch = [...this.batch, ...this.#waiting.slice(this.#first)];
    this.#waiting = [];
    this.#first = 0;
    this.rejectBatch(error);
  }
}
