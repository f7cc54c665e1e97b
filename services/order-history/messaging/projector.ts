import type { Log, LogRecord } from '@tradewind/log/port.ts';
import type { Changes } from '../domain/changes.ts';
import { fold } from '../domain/fold.ts';
import { decodeOrderEvents, listStreamsOf, type RecordedEvent } from '../domain/recorded-event.ts';
import { readModelErrors } from '../read-model/errors.ts';
import type { Advance, Projection } from '../read-model/projection.ts';
import { acceptAll, type RecordFilter } from './record-filter.ts';

/** The number of records read at a time to close a gap before a batch. */
const GAP_BATCH_SIZE = 1000;
/** The most attempts to fold a batch. An attempt fails if another consumer has moved the partition's position first. */
const MAX_ATTEMPTS = 20;

/**
 * Folds the log into a read model. The offset stored in the model decides what to fold, not what the log delivers: the
 * projector skips records that the model has, and first reads any missing records before the batch.
 */
export class Projector {
  readonly #projection: Projection;
  readonly #log: Pick<Log, 'read'>;
  readonly #applied: (changes: Changes) => void;
  readonly #sieve: RecordFilter;
  /** Position of each partition after the last batch of this projector. Another consumer may have moved it since. */
  readonly #positions = new Map<string, number | undefined>();

  constructor(
    projection: Projection,
    log: Pick<Log, 'read'>,
    applied: (changes: Changes) => void = () => undefined,
    sieve: RecordFilter = acceptAll,
  ) {
    this.#projection = projection;
    this.#log = log;
    this.#applied = applied;
    this.#sieve = sieve;
  }

  /** Folds consecutive records of one partition. Records that the model has already have no effect. */
  project(batch: LogRecord[]): Promise<void> {
    return retryWhenOvertaken(() => this.#take(batch));
  }

  /**
   * Folds a record that was left out earlier. The position does not move.
   * @throws CodedError `record-ahead` (canRetry) while the position is still before the record
   */
  refold({ topic, partition, offset, envelope }: LogRecord): Promise<void> {
    return retryWhenOvertaken(async () => {
      const at = await this.#projection.position(topic, partition);
      if (at === undefined || at <= offset)
        throw readModelErrors.error('record-ahead', `${topic}/${partition}@${offset}`);
      await this.#apply(decodeOrderEvents([envelope]), { topic, partition, from: at, next: at });
    });
  }

  /**
   * Reads the next offset to fold in a partition from the database. If it is lower than the cached offset, the database
   * was rolled back to an earlier state, and the cached offset is dropped.
   */
  async loadPosition(topic: string, partition: number): Promise<number> {
    const stored = (await this.#projection.position(topic, partition)) ?? 0;
    const key = `${topic}/${partition}`;
    if (stored < (this.#positions.get(key) ?? 0)) this.#positions.delete(key);
    return stored;
  }

  async #take(batch: LogRecord[]): Promise<void> {
    const [first] = batch;
    if (!first) return;
    const from = await this.#position(first);
    const start = from ?? 0;
    if (start >= first.offset)
      return this.#fold(
        batch.filter(({ offset }) => offset >= start),
        from,
      );
    const missing = (await this.#log.read(first.topic, first.partition, start, GAP_BATCH_SIZE)).filter(
      ({ offset }) => offset < first.offset,
    );
    await this.#fold(missing.length > 0 ? missing : batch, from);
    if (missing.length > 0) await this.#take(batch);
  }

  async #position({ topic, partition }: LogRecord): Promise<number | undefined> {
    const key = `${topic}/${partition}`;
    if (!this.#positions.has(key)) this.#positions.set(key, await this.#projection.position(topic, partition));
    return this.#positions.get(key);
  }

  async #fold(records: LogRecord[], from: number | undefined): Promise<void> {
    const last = records.at(-1);
    if (!last) return;
    const { topic, partition } = last;
    const key = `${topic}/${partition}`;
    const next = last.offset + 1;
    const events = await this.#sieve(records);
    this.#positions.delete(key);
    await this.#apply(events, { topic, partition, from, next });
    this.#positions.set(key, next);
  }

  async #apply(events: RecordedEvent[], { topic, partition, from, next }: Advance): Promise<void> {
    const changes = fold(events, await this.#projection.projectedStreams(listStreamsOf(events)));
    await this.#projection.apply(changes, { topic, partition, from, next });
    this.#applied(changes);
  }
}

async function retryWhenOvertaken(work: () => Promise<void>): Promise<void> {
  for (let attempt = 1; ; attempt += 1)
    try {
      return await work();
    } catch (error) {
      if (!readModelErrors.is(error, 'position-moved') || attempt === MAX_ATTEMPTS) throw error;
    }
}
