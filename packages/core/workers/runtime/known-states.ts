import { retryOnConflict } from '@tradewind/event-store/retry-on-conflict.ts';
import type { PartContext } from '../../parts/part.ts';
import { stateLevels, type WorkerState } from './state.ts';

/** A process learns of a pause within the first time, and of the end of a pause or an outage within the second. */
const FRESH_MS = { running: 5_000, held: 1_000 };

type Context = Pick<PartContext, 'runtime' | 'store'>;

/** Keeps the states of some workers in memory. One statement reads them all, and only when a command asks. */
export class KnownStates {
  readonly #context: Context;
  readonly #states = new Map<string, WorkerState>();
  #readAt = -Infinity;
  #reading: Promise<void> | undefined;

  constructor(context: Context) {
    this.#context = context;
  }

  add(worker: string): void {
    this.#states.set(worker, {});
  }

  of(worker: string): WorkerState {
    return this.#states.get(worker) ?? {};
  }

  /** Reads the states again if they are too old for a command of a worker that runs or is held. @returns undefined if they are not */
  refresh(isHeld: boolean): Promise<void> | undefined {
    const ageMs = this.#context.runtime.clock.elapsed() - this.#readAt;
    if (ageMs < FRESH_MS[isHeld ? 'held' : 'running']) return undefined;
    return (this.#reading ??= this.#read().finally(() => (this.#reading = undefined)));
  }

  /** See `changeState`. @returns whether this call has changed the state */
  async change(worker: string, decide: (state: WorkerState) => WorkerState | undefined): Promise<boolean> {
    const { state, isChanged } = await changeState(this.#context, worker, decide);
    this.#states.set(worker, state);
    return isChanged;
  }

  async #read(): Promise<void> {
    const { store, runtime } = this.#context;
    const [workers, askedAt] = [[...this.#states.keys()], runtime.clock.elapsed()];
    const stored = await stateLevels.readAll(store, workers);
    workers.forEach((worker, at) => this.#states.set(worker, stored[at]?.data ?? {}));
    this.#readAt = askedAt;
  }
}

/** Changes the stored state of a worker. @param decide returns undefined to leave the state as it is. */
export async function changeState(
  { runtime, store }: Context,
  worker: string,
  decide: (state: WorkerState) => WorkerState | undefined,
): Promise<{ state: WorkerState; isChanged: boolean }> {
  let result = { state: {} as WorkerState, isChanged: false };
  await retryOnConflict(runtime, async () => {
    const { revision, data } = await stateLevels.read(store, worker);
    const next = decide(data);
    if (next) await stateLevels.write(store, revision, next, worker);
    result = { state: next ?? data, isChanged: next !== undefined };
  });
  return result;
}
