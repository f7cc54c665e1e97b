import { backoffMs } from '@tradewind/chassis/backoff.ts';
import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { logErrors, type LogRecord } from '../port.ts';
import type { FetchResult, GroupStore, Lease, TopicPartition, AcquiredLease, PartitionRead } from './store.ts';

/** The callbacks and settings that a partition's consumer gets from its group member. */
export interface PartitionConsumerContext {
  clock: Clock;
  logger?: Logger;
  store: Pick<GroupStore, 'commit'>;
  handle(batch: LogRecord[]): Promise<void>;
  position?(topic: string, partition: number): Promise<number | undefined>;
  skip?(topic: string, partition: number, next: number): Promise<void>;
  /** The least time between two commits of a position. Default: `COMMIT_INTERVAL_MS`. */
  commitIntervalMs?: number;
  /** Whether the member's lease is still valid, by its own clock. */
  hasValidLease(): boolean;
  /** Called when the partition can take the next batch. */
  onIdle(consumer: PartitionConsumer): void;
  /** Calls `task` when the partition may have new records; the returned function stops that. */
  listen(partition: TopicPartition, task: () => void): () => void;
}

/** A position is committed within this time, together with those of other partitions. */
const COMMIT_INTERVAL_MS = 250;
/** If a commit of the position takes this long, the store counts as busy, and positions are committed less often. */
const SLOW_COMMIT_MS = 50;
const SLOW_COMMIT_INTERVAL_MS = 4 * COMMIT_INTERVAL_MS;
const FIRST_DELAY_MS = 50;
const MAX_DELAY_MS = 5_000;

/** Consumes one partition that is assigned to this member, one batch at a time. */
export class PartitionConsumer {
  readonly lease: Lease;
  readonly #context: PartitionConsumerContext;
  readonly #stopping = new AbortController();
  #work: Promise<void>;
  #busy = true;
  #lost = false;
  /** The next offset to handle, and the offset that the group has committed. */
  #position: number;
  #committed: number;
  #committing: Promise<void> | undefined;
  #commitIntervalMs = COMMIT_INTERVAL_MS;
  /** Whether there may be records that were not fetched yet. */
  #mayHaveRecords = true;
  #isFetching = false;

  constructor({ lease, position }: AcquiredLease, context: PartitionConsumerContext) {
    this.lease = lease;
    this.#position = position;
    this.#committed = position;
    this.#context = context;
    this.#stopping.signal.addEventListener(
      'abort',
      context.listen(lease, () => {
        this.#mayHaveRecords = true;
      }),
    );
    this.#work = this.#run(() => this.#begin());
  }

  get stopping(): boolean {
    return this.#stopping.signal.aborted;
  }

  /** Signals that the partition may have new records. */
  notifyRecords(): void {
    this.#mayHaveRecords = true;
  }

  /** Whether the consumer has not come to this offset yet. */
  isBefore(next: number): boolean {
    return this.#position < next;
  }

  /** Whether the partition should be fetched now. */
  get readyToFetch(): boolean {
    return this.#mayHaveRecords && !this.#busy && !this.stopping;
  }

  /** Returns the next range to fetch. A later wakeup triggers another fetch. */
  nextFetch(limit: number): PartitionRead {
    this.#mayHaveRecords = false;
    this.#isFetching = true;
    return { topic: this.lease.topic, partition: this.lease.partition, from: this.#position, limit };
  }

  /** Hands the consumer the records that a fetch returned. */
  accept({ records, more }: FetchResult): void {
    this.#isFetching = false;
    if (more) this.#mayHaveRecords = true;
    if (records.length > 0 && !this.stopping) this.#work = this.#run(() => this.#handle(records));
  }

  /** Handles those of some consecutive records that begin at the position, unless the consumer has other records coming. */
  offer(records: LogRecord[], limit: number): void {
    const start = this.#position - (records[0]?.offset ?? Infinity);
    if (start < 0 || this.#busy || this.#isFetching) return;
    this.accept({ records: records.slice(start, start + limit), more: start + limit < records.length });
  }

  /** Skips to `next`, because only the log's own control records lie before it. */
  skipTo(next: number): void {
    if (next <= this.#position || this.#busy || this.stopping) return;
    const { skip } = this.#context;
    if (!skip) return this.#reached(next);
    const { topic, partition } = this.lease;
    this.#work = this.#run(async () => {
      if (await this.#untilDone('position not stored', () => skip(topic, partition, next))) this.#reached(next);
    });
  }

  /** Stops accepting batches, and resolves when the current one has been handled and committed, or has failed. */
  async drain(): Promise<void> {
    this.#stopping.abort();
    await this.#work;
    await this.#committing;
  }

  /** Records that another member has acquired the partition, so the current batch will not be committed. */
  loseLease(): void {
    if (this.#lost) return;
    this.#lost = true;
    this.#stopping.abort();
    const { group, topic, partition, epoch } = this.lease;
    this.#context.logger?.warn(
      { code: 'lease-lost', group, topic, partition, epoch, position: this.#position },
      logErrors.kinds['lease-lost'].title,
    );
  }

  async #run(work: () => Promise<void>): Promise<void> {
    this.#busy = true;
    await work();
    this.#busy = false;
    this.#context.onIdle(this);
  }

  /** Asks the consumer where to resume, if it stores its own position. */
  async #begin(): Promise<void> {
    const { position } = this.#context;
    if (!position) return;
    const { topic, partition } = this.lease;
    let next: number | undefined;
    const asked = await this.#untilDone('position not loaded', async () => {
      next = await position(topic, partition);
    });
    if (asked && next !== undefined) this.#reached(next);
  }

  async #handle(records: LogRecord[]): Promise<void> {
    const last = records.at(-1);
    const handled = await this.#untilDone('batch not handled', () => this.#context.handle([...records]));
    if (handled && last) this.#reached(last.offset + 1);
  }

  /**
   * Retries `work` until it succeeds.
   * @returns false if the partition was released or lost first.
   */
  async #untilDone(failure: string, work: () => Promise<void>): Promise<boolean> {
    const { clock, logger, hasValidLease } = this.#context;
    for (let attempt = 0; !this.stopping; attempt += 1) {
      try {
        if (hasValidLease()) {
          await work();
          return true;
        }
      } catch (error) {
        const { group, topic, partition } = this.lease;
        logger?.warn({ err: error, group, topic, partition, position: this.#position, attempt }, failure);
      }
      await clock.sleep(backoffMs(attempt, FIRST_DELAY_MS, MAX_DELAY_MS), this.#stopping.signal);
    }
    return false;
  }

  /** Advances to `next` at once, without waiting for the commit. If the commit is lost, records are delivered again. */
  #reached(next: number): void {
    this.#position = next;
    if (next !== this.#committed) this.#committing ??= this.#commitSoon();
  }

  /** Commits at the same moments as the other partitions of this process, so that their commits share a statement. */
  async #commitSoon(): Promise<void> {
    const { clock, commitIntervalMs = 0 } = this.#context;
    for (let committed = true; committed && this.#committed !== this.#position;) {
      const intervalMs = Math.max(commitIntervalMs, this.#commitIntervalMs);
      await clock.sleep(intervalMs - (clock.now() % intervalMs), this.#stopping.signal);
      const beganAt = clock.elapsed();
      committed = await this.#commit(this.#position);
      this.#commitIntervalMs =
        clock.elapsed() - beganAt < SLOW_COMMIT_MS ? COMMIT_INTERVAL_MS : SLOW_COMMIT_INTERVAL_MS;
    }
    this.#committing = undefined;
  }

  /**
   * Commits a position, and retries until the store answers. Only a member that is leaving gives up, once its lease has
   * expired.
   * @returns whether it was committed.
   */
  async #commit(next: number): Promise<boolean> {
    const { clock, logger, store, hasValidLease } = this.#context;
    for (let attempt = 0; !this.#lost && (hasValidLease() || !this.stopping); attempt += 1) {
      try {
        if (await store.commit(this.lease, next)) {
          this.#committed = next;
          return true;
        }
        this.loseLease();
        return false;
      } catch (error) {
        if (attempt === 0) logger?.warn({ err: error, ...this.lease, next }, 'position not committed yet');
      }
      await clock.sleep(backoffMs(attempt, FIRST_DELAY_MS, MAX_DELAY_MS));
    }
    return false;
  }
}
