import type { Clock } from '@tradewind/chassis/clock.ts';
import type { EventStore } from './port.ts';

const ASK_EVERY_MS = 60_000;
/** If the process's two clocks drift apart by this much, its machine may have been suspended. */
const MAX_DRIFT_MS = 1_000;

/** The bounds of the database's current time, in epoch milliseconds. They differ by the duration of one round trip. */
export interface DatabaseTime {
  earliest(): number;
  latest(): number;
}

/** Follows the clock of a store's database, which all processes of a service share, by one statement a minute. */
export class DatabaseClock {
  readonly #store: Pick<EventStore, 'readClock'>;
  readonly #clock: Clock;
  #known: { time: DatabaseTime; at: number; offset: number } | undefined;

  constructor(store: Pick<EventStore, 'readClock'>, clock: Clock) {
    this.#store = store;
    this.#clock = clock;
  }

  /** Asks the database if the last answer is old. */
  async calibrate(): Promise<DatabaseTime> {
    const [clock, known] = [this.#clock, this.#known];
    const [askedAt, offset] = [clock.elapsed(), clock.now() - clock.elapsed()];
    if (known && askedAt - known.at < ASK_EVERY_MS && Math.abs(offset - known.offset) < MAX_DRIFT_MS) return known.time;
    const told = (await this.#store.readClock?.()) ?? clock.now();
    const answeredAt = clock.elapsed();
    const since = (moment: number) => () => Math.round(told + clock.elapsed() - moment);
    this.#known = { time: { earliest: since(answeredAt), latest: since(askedAt) }, at: askedAt, offset };
    return this.#known.time;
  }
}
