import type { Clock, JobKind } from '../clock.ts';
import type { JobId } from './work-scan.ts';

/** A job stays awake for this long after its work. That is longer than the time between two scans. */
const AWAKE_MS = 1_500;

/** Knows when each job of a process has last had work. */
export class JobActivity {
  readonly #clock: Pick<Clock, 'elapsed'>;
  readonly #onWake: () => void;
  /** When each job was last woken, for the kinds that can rest. Jobs of other kinds are always awake. */
  #wokenAt = new Map<JobKind, Map<string, number>>();
  #allWokenAt = -Infinity;
  #areScansFailing = false;

  /** @param onWake is called when a job that has rested may be awake again */
  constructor(clock: Pick<Clock, 'elapsed'>, onWake: () => void) {
    this.#clock = clock;
    this.#onWake = onWake;
  }

  /** Lets the jobs of these kinds rest from now on, and no others. */
  letRest(kinds: JobKind[]): void {
    this.#wokenAt = new Map(kinds.map((kind) => [kind, new Map<string, number>()]));
    this.wakeAll();
  }

  wake(job: JobId): void {
    const now = this.#clock.elapsed();
    const wasAwake = this.wasAwakeSince(job, now);
    this.#wokenAt.get(job.kind)?.set(job.name, now);
    if (!wasAwake) this.#onWake();
  }

  wakeAll(): void {
    this.#allWokenAt = this.#clock.elapsed();
    this.#onWake();
  }

  /** While the scans fail, every job is awake and polls by itself. */
  noteScans(areFailing: boolean): void {
    if (areFailing === this.#areScansFailing) return;
    this.#areScansFailing = areFailing;
    this.wakeAll();
  }

  /** Whether a job has been awake at this time or later. */
  wasAwakeSince({ kind, name }: JobId, time: number): boolean {
    const ofKind = this.#wokenAt.get(kind);
    if (!ofKind || this.#areScansFailing) return true;
    return Math.max(ofKind.get(name) ?? -Infinity, this.#allWokenAt) + AWAKE_MS >= time;
  }
}
