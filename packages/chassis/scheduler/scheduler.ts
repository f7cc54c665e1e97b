import type { Clock, Job, JobKind } from '../clock.ts';
import type { Stoppable } from '../service.ts';
import { JobActivity } from './activity.ts';
import { DUE_SOON_MS, type JobId, type WorkScan } from './work-scan.ts';

/** The process rests after this long without work. Until then, the databases are scanned for work this often. */
export const QUIET_MS = 1_000;
/** During a rest, the databases are scanned this often. */
const RESTING_SCAN_MS = 2_000;
/** A slow scan ends a rest for a while: it may hang, or walk through deleted rows that an old snapshot keeps and that polls skip. */
const SLOW_SCAN = { fromMs: 250, pauseMs: 15_000 };
/** After a rest, polls wait this long at most, so that the work which ended the rest has the database to itself first. */
const RESUME_WITHIN_MS = 250;
/** The pause after a scan is this many times its duration, but no longer than during a rest. */
const PAUSES_PER_SCAN = 4;

export interface SchedulerOptions {
  /** A rest of the whole process holds back only the jobs with a shorter interval. Default: all. */
  holdsBelowMs?: number;
  /** Whether a relay renews its lease during a rest. Default false. */
  keepsLeases?: boolean;
  /** Whether a slow scan ends a rest for a while. Default true. Processes that must rest together turn it off. */
  heedsSlowScans?: boolean;
  /** The time between two scans during a rest. */
  restingScanMs?: number;
}

interface WatchOptions {
  /** The kinds of jobs that no scan finds, and that may rest since whatever gives them work also wakes them. */
  hinted?: JobKind[];
  /** Is called when a scan has found work. */
  onWork?(): void;
}

interface HeldTimer {
  ms: number;
  setAt: number;
  job: JobId | undefined;
  resume(): void;
}

/**
 * Decides when the background jobs of a process poll and send their heartbeats. It holds a job back while that job has no work,
 * and all jobs while the process has none. To a job, such a rest looks like a pause of the process, which it must survive anyway.
 */
export class Scheduler {
  /** The clock for what belongs to no service. Its jobs rest only with the whole process, unless they name their kind. */
  readonly clock: Clock;
  readonly #real: Clock;
  readonly #options: Required<SchedulerOptions>;
  readonly #activity: JobActivity;
  readonly #held = new Set<HeldTimer>();
  #isResting = false;
  #wokenAt: number;

  constructor(real: Clock, options: SchedulerOptions = {}) {
    const defaults = { holdsBelowMs: Infinity, keepsLeases: false, heedsSlowScans: true };
    this.#options = { ...defaults, restingScanMs: RESTING_SCAN_MS, ...options };
    this.#real = real;
    this.#wokenAt = real.elapsed();
    this.#activity = new JobActivity(real, () => this.#resume());
    this.clock = this.clockOf(undefined);
  }

  get isResting(): boolean {
    return this.#isResting;
  }

  /** Returns the clock for one service, through which its jobs reach this scheduler. */
  clockOf(service: string | undefined): Clock {
    const real = this.#real;
    const jobOf = (kind: JobKind, name = service) => this.#jobOf(name === undefined ? undefined : { kind, name });
    return {
      now: () => real.now(),
      elapsed: () => real.elapsed(),
      after: (ms, task) => real.after(ms, task),
      sleep: (ms, signal) => real.sleep(ms, signal),
      scheduling: { keepsLeases: this.#options.keepsLeases, jobOf },
    };
  }

  /** Notes that there is work, and ends a rest of the whole process. */
  wakeProcess(): void {
    this.#wokenAt = this.#real.elapsed();
    if (!this.#isResting) return;
    this.#isResting = false;
    this.#resume();
  }

  wakeJob(job: JobId): void {
    this.#activity.wake(job);
  }

  /** Lets every job poll, unless the whole process rests. */
  wakeJobs(): void {
    this.#activity.wakeAll();
  }

  /** Lets the whole process rest, unless there has been work within the last `quietMs`. */
  restAfter(quietMs: number): void {
    this.#isResting ||= this.#real.elapsed() - this.#wokenAt >= quietMs;
  }

  /** Scans for work until it is stopped. Only meanwhile does anything rest. */
  watch(scans: WorkScan[], { hinted = [], onWork }: WatchOptions = {}): Stoppable {
    const stopping = new AbortController();
    this.#activity.letRest([...hinted, ...scans.flatMap(({ kinds }) => kinds)]);
    const run = async () => {
      while (!stopping.signal.aborted) {
        const pauseMs = await this.#scan(scans, onWork);
        await this.#real.sleep(pauseMs, stopping.signal);
        const furtherMs = this.#isResting ? this.#options.restingScanMs - pauseMs : 0;
        if (furtherMs > 0) await this.#real.sleep(furtherMs, stopping.signal);
      }
    };
    const running = run();
    return {
      stop: async () => {
        stopping.abort();
        await running;
        this.#activity.letRest([]);
        this.wakeProcess();
      },
    };
  }

  /** Scans once, and begins or ends a rest. @returns the least time until the next scan */
  async #scan(scans: WorkScan[], onWork: WatchOptions['onWork']): Promise<number> {
    const beganAt = this.#real.elapsed();
    let isSlow = false;
    const noteFailure = () => (this.#activity.noteScans(true), this.wakeProcess());
    const cancel = this.#real.after(SLOW_SCAN.fromMs, () => {
      isSlow = this.#options.heedsSlowScans;
      if (isSlow) noteFailure();
    });
    // A database that does not answer is reported by the services, so they must not rest then.
    const hasWork = await this.#findWork(scans, onWork).catch(noteFailure);
    cancel();
    if (isSlow) return SLOW_SCAN.pauseMs;
    if (hasWork !== undefined) this.#activity.noteScans(false);
    if (hasWork === false) this.restAfter(QUIET_MS);
    else this.wakeProcess();
    return Math.min(Math.max(QUIET_MS, PAUSES_PER_SCAN * (this.#real.elapsed() - beganAt)), RESTING_SCAN_MS);
  }

  /** Wakes the jobs that have work. @returns whether the process has any */
  async #findWork(scans: WorkScan[], onWork: WatchOptions['onWork']): Promise<boolean> {
    const soon = this.#real.now() + DUE_SOON_MS;
    const wake = async (scan: WorkScan) => {
      const findings = await scan.find(soon);
      for (const job of findings.flat()) this.#activity.wake(job);
      return findings.length > 0;
    };
    if ((await Promise.all(scans.map(wake))).includes(true)) return (onWork?.(), true);
    const isAboutToRest = !this.#isResting && this.#real.elapsed() - this.#wokenAt >= QUIET_MS;
    return isAboutToRest && (await Promise.all(scans.map(async (each) => each.hasWorkElsewhere?.()))).includes(true);
  }

  #jobOf(job: JobId | undefined): Job {
    return {
      after: (ms, task) => this.#after(ms, task, job),
      wake: () => job && this.#activity.wake(job),
      isAwake: () => !job || this.#activity.wasAwakeSince(job, this.#real.elapsed()),
    };
  }

  #after(ms: number, task: () => void, job: JobId | undefined): () => void {
    const resume = () => void (cancel = this.#real.after(Math.min(ms, RESUME_WITHIN_MS), task));
    const timer = { ms, setAt: this.#real.elapsed(), job, resume };
    let cancel = this.#real.after(ms, () => (this.#holds(timer) ? this.#held.add(timer) : task()));
    return () => {
      this.#held.delete(timer);
      cancel();
    };
  }

  /** A job runs if it has had work since its last run. So even a slow job sees the last change. */
  #holds({ ms, setAt, job }: HeldTimer): boolean {
    if (this.#isResting && ms < this.#options.holdsBelowMs) return true;
    return job !== undefined && !this.#activity.wasAwakeSince(job, setAt);
  }

  #resume(): void {
    for (const timer of this.#held) if (!this.#holds(timer) && this.#held.delete(timer)) timer.resume();
  }
}
