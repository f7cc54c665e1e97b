import { LEVEL_KINDS, kindOfLevel } from '@tradewind/event-store/levels/kinds.ts';
import { takeBack } from '@tradewind/event-store/memory/take-back.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import type { Simulation } from '../runtime/simulation.ts';
import type { RealData } from './real-data.ts';

const { uniqueHolding, uniqueReservation, uniqueKey, uniqueProgress } = LEVEL_KINDS;
const OF_UNIQUE = [uniqueHolding, uniqueReservation, uniqueKey, uniqueProgress];

/** Copies each real stream and level into a simulation when a service first touches it. Virtual time stands still meanwhile. */
export class Fetching {
  /**
   * Levels that are read while the services start are the runtime's own, such as the roster of the real processes. Those stay
   * empty.
   */
  isStarting = true;
  readonly #simulation: Simulation;
  readonly #data: RealData;
  readonly #asked = new Set<string>();
  #last: Promise<unknown> = Promise.resolve();

  constructor(simulation: Simulation, data: RealData) {
    this.#simulation = simulation;
    this.#data = data;
  }

  around<Store extends EventStore>(store: Store, service: string): Store {
    const namesOf = (all: { stream: string }[]) => all.map(({ stream }) => stream);
    const fetch = (streams: string[], levels: string[]) => this.fetch(service, streams, levels);
    const fetching: Pick<EventStore, 'load' | 'findLevels' | 'append'> = {
      load: (wanted) => fetch(namesOf(wanted), []).then(() => store.load(wanted)),
      findLevels: (names) => fetch([], names).then(() => store.findLevels(names)),
      append: (writes, effects) =>
        fetch(namesOf(writes), effects?.levels?.map(({ name }) => name) ?? []).then(() =>
          store.append(writes, effects),
        ),
    };
    return { ...store, ...fetching };
  }

  /** Resolves when these, and all that were asked for before, are copied. */
  fetch(service: string, streams: string[], levels: string[]): Promise<unknown> {
    const { durable, clock, scheduler } = this.#simulation;
    const fresh = (kind: string, names: string[]) =>
      names.filter((name) => this.#asked.size < this.#asked.add(`${service} ${kind} ${name}`).size);
    const ofStreams = fresh('stream', streams);
    // A rehearsal lacks the secret of the real reservations, so it reserves the unique values of the copied streams anew.
    const copied = levels.filter((name) => !OF_UNIQUE.some((kind) => kind === kindOfLevel(name)));
    const ofLevels = fresh('level', copied).filter(
      (name) => !this.isStarting || kindOfLevel(name) === LEVEL_KINDS.receipt,
    );
    const real = this.#data.get(service);
    if (!real || ofStreams.length + ofLevels.length === 0) return this.#last;
    this.#last = this.#last.then(async () => {
      const events = ofStreams.length > 0 ? await real.streams(ofStreams) : [];
      const found = ofLevels.length > 0 ? await real.levels(ofLevels) : [];
      takeBack(
        durable.of(service).store,
        { events, levels: found.map((each) => ({ ...each, expected: 0 })) },
        clock.now(),
      );
    });
    scheduler.standStillFor(this.#last);
    return this.#last;
  }
}
