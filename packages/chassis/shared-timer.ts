import type { Clock } from './clock.ts';

export interface Alarm {
  /** When the alarm is due, by `Clock.elapsed`. */
  dueAt: number;
  ring(): void;
  /** The alarm's index in its SharedTimer. */
  place?: number;
}

/** The longest time for which the underlying timer is set, and so the longest that it outlives the last alarm. */
const STEP_MS = 100;

/**
 * Serves many alarms with one timer of the clock. Most alarms are timeouts that get cancelled, and a real timer for
 * each would cost more than the rest of a call's resilience policies.
 */
export class SharedTimer {
  readonly #clock: Pick<Clock, 'elapsed' | 'after'>;
  readonly #alarms: Alarm[] = [];
  #wakesAt = Infinity;
  #cancel: () => void = () => undefined;

  constructor(clock: Pick<Clock, 'elapsed' | 'after'>) {
    this.#clock = clock;
  }

  set(alarm: Alarm): void {
    alarm.place = this.#alarms.push(alarm) - 1;
    if (alarm.dueAt < this.#wakesAt) this.#wakeAt(alarm.dueAt);
  }

  /**
   * Cancels an alarm.
   * @returns false if the alarm has already rung or been cancelled
   */
  cancel(alarm: Alarm): boolean {
    const { place = -1 } = alarm;
    if (this.#alarms[place] !== alarm) return false;
    const last = this.#alarms.pop();
    if (last && last !== alarm) {
      this.#alarms[place] = last;
      last.place = place;
    }
    return true;
  }

  #wakeAt(dueAt: number): void {
    const now = this.#clock.elapsed();
    this.#cancel();
    this.#wakesAt = Math.min(dueAt, now + STEP_MS);
    this.#cancel = this.#clock.after(this.#wakesAt - now, () => this.#wake());
  }

  #wake(): void {
    this.#wakesAt = Infinity;
    const now = this.#clock.elapsed();
    for (const alarm of this.#alarms.filter(({ dueAt }) => dueAt <= now)) if (this.cancel(alarm)) alarm.ring();
    const next = this.#alarms.reduce((first, { dueAt }) => Math.min(first, dueAt), Infinity);
    if (next < this.#wakesAt) this.#wakeAt(next);
  }
}
