import { toScheduleTimer } from '@tradewind/core/parts/schedule-names.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';

/** Limit on the jumps to ticks, so that a frequent schedule does not make a long wait take minutes. */
export const MOST_TICKS = 2_000;

/** Holds back the ticks of all schedules once no visit needs them, since a run could never come to rest otherwise. */
export class SimulatedSchedules {
  /** How often the clocks have jumped to a tick. */
  jumps = 0;
  /** The ticks after this time, in epoch milliseconds, are held back. */
  #until = Infinity;

  get isExhausted(): boolean {
    return this.jumps >= MOST_TICKS;
  }

  /** Lets the schedules go on, or stops them at `now`. */
  keepRunning(isNeeded: boolean, now: number): void {
    this.#until = isNeeded && !this.isExhausted ? Infinity : Math.min(this.#until, now);
  }

  holdsBack(tick = -Infinity): boolean {
    return tick > this.#until;
  }

  /** Wraps a store so that the timers of ticks that are held back are never due. */
  around<Store extends EventStore>(store: Store): Store {
    const dueTimers: EventStore['dueTimers'] = (now, limit, after) =>
      this.#until === Infinity
        ? store.dueTimers(now, limit, after)
        : store
            .dueTimers(now, Infinity, after)
            .then((due) => due.filter((timer) => !this.holdsBack(toScheduleTimer(timer)?.tick)).slice(0, limit));
    return { ...store, dueTimers };
  }
}
