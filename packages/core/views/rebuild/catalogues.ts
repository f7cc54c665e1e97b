import type { View } from '../declared-view.ts';
import { viewErrors } from '../errors.ts';
import type { StoredCatalogue, ViewStore } from '../store/port.ts';
import { forgetGarbage, noGenerations, writableOf, type Generations } from './generations.ts';

/** The most attempts to update a catalogue that other processes change at the same time. */
const MAX_ATTEMPTS = 20;

/** Reads and updates a view's catalogues. Each version of the view has one, which lists its generations. */
export class Catalogues {
  readonly #store: ViewStore;
  readonly #view: Pick<View, 'storedAs' | 'version'>;

  constructor(store: ViewStore, view: Pick<View, 'storedAs' | 'version'>) {
    this.#store = store;
    this.#view = view;
  }

  /** Reads the generations of all versions, the highest version first. */
  async all(): Promise<Map<number, Generations>> {
    const stored = await this.#store.catalogues(this.#view.storedAs);
    return new Map(stored.map((each) => [each.version, generationsOf(each)]));
  }

  /** Reads the generations of the version that this process runs. */
  async own(): Promise<Generations> {
    return (await this.all()).get(this.#view.version) ?? noGenerations;
  }

  /**
   * Updates the stored generations with `to`, unless that returns its argument.
   * @returns what is stored now
   */
  async change(to: (is: Generations) => Generations, version = this.#view.version): Promise<Generations> {
    const { storedAs: view } = this.#view;
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
      const stored = (await this.#store.catalogues(view)).find((each) => each.version === version);
      const is = generationsOf(stored);
      const next = to(is);
      if (next === is) return is;
      const catalogue = { live: next.live, writable: writableOf(next), notes: next };
      if (await this.#store.saveCatalogue({ view, version }, catalogue, stored?.revision ?? 0)) return next;
    }
    throw viewErrors.error('view-overtaken', `other processes keep changing the generations of ${view}`);
  }

  /** Deletes the rows of the generations that these versions have dropped. */
  async purge(all: Map<number, Generations>, signal?: AbortSignal): Promise<void> {
    const dropped = [...all].flatMap(([version, { garbage }]) =>
      garbage.map((generation) => ({ version, generation })),
    );
    for (const { version, generation } of dropped) {
      while (await this.#store.purge(generation)) if (signal?.aborted) return;
      await this.change((is) => forgetGarbage(is, generation), version);
    }
  }
}

function generationsOf(stored: StoredCatalogue | undefined): Generations {
  return (stored?.notes as Generations | undefined) ?? noGenerations;
}
