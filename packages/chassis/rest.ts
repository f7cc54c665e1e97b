import type { Clock } from './clock.ts';
import type { Stoppable } from './service.ts';

/** A rest begins after this long without work. */
export const QUIET_MS = 1_000;
/** During a rest, the databases are asked for work this often. */
export const RESTING_LOOK_MS = 2_000;
/** Work that is due this soon counts as pending. It is longer than the time between two looks during a rest. */
export const DUE_SOON_MS = 3_000;
/**
 * A slow look ends a rest for a while: it may hang, or walk through deleted rows that an old snapshot keeps and that the polls
 * skip.
 */
const SLOW_LOOK = { fromMs: 250, pauseMs: 15_000 };
/** After a rest, polls wait this long at most, so that the work which ended the rest has the database to itself first. */
const RESUME_WITHIN_MS = 250;

interface RestOptions {
  /** Only polls with a shorter interval are held back. Default: all. */
  holdsBelowMs?: number;
  /** Whether a relay renews its lease during a rest. Default false. */
  keepsLeases?: boolean;
  /** Whether a slow look ends a rest for a while. Default true. Processes that must rest together turn it off. */
  heedsSlowLooks?: boolean;
}

/**
 * Holds back the polls and heartbeats of a process while there is nothing to do. To each of them, a rest looks
 * like a pause of the process, which they must survive anyway. Whoever begins a rest must watch for work, and end it.
 */
export class Rest {
  /** The clock for the process's services. Only the timers of its `polling` clock are held back. */
  readonly clock: Clock;
  readonly #real: Clock;
  readonly #heedsSlowLooks: boolean;
  readonly #held = new Set<() => void>();
  #isResting = false;
  #stirredAt: number;

  constructor(real: Clock, { holdsBelowMs = Infinity, keepsLeases = false, heedsSlowLooks = true }: RestOptions = {}) {
    this.#heedsSlowLooks = heedsSlowLooks;
    this.#real = real;
    this.#stirredAt = real.elapsed();
    const withTimers = (timer: Clock['after']): Clock => ({
      now: () => real.now(),
      elapsed: () => real.elapsed(),
      after: timer,
      sleep: (ms, signal) => sleepBy(timer, ms, signal),
    });
    this.clock = {
      ...withTimers((ms, task) => real.after(ms, task)),
      polling: {
        ...withTimers((ms, task) => (ms < holdsBelowMs ? this.#after(ms, task) : real.after(ms, task))),
        keepsLeases,
      },
    };
  }

  get isResting(): boolean {
    return this.#isResting;
  }

  /** The time since there was work. */
  get quietMs(): number {
    return this.#real.elapsed() - this.#stirredAt;
  }

  /** Notes that there is work, and ends a rest. */
  stir(): void {
    this.#stirredAt = this.#real.elapsed();
    if (!this.#isResting) return;
    this.#isResting = false;
    for (const resume of this.#held) resume();
    this.#held.clear();
  }

  /** Begins a rest, unless there has been work within the last `quietMs`. */
  beginAfter(quietMs: number): void {
    this.#isResting ||= this.quietMs >= quietMs;
  }

  /** Begins and ends rests by asking `hasWork`, which is not asked while work stirs this process. */
  watch(hasWork: () => Promise<boolean>): Stoppable {
    const stopping = new AbortController();
    const run = async () => {
      while (!stopping.signal.aborted) {
        const pauseMs = this.quietMs >= QUIET_MS ? await this.#look(hasWork) : QUIET_MS - this.quietMs;
        await this.#real.sleep(pauseMs, stopping.signal);
      }
    };
    const running = run();
    return {
      stop: async () => {
        stopping.abort();
        await running;
        this.stir();
      },
    };
  }

  /** Makes one look. @returns the time until the next */
  async #look(hasWork: () => Promise<boolean>): Promise<number> {
    let isSlow = false;
    const cancel = this.#real.after(SLOW_LOOK.fromMs, () => {
      isSlow = this.#heedsSlowLooks;
      if (isSlow) this.stir();
    });
    // A database that does not answer is reported by the services, so they must not rest then.
    const isBusy = await hasWork().catch(() => true);
    cancel();
    if (isSlow) return SLOW_LOOK.pauseMs;
    if (isBusy) this.stir();
    else this.beginAfter(QUIET_MS);
    return this.#isResting ? RESTING_LOOK_MS : QUIET_MS;
  }

  #after(ms: number, task: () => void): () => void {
    const resume = () => void (cancel = this.#real.after(Math.min(ms, RESUME_WITHIN_MS), task));
    let cancel = this.#real.after(ms, () => (this.#isResting ? this.#held.add(resume) : task()));
    return () => {
      this.#held.delete(resume);
      cancel();
    };
  }
}

/** Sleeps until a poll that a rest may hold back for a limited time only. */
export function sleepPolling(
  clock: Clock,
  { usuallyMs, atMostMs }: { usuallyMs: number; atMostMs: number },
  signal: AbortSignal,
): Promise<void> {
  const { polling } = clock;
  if (!polling) return clock.sleep(usuallyMs, signal);
  const either: Clock['after'] = (ms, task) => {
    const cancels = [polling.after(ms, task), clock.after(Math.max(ms, atMostMs), task)];
    return () => cancels.forEach((cancel) => cancel());
  };
  return sleepBy(either, usuallyMs, signal);
}

/** Implements `Clock.sleep` by a clock's `after`. */
export function sleepBy(after: Clock['after'], ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal?.aborted) return resolve();
    const done = () => {
      cancel();
      signal?.removeEventListener('abort', done);
      resolve();
    };
    const cancel = after(ms, done);
    signal?.addEventListener('abort', done);
  });
}
