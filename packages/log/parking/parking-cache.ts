import type { LogRecord } from '../port.ts';
import type { ParkingState } from './redelivery.ts';
import type { RecordLocation, ParkingStatus } from './port.ts';

/**
 * A member's cached view of the parking lot. A key cached as parked may be free by now, so the lot is asked before a
 * record is parked behind it. A key cached as free can be parked only because of another partition: what earlier
 * members parked from this one is loaded before its next record is handled (`continuesAt`).
 */
export class ParkingCache implements ParkingState {
  #keys = new Set<string>();
  #dropped = new Set<string>();
  /** Keys parked here since the last refresh began, which its result may lack. */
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

  /** Whether the batch starts where the last one handled here ended, so that no other member can have come between. */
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
