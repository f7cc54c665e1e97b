import type { Envelope } from '@tradewind/messages/envelope.ts';
import { SKEW_MS } from './by-time.ts';

/** The consecutive versions of one stream that the log has, starting at the first one found there. */
export interface LoggedRun {
  from: number;
  to: number;
  /** Whether the log also has a version that lies beyond a gap. */
  broken: boolean;
}

/** Adds the next record of a stream to its run. */
export function extendRun(run: LoggedRun | undefined, version: number): LoggedRun {
  if (!run) return { from: version, to: version, broken: false };
  if (version === run.to + 1 && !run.broken) return { ...run, to: version };
  return version > run.to ? { ...run, broken: true } : run;
}

/**
 * Works out which published events one partition lacks. Call `see` for each of its events, in the order of the store.
 */
export class PartitionDamage {
  readonly partition: number;
  /** The number of published events that the partition lacks, or has out of order. */
  missing = 0;
  /** The position in the store of the first missing event. */
  firstMissing = Infinity;
  #lastPresent = 0;
  #isOutOfOrder = false;
  readonly #retainedSince: number | undefined;

  /** @param retainedSince when the first record was appended, if retention has deleted records before it. */
  constructor(partition: number, retainedSince: number | undefined) {
    this.partition = partition;
    this.#retainedSince = retainedSince;
  }

  /** Whether the partition has later events than one that it lacks, so that appending would not restore their order. */
  get mustBeReplaced(): boolean {
    return this.#isOutOfOrder || this.#lastPresent > this.firstMissing;
  }

  /** The position in the store from which events must be republished to the partition. */
  get start(): number {
    const hasNothing = this.#lastPresent === 0 && this.#retainedSince === undefined;
    return this.mustBeReplaced || hasNothing ? 1 : this.firstMissing;
  }

  /**
   * Counts an event of the store as present in the log, missing, or expired, by what the log has of its stream.
   * @param waits whether the event is still in the outbox, so that the relay will publish it.
   */
  see(
    position: number,
    { streamversion: version = 0, time }: Envelope,
    run: LoggedRun | undefined,
    waits: boolean,
  ): void {
    const isBeforeRun = !run || version < run.from;
    if (run && !isBeforeRun && version <= run.to) this.#lastPresent = Math.max(this.#lastPresent, position);
    else if (!waits && !(isBeforeRun && this.#hasExpired(position, Date.parse(time))))
      this.#miss(position, version, run);
  }

  #miss(position: number, version: number, run: LoggedRun | undefined): void {
    this.missing += 1;
    this.firstMissing = Math.min(this.firstMissing, position);
    if (run && (run.broken || version < run.from)) this.#isOutOfOrder = true;
  }

  /** Whether retention may have deleted this event: it is older than the append time of the first retained record. */
  #hasExpired(position: number, time: number): boolean {
    const followsPresent = this.#lastPresent > 0 && this.#lastPresent < position;
    return this.#retainedSince !== undefined && time <= this.#retainedSince + (followsPresent ? 0 : SKEW_MS);
  }
}
