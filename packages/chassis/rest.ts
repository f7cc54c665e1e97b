import { restingPart, type Clock, type PartKind, type RestingPart } from './clock.ts';
import { PartActivity, type PartId } from './part-activity.ts';
import type { Stoppable } from './service.ts';

/** A rest begins after this long without work. Until then, the databases are asked for work this often. */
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

/** The pause after a look is this many times its duration, but no longer than during a rest. */
const PAUSES_PER_LOOK = 4;

interface RestOptions {
  /** A rest of the whole process holds back only the polls with a shorter interval. Default: all. */
  holdsBelowMs?: number;
  /** Whether a relay renews its lease during a rest. Default false. */
  keepsLeases?: boolean;
  /** Whether a slow look ends a rest for a while. Default true. Processes that must rest together turn it off. */
  heedsSlowLooks?: boolean;
  /** The time between two looks during a rest. Default `RESTING_LOOK_MS`. */
  restingLookMs?: number;
}

interface Poll {
  ms: number;
  setAt: number;
  part: PartId | undefined;
  resume(): void;
}

/**
 * Holds back the polls and heartbeats of a process while there is nothing to do, and those of each part while that part has
 * nothing to do. To each of them, a rest looks like a pause of the process, which they must survive anyway. Whoever begins a rest
 * must watch for work, and end it.
 */
export class Rest {
  /** The clock for what belongs to no service. Only the timers of its `polling` clock are held back. */
  readonly clock: Clock;
  readonly #real: Clock;
  readonly #options: Required<RestOptions>;
  readonly #parts: PartActivity;
  readonly #held = new Set<Poll>();
  #isResting = false;
  #stirredAt: number;

  constructor(real: Clock, options: RestOptions = {}) {
    const defaults = {
      holdsBelowMs: Infinity,
      keepsLeases: false,
      heedsSlowLooks: true,
      restingLookMs: RESTING_LOOK_MS,
    };
    this.#options = { ...defaults, ...options };
    this.#real = real;
    this.#stirredAt = real.elapsed();
    this.#parts = new PartActivity(real, () => this.#resume());
    this.clock = this.clockOf(undefined);
  }

  get isResting(): boolean {
    return this.#isResting;
  }

  /** The time since there was work. */
  get quietMs(): number {
    return this.#real.elapsed() - this.#stirredAt;
  }

  /** Returns the clock for one service. Its polls rest with that service, unless they name another part. */
  clockOf(service: string | undefined): Clock {
    const own = service === undefined ? undefined : ({ kind: 'service', name: service } as const);
    return {
      ...this.#withTimers((ms, task) => this.#real.after(ms, task)),
      polling: {
        ...this.#withTimers((ms, task) => this.#after(ms, task, own)),
        keepsLeases: this.#options.keepsLeases,
        partOf: (kind, name = service ?? '') => this.#partOf({ kind, name }),
      },
    };
  }

  /** Notes that there is work, and ends a rest of the whole process. */
  stir(): void {
    this.#stirredAt = this.#real.elapsed();
    if (!this.#isResting) return;
    this.#isResting = false;
    this.#resume();
  }

  /** Notes that one part has work. */
  stirPart(part: PartId): void {
    this.#parts.stir(part);
  }

  /** Lets every part poll, unless the whole process rests. */
  stirParts(): void {
    this.#parts.stirAll();
  }

  /** Begins a rest, unless there has been work within the last `quietMs`. */
  beginAfter(quietMs: number): void {
    this.#isResting ||= this.quietMs >= quietMs;
  }

  /**
   * Begins and ends rests by asking `hasWork`.
   * @param kinds the kinds of parts that `hasWork` or a hint stirs whenever they have work. Only these rest by themselves.
   * Without any, `hasWork` is not asked while work stirs this process.
   */
  watch(hasWork: () => Promise<boolean>, kinds: PartKind[] = []): Stoppable {
    const stopping = new AbortController();
    this.#parts.watch(kinds);
    const run = async () => {
      while (!stopping.signal.aborted) {
        const isDue = kinds.length > 0 || this.quietMs >= QUIET_MS;
        const pauseMs = isDue ? await this.#look(hasWork) : QUIET_MS - this.quietMs;
        await this.#real.sleep(pauseMs, stopping.signal);
        const furtherMs = this.#isResting ? this.#options.restingLookMs - pauseMs : 0;
        if (furtherMs > 0) await this.#real.sleep(furtherMs, stopping.signal);
      }
    };
    const running = run();
    return {
      stop: async () => {
        stopping.abort();
        await running;
        this.#parts.watch([]);
        this.stir();
      },
    };
  }

  /** Makes one look. @returns the least time until the next */
  async #look(hasWork: () => Promise<boolean>): Promise<number> {
    const beganAt = this.#real.elapsed();
    let isSlow = false;
    const loseSight = () => (this.#parts.setBlind(true), this.stir());
    const cancel = this.#real.after(SLOW_LOOK.fromMs, () => {
      isSlow = this.#options.heedsSlowLooks;
      if (isSlow) loseSight();
    });
    // A database that does not answer is reported by the services, so they must not rest then.
    const isBusy = await hasWork().catch(loseSight);
    cancel();
    if (isSlow) return SLOW_LOOK.pauseMs;
    if (isBusy !== undefined) this.#parts.setBlind(false);
    if (isBusy === false) this.beginAfter(QUIET_MS);
    else this.stir();
    return Math.min(Math.max(QUIET_MS, PAUSES_PER_LOOK * (this.#real.elapsed() - beganAt)), RESTING_LOOK_MS);
  }

  #partOf(part: PartId): RestingPart {
    return {
      clock: this.#withTimers((ms, task) => this.#after(ms, task, part)),
      stir: () => this.#parts.stir(part),
      isAwake: () => this.#parts.wasAwakeSince(part, this.#real.elapsed()),
    };
  }

  #withTimers(after: Clock['after']): Clock {
    const real = this.#real;
    return {
      now: () => real.now(),
      elapsed: () => real.elapsed(),
      after,
      sleep: (ms, signal) => sleepBy(after, ms, signal),
    };
  }

  #after(ms: number, task: () => void, part: PartId | undefined): () => void {
    const resume = () => void (cancel = this.#real.after(Math.min(ms, RESUME_WITHIN_MS), task));
    const poll = { ms, setAt: this.#real.elapsed(), part, resume };
    let cancel = this.#real.after(ms, () => (this.#holds(poll) ? this.#held.add(poll) : task()));
    return () => {
      this.#held.delete(poll);
      cancel();
    };
  }

  /** A part's poll runs if the part has had work since the poll before it. So even a slow poll sees the last change. */
  #holds({ ms, setAt, part }: Poll): boolean {
    if (this.#isResting && ms < this.#options.holdsBelowMs) return true;
    return part !== undefined && !this.#parts.wasAwakeSince(part, setAt);
  }

  #resume(): void {
    for (const poll of this.#held) if (!this.#holds(poll) && this.#held.delete(poll)) poll.resume();
  }
}

/** Sleeps until a poll that a rest may hold back for a limited time only. */
export function sleepPolling(
  clock: Clock,
  { usuallyMs, atMostMs, kind }: { usuallyMs: number; atMostMs: number; kind?: PartKind },
  signal: AbortSignal,
): Promise<void> {
  if (!clock.polling) return clock.sleep(usuallyMs, signal);
  const polling = kind ? restingPart(clock, kind).clock : clock.polling;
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
