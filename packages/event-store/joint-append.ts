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
  const meeting = new Meeting(appends.length);
  const joint = appends.length > 1 ? { joint: meeting } : {};
  const errors: unknown[] = [];
  await Promise.all(
    appends.map(async ({ store, writes, effects }) => {
      try {
        await store.append(writes, { ...effects, ...joint });
      } catch (error) {
        errors.push(error);
        meeting.callOff();
      }
    }),
  );
  const unknown = errors.find((error) => storeErrors.is(error, 'store-unavailable'));
  if (unknown && (appends.length === 1 || meeting.hasBegun)) throw unknown;
  return errors.length === 0;
}

class Meeting implements JointCommit {
  readonly #size: number;
  readonly #parts: unknown[] = [];
  readonly #outcome = Promise.withResolvers<number[][]>();
  #state: 'gathering' | 'begun' | 'called-off' = 'gathering';

  constructor(size: number) {
    this.#size = size;
    this.#outcome.promise.catch(() => undefined); // Each party gets the error by its own promise.
  }

  get hasBegun(): boolean {
    return this.#state === 'begun';
  }

  async join<Part>(part: Part, commit: (parts: Part[]) => Promise<number[][]>): Promise<number[]> {
    if (this.#state !== 'gathering') throw refusal();
    const place = this.#parts.push(part) - 1;
    if (this.#parts.length === this.#size) {
      this.#state = 'begun';
      this.#outcome.resolve(commit(this.#parts as Part[]));
    }
    return (await this.#outcome.promise)[place] ?? [];
  }

  callOff(): void {
    if (this.#state !== 'gathering') return;
    this.#state = 'called-off';
    this.#outcome.reject(refusal());
  }
}

function refusal(): Error {
  return storeErrors.error('stream-conflict', 'another append of the same commit was refused');
}
