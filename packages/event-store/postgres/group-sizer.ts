/** The rough cost of one more append in a group. Only its ratio to the cost of a commit matters. */
const ITEM_MS = 0.04;
/** The smoothing factor of the moving average of commit times. */
const NEWEST_WEIGHT = 0.2;

/**
 * Decides how many groups to make of the items that are ready. If commits are cheap, two smaller groups keep client and
 * server busy at the same time. If the disk is slow, two groups would wait for each other's flush, and one larger group
 * commits more with each.
 */
export class GroupSizer {
  /** Average time of a group, without the cost of its items. */
  #commitMs = 0;

  /** Notes how long a group took. */
  recordGroup(items: number, ms: number): void {
    this.#commitMs += NEWEST_WEIGHT * (Math.max(0, ms - items * ITEM_MS) - this.#commitMs);
  }

  /** Returns how many groups to make of `ready` items; at least one if none is in flight. */
  groupCount(ready: number, inFlight: number): number {
    const worth = this.#commitMs === 0 ? ready : Math.floor((ready * ITEM_MS) / this.#commitMs);
    return Math.max(worth, inFlight === 0 ? 1 : 0);
  }
}
