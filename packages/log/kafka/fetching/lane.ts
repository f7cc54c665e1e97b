import type { Cursor, CursorHolder } from './cursor.ts';
import { FetchSession } from './fetch-session.ts';

const PARTITION_BYTES = 1_000_000;

/** One connection to a broker that fetches again and again, for at most one cursor of each partition. */
export class Lane implements CursorHolder {
  readonly number: number;
  readonly session = new FetchSession();
  readonly #cursors = new Map<string, Cursor>();
  isBusy = false;

  constructor(number: number) {
    this.number = number;
  }

  get size(): number {
    return this.#cursors.size;
  }

  cursors(): Cursor[] {
    return [...this.#cursors.values()];
  }

  cursorOf(name: string): Cursor | undefined {
    return this.#cursors.get(name);
  }

  /** Takes a cursor from the lane that has it. This lane must be idle, and have no other cursor of that partition. */
  add(cursor: Cursor): void {
    cursor.lane?.remove(cursor);
    cursor.lane = this;
    this.#cursors.set(cursor.name, cursor);
    this.follow(cursor);
  }

  follow({ topic, partition, next }: Cursor): void {
    this.session.want({ topic, partition, from: next, maxBytes: PARTITION_BYTES });
  }

  remove(cursor: Cursor): void {
    cursor.lane = undefined;
    this.#cursors.delete(cursor.name);
    this.session.drop(cursor);
  }
}
