import type { TopicPartition } from '../../group/store.ts';
import type { LogRecord } from '../../port.ts';

/** One group's interest in the next records of a partition. */
export interface PartitionReader extends TopicPartition {
  /** The offset of the next record that the reader wants. */
  readonly next: number;
  /** Takes the fetched records from its own offset on, and moves on to the page's `next`. */
  receive(page: FetchedPage): void;
}

/** What one fetch has brought for a partition. */
export interface FetchedPage {
  records: readonly LogRecord[];
  /** The offset to fetch next. */
  next: number;
  /** Whether the partition has further records already. */
  more: boolean;
}

/** An offset of a partition, and the readers that wait for the records from there on. They share one fetch. */
export interface Cursor extends TopicPartition {
  /** The partition's name. */
  readonly name: string;
  next: number;
  readonly readers: Set<PartitionReader>;
  /** The lane that fetches for this cursor. The response of any other lane is ignored for it. */
  lane?: CursorHolder | undefined;
  /** Whether a failure was logged since the last success. */
  isFailing?: boolean;
}

/** What a cursor needs of its lane. */
export interface CursorHolder {
  /** Lets the next request begin at the cursor's present offset. */
  follow(cursor: Cursor): void;
  remove(cursor: Cursor): void;
}
