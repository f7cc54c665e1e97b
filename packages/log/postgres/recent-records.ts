import type { Clock } from '@tradewind/chassis/clock.ts';
import { partitionChannel } from '../group/member.ts';
import type { FetchResult, PartitionRead } from '../group/store.ts';
import type { PlacedRecord } from '../message.ts';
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
  /** The `gap` of the placed record, until its offset is certain. */
  gap: number | undefined;
}

/**
 * A cache of the newest records of each partition that this process both publishes to and reads, so that its group
 * members get them without a round trip. A read gives only consecutive and certain offsets, so a reader cannot miss a record that
 * another process published.
 */
export class RecentRecords {
  readonly #clock: Pick<Clock, 'elapsed'>;
  readonly #topics = new Set<string>();
  /** The kept records in the order of their offsets, by the name of the partition's notification channel. */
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
      const kept = this.#partitions.getOrInsert(partitionChannel({ topic, partition }), []);
      for (const { offset, at, key, envelope, size, gap } of own)
        this.#keep(kept, {
          record: { topic, partition, offset, at, key, envelope },
          size,
          keptUntil: now + KEEP_MS,
          gap,
        });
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
    const start = kept.findLastIndex(({ record }) => record.offset === from);
    if ((kept[start]?.keptUntil ?? -Infinity) <= this.#clock.elapsed()) return undefined;
    const records: LogRecord[] = [];
    for (const { record, gap } of kept.slice(start, start + limit)) {
      if (gap !== undefined || record.offset !== from + records.length) break;
      records.push(record);
    }
    return records.length > 0 ? { records, more: start + records.length < kept.length } : undefined;
  }

  /** The answers of two connections may overtake each other, so a record may belong before the last ones. */
  #keep(kept: KeptRecord[], added: KeptRecord): void {
    const { offset } = added.record;
    const place = kept.findLastIndex(({ record }) => record.offset < offset) + 1;
    // An offset comes twice if the log has moved the first record into a gap.
    const isTaken = kept[place]?.record.offset === offset;
    if (isTaken || this.#length + added.size > MAX_LENGTH) return this.#drop(kept, kept.length);
    if (place === kept.length) kept.push(added);
    else kept.splice(place, 0, added);
    this.#length += added.size;
    confirmOffsets(kept, place);
  }

  #drop(kept: KeptRecord[], count: number): void {
    for (const { size } of kept.splice(0, count)) this.#length -= size;
  }
}

/**
 * Marks the records from `place` on as certain whose gaps are filled. If other records are certain of each offset from a record's gap
 * up to its own, the log cannot have moved that record, and never will.
 */
function confirmOffsets(kept: KeptRecord[], place: number): void {
  for (let at = place; at < kept.length; at += 1) {
    const each = kept[at];
    if (each?.gap !== undefined && isFilled(kept, at, each.record.offset - each.gap)) each.gap = undefined;
  }
}

/** Whether the `count` offsets before a kept record belong to certain records. */
function isFilled(kept: KeptRecord[], place: number, count: number): boolean {
  const offset = kept[place]?.record.offset ?? 0;
  for (let back = 1; back <= count; back += 1) {
    const before = kept[place - back];
    if (before?.record.offset !== offset - back || before.gap !== undefined) return false;
  }
  return true;
}
