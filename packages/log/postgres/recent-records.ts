import type { Clock } from '@tradewind/chassis/clock.ts';
import { partitionChannel } from '../group/member.ts';
import type { FetchResult, PartitionRead } from '../group/store.ts';
import { UNCERTAIN_OFFSET, type PlacedRecord } from '../message.ts';
import type { LogRecord } from '../port.ts';

/** A member that lags by more than this reads from the database. */
const KEEP_MS = 1_000;
/** Limit on the size of the kept records of all partitions, in UTF-16 units. */
const MAX_LENGTH = 8_000_000;

interface KeptRecord {
  /** Groups share the record, as they do when they share a fetch. */
  record: LogRecord;
  size: number;
  keptUntil: number;
}

/**
 * A cache of the newest records of each partition that this process both publishes to and reads, so that its group
 * members get them without a round trip. The cached records of a partition have consecutive offsets, so a reader cannot
 * miss a record that another process published.
 */
export class RecentRecords {
  readonly #clock: Pick<Clock, 'elapsed'>;
  readonly #topics = new Set<string>();
  /** The kept records, by the name of the partition's notification channel. */
  readonly #partitions = new Map<string, KeptRecord[]>();
  #length = 0;

  constructor(clock: Pick<Clock, 'elapsed'>) {
    this.#clock = clock;
  }

  /** Keeps the records of these topics from now on. */
  watch(topics: string[]): void {
    for (const topic of topics) this.#topics.add(topic);
  }

  add(topic: string, records: PlacedRecord[]): void {
    const now = this.#clock.elapsed();
    for (const kept of this.#partitions.values()) {
      const young = kept.findIndex(({ keptUntil }) => keptUntil > now);
      if (young !== 0) this.#drop(kept, young === -1 ? kept.length : young);
    }
    if (!this.#topics.has(topic)) return;
    for (const [partition, own] of Map.groupBy(records, (each) => each.partition)) {
      const channel = partitionChannel({ topic, partition });
      const kept = this.#partitions.get(channel) ?? [];
      this.#partitions.set(channel, kept);
      for (const { offset, at, key, envelope, size } of own)
        this.#keep(kept, { topic, partition, offset, at, key, envelope }, size, now + KEEP_MS);
    }
  }

  /**
   * Drops the kept records of a channel's partition. Another process has published to it, so its end is no longer
   * known.
   */
  forget(channel: string): void {
    const kept = this.#partitions.get(channel);
    if (kept) this.#drop(kept, kept.length);
  }

  /** @returns undefined unless the record at `from` is kept */
  read({ from, limit, ...where }: PartitionRead): FetchResult | undefined {
    const kept = this.#partitions.get(partitionChannel(where)) ?? [];
    const start = from - (kept[0]?.record.offset ?? 0);
    if ((kept[start]?.keptUntil ?? -Infinity) <= this.#clock.elapsed()) return undefined;
    const records = kept.slice(start, start + limit).map(({ record }) => record);
    return { records, more: start + limit < kept.length };
  }

  #keep(kept: KeptRecord[], record: LogRecord, size: number, keptUntil: number): void {
    // The answers of two connections may overtake each other. A reader of the earlier record must not stop after it.
    if ((kept.at(-1)?.record.offset ?? -1) > record.offset) return this.#drop(kept, kept.length);
    const fits = record.offset !== UNCERTAIN_OFFSET && this.#length + size <= MAX_LENGTH;
    if (!fits || kept.at(-1)?.record.offset !== record.offset - 1) this.#drop(kept, kept.length);
    if (!fits) return;
    kept.push({ record, size, keptUntil });
    this.#length += size;
  }

  #drop(kept: KeptRecord[], count: number): void {
    for (const { size } of kept.splice(0, count)) this.#length -= size;
  }
}
