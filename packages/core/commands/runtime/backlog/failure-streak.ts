import { probingOf, type StateChange, type WorkerState } from './state.ts';

/** The probing begins once this many different commands have failed in a process, with no success between. */
export const FAILURES_IN_ROW = 10;
/** It is an outage if this many of them had never failed before. Commands that always fail do so beside a healthy provider too. */
const NEW_FAILURES_OF_OUTAGE = 5;

/** Decides from the calls of one process when a worker begins and ends its probing. */
export class FailureStreak {
  readonly #failed = new Set<string>();
  #newFailures = 0;

  /** Forgets the failures, since a call has succeeded here or elsewhere. */
  end(): void {
    if (this.#failed.size > 0) this.#failed.clear();
    this.#newFailures = 0;
  }

  /** @returns the change that this failure makes to the worker's state, if any */
  add({ id, isFirst }: { id: string; isFirst: boolean }, state: WorkerState, now: number): StateChange | undefined {
    if (this.#failed.size < FAILURES_IN_ROW) this.#failed.add(id);
    this.#newFailures += Number(isFirst);
    const [probing, isOutage] = [probingOf(state, now), this.#newFailures >= NEW_FAILURES_OF_OUTAGE];
    if (probing)
      return isOutage && !probing.isOutage ? { probing: { since: now, probedAt: now, isOutage } } : undefined;
    return this.#failed.size < FAILURES_IN_ROW ? undefined : { probing: { since: now, probedAt: now, isOutage } };
  }
}
