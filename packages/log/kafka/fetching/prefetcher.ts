import type { Clock } from '@tradewind/chassis/clock.ts';
import { Gathering, type GatheringOptions } from '../../group/gathering.ts';
import type { PartitionConsumer } from '../../group/partition-consumer.ts';
import type { LogRecord } from '../../port.ts';
import type { FetchedPage, PartitionReader } from './cursor.ts';
import type { SharedFetcher } from './shared-fetcher.ts';

interface PrefetcherOptions extends GatheringOptions {
  fetcher: SharedFetcher;
  clock: Clock;
  /** Largest batch, in records. */
  batch: number;
}

/** A partition and the records fetched from it that wait to be handled. */
interface PartitionBuffer extends PartitionReader {
  readonly consumer: PartitionConsumer;
  readonly waiting: LogRecord[];
  next: number;
  /** Whether the last fetch has left records at the broker. */
  isBehind: boolean;
}

/**
 * Keeps about one batch ready for each partition of a member, and hands the batches out. A partition with a slow handler is
 * not fetched until it has room again.
 */
export class Prefetcher {
  readonly #options: PrefetcherOptions;
  /** A consumer gets its buffer once it knows its position. */
  readonly #buffers = new Map<PartitionConsumer, PartitionBuffer | undefined>();
  /** The consumers that have ended a batch or got records since the last turn, or whose records are gathering. */
  readonly #due = new Set<PartitionConsumer>();
  readonly #gathering: Gathering;
  readonly #release = new DisposableStack();
  #cancelGathering: () => void = () => undefined;
  #isScheduled = false;

  constructor(options: PrefetcherOptions) {
    const { fetcher, clock, waiters } = options;
    this.#options = options;
    this.#gathering = new Gathering(options);
    this.#release.defer(fetcher.register({ restMs: () => this.#gathering.restAt(clock.elapsed()) }));
    this.#release.defer(() => this.#cancelGathering());
    const endRest = () => {
      this.#schedule();
      fetcher.schedule();
    };
    if (waiters) this.#release.defer(waiters.listen(endRest));
  }

  add(consumer: PartitionConsumer): void {
    this.#buffers.set(consumer, undefined);
    this.notify(consumer);
  }

  remove(consumer: PartitionConsumer): void {
    const buffer = this.#buffers.get(consumer);
    if (buffer) this.#options.fetcher.detach(buffer);
    this.#buffers.delete(consumer);
    this.#due.delete(consumer);
  }

  stop(): void {
    for (const consumer of this.#buffers.keys()) this.remove(consumer);
    this.#release.dispose();
  }

  /** Call it when a consumer can take a batch. */
  notify(consumer: PartitionConsumer): void {
    if (!this.#buffers.has(consumer)) return;
    this.#due.add(consumer);
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(() => {
      this.#isScheduled = false;
      this.#turn();
    });
  }

  #turn(): void {
    const ready: PartitionBuffer[] = [];
    for (const consumer of this.#due) {
      const buffer = this.#prepare(consumer);
      if (buffer) ready.push(buffer);
      else this.#due.delete(consumer);
    }
    if (ready.length > 0) this.#handOut(ready);
  }

  /** Brings a consumer and its buffer up to date with each other. @returns the buffer, if the consumer can take a batch from it */
  #prepare(consumer: PartitionConsumer): PartitionBuffer | undefined {
    const buffer = this.#buffers.get(consumer);
    if (buffer?.waiting.length === 0) return void consumer.skipTo(buffer.next);
    consumer.notifyRecords();
    if (!consumer.readyToFetch) return undefined;
    if (!buffer) this.#open(consumer);
    return buffer;
  }

  #open(consumer: PartitionConsumer): void {
    const { topic, partition, from } = consumer.nextFetch(1);
    const buffer: PartitionBuffer = {
      topic,
      partition,
      consumer,
      next: from,
      waiting: [],
      isBehind: false,
      receive: (page) => this.#receive(buffer, page),
    };
    this.#buffers.set(consumer, buffer);
    this.#options.fetcher.attach(buffer);
  }

  #receive(buffer: PartitionBuffer, { records, next, more }: FetchedPage): void {
    const { fetcher, clock, batch } = this.#options;
    const { consumer, waiting } = buffer;
    for (const record of records) if (record.offset >= buffer.next) waiting.push(record);
    buffer.next = next;
    buffer.isBehind = more;
    if (records.length > 0) this.#gathering.recordArrival(clock.elapsed());
    if (waiting.length >= batch || consumer.stopping) fetcher.detach(buffer);
    this.notify(consumer);
  }

  /** Gives each consumer a batch. If `Gathering` says to wait for more records, it schedules another attempt instead. */
  #handOut(ready: PartitionBuffer[]): void {
    const { fetcher, clock, batch } = this.#options;
    this.#cancelGathering();
    const full = ready.some(({ waiting, isBehind }) => waiting.length >= batch || isBehind);
    // While the fetcher rests too, the records have gathered at the broker, and no further ones will come.
    const delayMs = full || fetcher.restMs() > 0 ? 0 : this.#gathering.delayAt(clock.elapsed());
    if (delayMs > 0) {
      this.#cancelGathering = clock.after(delayMs, () => this.#turn());
      return;
    }
    const records = ready.reduce((sum, { waiting }) => sum + waiting.length, 0);
    this.#gathering.recordBatches(clock.elapsed(), { records, full });
    // A member that is behind does not rest.
    if (full) fetcher.schedule();
    for (const buffer of ready) {
      const { consumer, waiting } = buffer;
      this.#due.delete(consumer);
      consumer.accept({ records: waiting.splice(0, batch), more: waiting.length > 0 });
      if (waiting.length < batch) fetcher.attach(buffer);
    }
  }
}
