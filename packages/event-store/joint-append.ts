import {
  storeErrors,
  type AppendEffects,
  type EventStore,
  type JointCommit,
  type LevelChange,
  type StreamWrite,
} from './port.ts';

/** An append that has not been made yet. */
export interface PlannedAppend {
  store: Pick<EventStore, 'append'>;
  writes: StreamWrite[];
  effects: AppendEffects;
}

/** Returns an append that changes these levels too. */
export function withLevels(append: PlannedAppend, levels: LevelChange[] | undefined): PlannedAppend {
  if (!levels) return append;
  return { ...append, effects: { ...append.effects, levels: [...(append.effects.levels ?? []), ...levels] } };
}

/**
 * Makes appends to different stores of one database in one commit: all or none. Each passes its own store's wrappers,
 * which seal, attribute and check it, and the adapters meet behind those.
 * @returns false if nothing was written, since one of the appends was refused
 * @throws CodedError `store-unavailable` if the outcome is unknown
 */
export async function appendTogether(appends: PlannedAppend[]): Promise<boolean> {
  const meeting = appends.length > 1 ? new Meeting(appends.length) : undefined;
  const errors: unknown[] = [];
  const appending = appends.map(async ({ store, writes, effects }) => {
    try {
      await store.append(writes, meeting ? { ...effects, joint: meeting } : effects);
    } catch (error) {
      errors.push(error);
      meeting?.callOff();
    }
  });
  for (const each of appending) await each;
  const unknown = errors.find((error) => storeErrors.is(error, 'store-unavailable'));
  if (unknown && (meeting?.hasBegun ?? true)) throw unknown;
  return errors.length === 0;
}

class Meeting implements JointCommit {
  readonly #size: number;
  readonly #parties: ({ part: unknown } & PromiseWithResolvers<number[]>)[] = [];
  #state: 'gathering' | 'begun' | 'called-off' = 'gathering';

  constructor(size: number) {
    this.#size = size;
  }

  get hasBegun(): boolean {
    return this.#state === 'begun';
  }

  join<Part>(part: Part, commit: (parts: Part[]) => Promise<number[][]>): Promise<number[]> {
    if (this.#state !== 'gathering') return Promise.reject(refusal());
    const party = { part, ...Promise.withResolvers<number[]>() };
    if (this.#parties.push(party) === this.#size) void this.#commit(commit);
    return party.promise;
  }

  callOff(): void {
    if (this.#state !== 'gathering') return;
    this.#state = 'called-off';
    for (const { reject } of this.#parties) reject(refusal());
  }

  async #commit<Part>(commit: (parts: Part[]) => Promise<number[][]>): Promise<void> {
    this.#state = 'begun';
    try {
      const versions = await commit(this.#parties.map(({ part }) => part as Part));
      for (const [place, { resolve }] of this.#parties.entries()) resolve(versions[place] ?? []);
    } catch (error) {
      for (const { reject } of this.#parties) reject(error);
    }
  }
}

function refusal(): Error {
  return storeErrors.error('stream-conflict', 'another append of the same commit was refused');
}
