import type { Cursor } from './cursor.ts';
import { Lane } from './lane.ts';

/**
 * The most concurrent fetches at one broker. A cursor that comes while the broker holds a fetch takes another lane, and so does
 * a group that is behind the others.
 */
const LANES_PER_BROKER = 3;

/** Shares out the cursors of one broker among its lanes. It keeps them in as few lanes as it can. */
export class BrokerLanes {
  readonly #lanes = Array.from({ length: LANES_PER_BROKER }, (_, number) => new Lane(number));
  /** The cursors that wait for a lane, oldest first. */
  readonly #waiting = new Set<Cursor>();

  /** Whether every lane has a fetch in flight. */
  get areAllBusy(): boolean {
    return this.#lanes.every(({ isBusy }) => isBusy);
  }

  add(cursor: Cursor): void {
    this.#waiting.add(cursor);
  }

  /** Lists the cursors that are in a lane. */
  cursors(): Cursor[] {
    return this.#lanes.flatMap((lane) => lane.cursors());
  }

  /**
   * Fills an idle lane with the cursors that no fetch serves, and marks it as busy.
   * @param merges whether it also takes the cursors of the fetches in flight
   * @returns undefined if no lane is idle, or if there is nothing to fetch
   */
  takeLane(merges: boolean): Lane | undefined {
    const lane = this.#lanes
      .filter(({ isBusy }) => !isBusy)
      .sort((a, b) => b.size - a.size)
      .at(0);
    if (!lane) return undefined;
    for (const cursor of [...this.#waiting]) this.#place(cursor, lane);
    if (lane.size === 0) return undefined;
    const others = this.#lanes.filter((other) => other !== lane && (merges || !other.isBusy));
    for (const cursor of others.flatMap((other) => other.cursors())) if (!lane.cursorOf(cursor.name)) lane.add(cursor);
    lane.isBusy = true;
    return lane;
  }

  /** A request names a partition only once. So a cursor displaces another of its partition, and they take turns if lanes are short. */
  #place(cursor: Cursor, lane: Lane): void {
    this.#waiting.delete(cursor);
    if (cursor.readers.size === 0) return;
    const displaced = lane.cursorOf(cursor.name);
    if (displaced) {
      lane.remove(displaced);
      this.#waiting.add(displaced);
    }
    lane.add(cursor);
  }
}
