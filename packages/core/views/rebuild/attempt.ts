import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Log } from '@tradewind/log/port.ts';
import { catchUp, type Follower, type Position } from './catch-up.ts';
import { recordComparison, recordProgress, type RebuildState, type Verdict } from './state.ts';

const PROGRESS_INTERVAL_MS = 500;

/** Thrown when a build cannot continue as planned. The stored state says what comes next. */
export class BuildInterrupted extends Error {
  override readonly name = 'BuildInterrupted';
}

interface AttemptParts<C> {
  log: Pick<Log, 'ends'>;
  clock: Clock;
  /** Replaces the stored state of the rebuild. */
  change(to: (is: RebuildState<C>) => RebuildState<C>): Promise<unknown>;
  /** Aborting this signal ends the attempt between two batches. */
  signal?: AbortSignal;
  /** Whether a parked record was redriven since the candidate was begun, or is about to be. */
  hasRedriven?(): Promise<boolean>;
}

/** One attempt to build a candidate. It measures and stores the progress, and notices when it is no longer wanted. */
export class Attempt<C extends Verdict> {
  readonly #parts: AttemptParts<C>;
  #progress = { records: 0, total: 0 };
  #reportAt = 0;

  constructor(parts: AttemptParts<C>) {
    this.#parts = parts;
  }

  /**
   * Brings the candidate to the positions `targets`.
   * @param silent stores no progress meanwhile, for a switch whose blocked writers may use every connection.
   * @returns the number of offsets by which the candidate has advanced
   */
  async follow(candidate: Follower, targets: Position[], { silent = false } = {}): Promise<number> {
    const { log, signal } = this.#parts;
    const measure = () => {
      const records = sum(targets.map((each) => candidate.positionOf(each)));
      this.#progress = { records, total: Math.max(records, sum(targets.map(({ next }) => next))) };
      return records;
    };
    signal?.throwIfAborted();
    const before = measure();
    await catchUp(candidate, log, targets, async () => {
      measure();
      await (silent ? signal?.throwIfAborted() : this.reportIfDue());
    });
    return measure() - before;
  }

  /** Stores the progress twice a second at most. @throws BuildInterrupted · the signal's reason */
  async reportIfDue(): Promise<void> {
    const { clock, change, signal } = this.#parts;
    signal?.throwIfAborted();
    if (clock.elapsed() < this.#reportAt) return;
    this.#reportAt = clock.elapsed() + PROGRESS_INTERVAL_MS;
    await change((is) => this.withProgress(is));
  }

  /** Adds the progress to a state. @throws BuildInterrupted if that state no longer asks for a rebuild */
  withProgress(is: RebuildState<C>): RebuildState<C> {
    if (is.state !== 'running') throw new BuildInterrupted();
    return recordProgress(is, this.#progress.total > 0 ? this.#progress : is);
  }

  /** Call this while the live generation takes no writes: only that one would have a redriven record. */
  async checkNoRedrive(): Promise<void> {
    if (await this.#parts.hasRedriven?.()) throw new BuildInterrupted();
  }

  /**
   * Returns the state after a comparison: `done` asks for the switch.
   * @param things what the comparison counts, for the error's text.
   */
  judge(is: RebuildState<C>, comparison: C, things?: string): RebuildState<C> {
    return recordComparison(this.withProgress(is), comparison, this.#parts.clock.now(), things);
  }
}

function sum(values: number[]): number {
  return values.reduce((all, each) => all + each, 0);
}
