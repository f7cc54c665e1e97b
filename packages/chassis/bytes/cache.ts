import { detach } from './detach.ts';
import { sizeOfKept } from './size.ts';

/** What an entry costs beside its key and its value. */
const ENTRY_BYTES = 64;
/** A map is slow to find its first entry after many deletions, so a full cache shrinks to this share at once. */
const KEPT_SHARE = 7 / 8;

interface Shrinkable {
  readonly bytes: number;
  shrink(): void;
}

/** The bytes that several caches may hold together. When they hold more, the largest cache gives way. */
export class CacheBudget {
  readonly maxBytes: number;
  readonly #caches = new Set<Shrinkable>();
  #bytes = 0;

  constructor(maxBytes: number) {
    this.maxBytes = maxBytes;
  }

  /** Notes that a cache has grown by this many bytes, or shrunk by a negative number. */
  count(cache: Shrinkable, bytes: number): void {
    this.#bytes += bytes;
    if (cache.bytes > 0) this.#caches.add(cache);
    else this.#caches.delete(cache);
    while (bytes > 0 && this.#bytes > this.maxBytes)
      [...this.#caches].reduce((one, other) => (other.bytes > one.bytes ? other : one)).shrink();
  }
}

/** A map that keeps within a budget of bytes. It drops the entries that were set longest ago. */
export class Cache<Value> {
  readonly #entries = new Map<string, { value: Value; bytes: number }>();
  readonly #budget: CacheBudget;
  readonly #maxEntries: number;
  #bytes = 0;

  constructor(budget: CacheBudget, maxEntries = Infinity) {
    this.#budget = budget;
    this.#maxEntries = maxEntries;
  }

  get bytes(): number {
    return this.#bytes;
  }

  has(key: string): boolean {
    return this.#entries.has(key);
  }

  get(key: string): Value | undefined {
    return this.#entries.get(key)?.value;
  }

  /** A value counts as half the budget at most. So even one that exceeds the budget stays while it is in use. */
  set(key: string, value: Value): void {
    detach(key);
    const size = sizeOfKept(value, this.get(key));
    this.delete(key);
    const bytes = Math.min(ENTRY_BYTES + key.length + size, Math.ceil(this.#budget.maxBytes / 2));
    this.#entries.set(key, { value, bytes });
    this.#grow(bytes);
    if (this.#entries.size > this.#maxEntries) this.shrink();
  }

  delete(key: string): void {
    const entry = this.#entries.get(key);
    if (!entry) return;
    this.#entries.delete(key);
    this.#grow(-entry.bytes);
  }

  clear(): void {
    this.#entries.clear();
    this.#grow(-this.#bytes);
  }

  /** Drops some of the oldest entries, and at least one. */
  shrink(): void {
    const [bytes, entries] = [KEPT_SHARE * this.#bytes, KEPT_SHARE * this.#entries.size];
    for (const oldest of this.#entries.keys()) {
      this.delete(oldest);
      if (this.#bytes <= bytes || this.#entries.size <= entries) return;
    }
  }

  #grow(bytes: number): void {
    this.#bytes += bytes;
    this.#budget.count(this, bytes);
  }
}
