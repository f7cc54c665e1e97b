import { partitionName } from '../../group/store.ts';
import type { Cursor, FetchedPage, PartitionReader } from './cursor.ts';

/** Keeps the readers of a partition that stand at one offset on one cursor. A cursor ends with its last reader. */
export class Cursors {
  readonly #byPartition = new Map<string, Set<Cursor>>();
  readonly #byReader = new Map<PartitionReader, Cursor>();

  /**
   * Puts a reader on the cursor of its offset.
   * @returns the cursor if it is new, so that nobody fetches for it yet
   */
  attach(reader: PartitionReader): Cursor | undefined {
    if (this.#byReader.has(reader)) return undefined;
    const { topic, partition, next } = reader;
    const name = partitionName(reader);
    const siblings = this.#byPartition.getOrInsertComputed(name, () => new Set());
    const known = siblings.values().find((each) => each.next === next);
    const cursor = known ?? { name, topic, partition, next, readers: new Set() };
    siblings.add(cursor);
    this.#join(reader, cursor);
    return known ? undefined : cursor;
  }

  detach(reader: PartitionReader): void {
    const cursor = this.#byReader.get(reader);
    if (!cursor) return;
    this.#byReader.delete(reader);
    cursor.readers.delete(reader);
    if (cursor.readers.size > 0) return;
    cursor.lane?.remove(cursor);
    this.#byPartition.get(cursor.name)?.delete(cursor);
  }

  /**
   * Gives a page that begins at a cursor's offset to its readers. The readers of other cursors within that page get it
   * too, and join this cursor. That is how a group that was behind comes to share the fetches of the others again.
   */
  deliver(cursor: Cursor, page: FetchedPage): void {
    for (const other of this.#byPartition.get(cursor.name) ?? []) {
      if (other === cursor || other.next < cursor.next || other.next > page.next) continue;
      for (const reader of other.readers) {
        this.detach(reader);
        this.#join(reader, cursor);
      }
    }
    this.#move(cursor, page);
  }

  /** Moves a cursor and its readers to any offset. */
  seek(cursor: Cursor, next: number): void {
    this.#move(cursor, { records: [], next, more: false });
  }

  #move(cursor: Cursor, page: FetchedPage): void {
    cursor.next = page.next;
    cursor.lane?.follow(cursor);
    for (const reader of cursor.readers) reader.receive(page);
  }

  #join(reader: PartitionReader, cursor: Cursor): void {
    cursor.readers.add(reader);
    this.#byReader.set(reader, cursor);
  }
}
