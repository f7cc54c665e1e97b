import type { Clock } from '@tradewind/chassis/clock.ts';
import type { BacklogView } from '@tradewind/event-store/backlog.ts';

/** A process that has made no step for this long counts as dead. */
export const LEASE_MS = 13_000;
/** After an outage of the database all leases have ended, so a process gets this long to renew its own. */
export const GRACE_MS = 2_000;
/** A process that finds its lease ended waits this long for a renewal. After a freeze, its rows may still be its own. */
const CONFIRM_WITHIN_MS = GRACE_MS / 2;

type HeldRow = BacklogView['held'][number];

/** A row that this process has in hand. */
export interface Claim {
  /** The row as the store last showed it held by this process. It is undefined until the store has done so. */
  row?: HeldRow;
  /** Set once another process has the row, or may have it. */
  isLost?: boolean;
  /** Set once its call counts for the limits of each second. */
  hasBegun?: boolean;
  fencingToken?: number | undefined;
  onLost?(): void;
}

/** A moment by both clocks of a process. The monotonic one stands still while some machines are suspended. */
export interface Moment {
  elapsed: number;
  now: number;
}

/** Keeps the rows that one process has in hand, and knows whether they are still its own. */
export class Lease {
  readonly #clock: Clock;
  readonly #claims = new Map<string, Claim>();
  #renewedAt: Moment = { elapsed: -Infinity, now: -Infinity };
  #cancelWatch: (() => void) | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get size(): number {
    return this.#claims.size;
  }

  find(id: string): Claim | undefined {
    return this.#claims.get(id);
  }

  take(id: string, claim: Claim): void {
    this.#claims.set(id, claim);
  }

  drop(id: string): void {
    this.#claims.delete(id);
    if (this.#claims.size === 0) this.stopWatching();
  }

  /** Whether no other process can have this row now, so that its call may begin. */
  covers(id: string): boolean {
    const claim = this.#claims.get(id);
    const isFresh = this.#leftMs > 0 && this.#clock.now() - this.#renewedAt.now < LEASE_MS;
    return claim !== undefined && !claim.isLost && isFresh;
  }

  listBegun(): string[] {
    return [...this.#claims].flatMap(([id, { hasBegun }]) => (hasBegun ? id : []));
  }

  /** Lists the rows that are lost, and whose calls have not returned yet. */
  listLost(): HeldRow[] {
    return [...this.#claims.values()].flatMap(({ isLost, row }) => (isLost && row ? row : []));
  }

  /**
   * Notes a step that has renewed the lease.
   * @param own the rows that this process holds after that step
   */
  renew(askedAt: Moment, own: HeldRow[]): void {
    this.#renewedAt = askedAt;
    const rows = new Map(own.map((row) => [row.id, row]));
    for (const [id, claim] of this.#claims) {
      if (rows.has(id)) claim.row = rows.get(id);
      else lose(claim);
    }
    if (this.#claims.size > 0 && !this.#cancelWatch) this.#watch();
  }

  stopWatching(): void {
    this.#cancelWatch?.();
    this.#cancelWatch = undefined;
  }

  get #leftMs(): number {
    return this.#renewedAt.elapsed + LEASE_MS - this.#clock.elapsed();
  }

  /** Gives all rows up if the lease ends. In a process that runs, that is before the others take them. */
  #watch(hasEnded = false): void {
    const leftMs = this.#leftMs;
    if (leftMs > 0) this.#cancelWatch = this.#clock.after(leftMs, () => this.#watch());
    else if (!hasEnded) this.#cancelWatch = this.#clock.after(CONFIRM_WITHIN_MS, () => this.#watch(true));
    else {
      this.#cancelWatch = undefined;
      this.#claims.forEach(lose);
    }
  }
}

/** A row that the store has never shown as this process's cannot be lost. Its message still stands for its command. */
function lose(claim: Claim): void {
  if (!claim.row || claim.isLost) return;
  claim.isLost = true;
  claim.onLost?.();
}
