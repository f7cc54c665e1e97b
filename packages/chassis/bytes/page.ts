import { sizeOf } from './size.ts';

/** A page or a batch ends with the item that brings it to this many bytes, however many items were asked for. */
export const PAGE_BYTES = 4_000_000;

/** JSON takes at most this many times the bytes that `sizeOf` gives for its value. An escaped character is the worst case. */
const MOST_JSON_PER_BYTE = 6;

/** Whether a page may have been cut off, by its limit or by its bytes, so that more items may follow. */
export function isFullPage(page: readonly unknown[], limit: number): boolean {
  return (
    page.length >= limit || page.reduce<number>((sum, item) => sum + sizeOf(item), 0) >= PAGE_BYTES / MOST_JSON_PER_BYTE
  );
}

/** Gathers items until there are `limit` of them, or they take `PAGE_BYTES`. */
export class Batch<Item> {
  readonly #limit: number;
  #items: Item[] = [];
  #bytes = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  get first(): Item | undefined {
    return this.#items[0];
  }

  get isFull(): boolean {
    return this.#items.length >= this.#limit || this.#bytes >= PAGE_BYTES;
  }

  /** @param bytes the item's size, if the caller has a quicker estimate. */
  add(item: Item, bytes = sizeOf(item)): void {
    this.#items.push(item);
    this.#bytes += bytes;
  }

  /** Returns the items, and begins the next batch. */
  take(): Item[] {
    const items = this.#items;
    [this.#items, this.#bytes] = [[], 0];
    return items;
  }
}
