import { PAGE_BYTES } from '@tradewind/chassis/bytes/page.ts';
import type { Clock, Job } from '@tradewind/chassis/clock.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { jobOf } from '@tradewind/chassis/scheduler/job.ts';
import type { LogRecord } from '../port.ts';
import { Gathering, type GatheringOptions } from './gathering.ts';
import type { PartitionConsumer } from './partition-consumer.ts';
import { Signal } from './signal.ts';
import type { FetchResult, GroupStore } from './store.ts';

interface FetcherOptions extends GatheringOptions {
  clock: Clock;
  logger?: Logger;
  store: Pick<GroupStore, 'fetch'>;
  group?: string;
  /** Returns the consumers of the currently assigned partitions. */
  consumers(): Iterable<PartitionConsumer>;
  leased(): boolean;
  /** Gets the records of each partition that a fetch has returned. */
  onFetched?: ((records: LogRecord[]) => void) | undefined;
  /** Largest batch, in records. */
  batch: number;
  /** The polling interval when no wakeup arrives. */
  pollMs: number;
}

/** Most records in one response, over all partitions. */
const MAX_FETCH_RECORDS = 2_000;
/** Each partition may hold a batch at the same time, so they share this many bytes. */
const MAX_HELD_BYTES = 2 * PAGE_BYTES;
const RETRY_DELAY_MS = 250;
const NO_RECORDS: FetchResult = { records: [], more: false };

/** Fetches in one call for all partitions of a member that can take a batch and may have new records. */
export class Fetcher {
  readonly #options: FetcherOptions;
  readonly #signal: Signal;
  readonly #polls: Job;
  readonly #gathering: Gathering;
  #stopped = false;
  #polledAt = 0;

  constructor(options: FetcherOptions) {
    this.#options = options;
    this.#signal = new Signal(options.clock);
    this.#polls = jobOf(options.clock, 'records', options.group);
    this.#gathering = new Gathering(options);
  }

  /** Signals that a partition may have new records. */
  notifyRecords(): void {
    this.#gathering.recordArrival(this.#options.clock.elapsed());
    this.#signal.raise();
  }

  /** Signals that a partition can take a batch. */
  notifyCapacity(): void {
    this.#signal.raise();
  }

  async run(): Promise<void> {
    const unlisten = this.#options.waiters?.listen(() => this.#signal.raise());
    while (!this.#stopped) {
      this.#poll();
      const ready = this.#options.leased() ? [...this.#options.consumers()].filter((each) => each.readyToFetch) : [];
      const delayMs = ready.length > 0 ? this.#gathering.delayAt(this.#options.clock.elapsed()) : this.#untilPoll();
      if (ready.length === 0) await this.#signal.wait(Math.max(0, delayMs), this.#polls);
      else if (delayMs === 0) await this.#fetch(ready);
      else await this.#signal.wait(delayMs);
    }
    unlisten?.();
  }

  stop(): void {
    this.#stopped = true;
    this.#signal.raise();
  }

  /**
   * Wakeups can get lost, so each partition is also polled. The members of a process poll at the same moments, so that
   * their fetches share a statement.
   */
  #poll(): void {
    const { clock, pollMs } = this.#options;
    if (this.#untilPoll() > 0 || !this.#polls.isAwake()) return;
    const now = clock.elapsed();
    this.#polledAt = now - (now % pollMs);
    for (const each of this.#options.consumers()) each.notifyRecords();
  }

  #untilPoll(): number {
    return this.#polledAt + this.#options.pollMs - this.#options.clock.elapsed();
  }

  async #fetch(ready: PartitionConsumer[]): Promise<void> {
    const { batch, store, clock, logger } = this.#options;
    const limit = Math.max(1, Math.min(batch, Math.floor(MAX_FETCH_RECORDS / ready.length)));
    const maxBytes = MAX_HELD_BYTES / [...this.#options.consumers()].length;
    try {
      const fetched = await store.fetch(ready.map((each) => ({ ...each.nextFetch(limit), maxBytes })));
      const records = fetched.reduce((sum, each) => sum + each.records.length, 0);
      const full = fetched.some((each) => each.records.length >= limit || each.more);
      if (records > 0) this.#gathering.recordBatches(clock.elapsed(), { records, full });
      for (const [at, consumer] of ready.entries()) consumer.accept(fetched[at] ?? NO_RECORDS);
      for (const each of fetched) if (each.records.length > 0) this.#options.onFetched?.(each.records);
    } catch (error) {
      logger?.warn({ err: error }, 'records not fetched');
      await clock.sleep(RETRY_DELAY_MS);
      for (const consumer of ready) consumer.accept({ records: [], more: true });
    }
  }
}
