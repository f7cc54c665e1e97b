import type { LogRecord } from '../port.ts';
import type { ParkingState } from './redelivery.ts';
import type { RecordLocation, ParkingStatus } from './port.ts';

/**
 * A group member's cached view of the parking lot. A key cached as parked may be free by now, so the lot is asked
 * before another record of that key is parked. A key cached as free may have been parked only from another partition:
 * the cache is reloaded whenever another member may have read this partition in between (`continuesAt`).
 */
export class ParkingCache implements ParkingState {
  #keys = new Set<string>();
  #dropped = new Set<string>();
  /** The keys that this process has parked since the last refresh began. The result of that refresh may lack them. */
  #since = new Set<string>();
  #nextRefresh: Promise<ParkingStatus> | undefined;
  #lastRefresh: Promise<void> = Promise.resolve();
  readonly #next = new Map<string, number>();

  get keys(): number {
    return this.#keys.size;
  }

  get isEmpty(): boolean {
    return this.#keys.size + this.#dropped.size === 0;
  }

  parked(key: string): boolean {
    return this.#keys.has(key);
  }

  dropped(place: RecordLocation): boolean {
    return this.#dropped.size > 0 && this.#dropped.has(recordName(place));
  }

  park(key: string): void {
    this.#keys.add(key);
    this.#since.add(key);
  }

  release(key: string): void {
    this.#keys.delete(key);
  }

  /** Loads the lot's state. The query starts after this call; concurrent calls share one that has not started. */
  refresh(ask: () => Promise<ParkingStatus>): Promise<ParkingStatus> {
    this.#nextRefresh ??= this.#lastRefresh.then(() => this.#load(ask));
    return this.#nextRefresh;
  }

  /** Loads the lot's state, and keeps the keys that are parked here while the query runs. */
  async #load(ask: () => Promise<ParkingStatus>): Promise<ParkingStatus> {
    const refresh = this.#nextRefresh;
    this.#nextRefresh = undefined;
    this.#lastRefresh =
      refresh?.then(
        () => undefined,
        () => undefined,
      ) ?? Promise.resolve();
    const since = (this.#since = new Set<string>());
    const status = await ask();
    this.#keys = new Set([...status.keys, ...since]);
    this.#dropped = new Set(status.dropped.map(recordName));
    return status;
  }

  /**
   * Whether the batch starts where this process's last batch of the partition ended. If so, no other member has handled
   * records in between.
   */
  continuesAt([first]: LogRecord[]): boolean {
    return first !== undefined && this.#next.get(partitionKey(first)) === first.offset;
  }

  handled(batch: LogRecord[]): void {
    const last = batch.at(-1);
    if (last) this.#next.set(partitionKey(last), last.offset + 1);
  }

  failed([first]: LogRecord[]): void {
    if (first) this.#next.delete(partitionKey(first));
  }
}

export function recordName({ topic, partition, offset }: RecordLocation): string {
  return `${topic}/${partition}@${offset}`;
}

function partitionKey({ topic, partition }: RecordLocation): string {
  return `${topic}/${partition}`;
}
