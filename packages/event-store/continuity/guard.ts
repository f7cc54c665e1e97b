import { jobOf } from '@tradewind/chassis/scheduler/job.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { Outbox } from '../outbox.ts';
import { storeErrors, type EventStore } from '../port.ts';
import { examine, type Agreed, type Examination, type ExaminedPorts } from './examine.ts';
import { decideHold, isMismatch, prevailing, type Finding, type Hold, type OnLogMismatch } from './finding.ts';
import { withTopicGrace } from './topic-grace.ts';
import { Publications } from './publications.ts';
import { logExamination, registerFindingMetrics } from './report.ts';

/**
 * The period in which a process uses its database without a restart or restore of that database. Whatever the process
 * has cached from the store is valid for one session only.
 */
export interface Session {
  run: string;
  store: EventStore & Outbox;
}

type State = { type: 'serving'; session: Session } | { type: 'checking' } | { type: 'held'; hold: Hold };

const USUAL_INTERVAL_MS = 10_000;
const WARY_INTERVAL_MS = 1_000;
/** The interval between checks while the database or the log does not answer. */
const RETRY_INTERVAL_MS = 200;
/**
 * After a restart or restore of the database, checks stay frequent and thorough for this long: another process may
 * still be publishing events that it read before the change.
 */
const WARY_MS = 30_000;

/**
 * Lets a service use its database only while the database agrees with the log. The two are compared at the start,
 * before the first call after a restart or restore of the database, and at an interval.
 */
export class ContinuityGuard {
  readonly publications = new Publications(() => this.#checkSoon());
  readonly #ports: ExaminedPorts;
  readonly #runtime: ServiceRuntime;
  readonly #setting: OnLogMismatch;
  readonly #listeners = new Set<() => void>();
  #state: State = { type: 'held', hold: 'store-unchecked' };
  #finding: Finding | undefined;
  #agreed: Agreed = { run: undefined, revision: 0 };
  #waryUntil: number | undefined;
  #epoch = 0;
  /** The newest check. The result of an older one no longer counts. */
  #checking: Promise<void> | undefined;
  #cancelNext: (() => void) | undefined;
  #isRunning = false;

  constructor(ports: ExaminedPorts, runtime: ServiceRuntime, setting: OnLogMismatch) {
    this.#ports = { ...ports, log: withTopicGrace(ports.log, runtime.clock) };
    this.#runtime = runtime;
    this.#setting = setting;
    registerFindingMetrics(runtime.metrics, () => this.#finding);
  }

  /** The current session; undefined while the service refuses work or a new database is being checked. */
  get session(): Session | undefined {
    return this.#state.type === 'serving' ? this.#state.session : undefined;
  }

  get hold(): Hold | undefined {
    return this.#state.type === 'held' ? this.#state.hold : undefined;
  }

  /** The number of sessions that have ended. */
  get epoch(): number {
    return this.#epoch;
  }

  /** Makes the first check. It never rejects: see `hold`. */
  start(): Promise<void> {
    this.#isRunning = true;
    this.#enter({ type: 'checking' });
    return this.#check();
  }

  /** Ends the periodic checks, without waiting for a server. */
  stop(): void {
    this.#isRunning = false;
    this.#cancelNext?.();
  }

  /**
   * Calls `listener` when a session begins or ends, or the reason for refusing work changes.
   * @returns a function that unsubscribes
   */
  watch(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /**
   * Returns the session, after the check of a new database if one is under way.
   * @throws CodedError whose code is the reason why the service refuses work
   */
  async admit(): Promise<Session> {
    while (this.#state.type === 'checking') await this.#checking;
    if (this.#state.type === 'serving') return this.#state.session;
    throw storeErrors.error(this.#state.hold);
  }

  /** Ends a session because one of its calls found the database restarted or replaced, and begins a new check. */
  end(session: Session): void {
    if (session !== this.session) return;
    this.#enter({ type: 'checking' });
    void this.#check();
  }

  /** Begins the next periodic check now, unless one is under way. */
  #checkSoon(): void {
    if (this.#isRunning && this.#cancelNext) void this.#check();
  }

  #check(): Promise<void> {
    const { clock, logger } = this.#runtime;
    this.#cancelNext?.();
    this.#cancelNext = undefined;
    const beganAt = clock.elapsed();
    const { inFlight: publishing, marks: published } = this.publications;
    const isWary = this.#waryUntil !== undefined;
    const checking = examine(this.#ports, { now: clock.now(), agreed: this.#agreed, isWary, publishing, published })
      .catch((err: unknown): undefined => {
        // A stop does not wait for the check, which then fails on the closed connections.
        if (this.#isRunning) logger.debug({ err }, 'the database cannot be compared with the log yet');
      })
      .then((examination) => {
        if (this.#checking !== checking) return;
        if (examination) this.#conclude(examination, beganAt);
        else if (this.#state.type === 'checking') this.#enter({ type: 'held', hold: 'store-unavailable' });
        if (this.#isRunning) this.#checkLater();
      });
    return (this.#checking = checking);
  }

  #checkLater(): void {
    const { clock } = this.#runtime;
    // Only the usual check is a job. A pod would let a quicker one rest, and then not notice that a recovery holds it.
    const soonerMs = this.#interval() ?? this.#ports.continuity.checkEveryMs;
    this.#cancelNext = (soonerMs ? clock : jobOf(clock)).after(soonerMs ?? USUAL_INTERVAL_MS, () => void this.#check());
  }

  #conclude(examination: Examination, beganAt: number): void {
    const { run, change } = examination;
    const finding = prevailing(this.#finding, examination.finding);
    logExamination(this.#runtime.logger, this.#finding, { ...examination, finding }, this.#ports);
    this.#finding = finding;
    const { releasedAt } = this.#agreed;
    this.#remember(examination, beganAt);
    const hold = decideHold(finding, this.#setting);
    if (hold) {
      if (hold !== this.hold) this.#enter({ type: 'held', hold });
    } else if (run !== this.session?.run || change === 'went-back' || releasedAt !== this.#agreed.releasedAt)
      this.#enter({ type: 'serving', session: { run, store: this.#ports.continuity.bind(run) } });
  }

  #remember({ finding, run, revision, releasedAt, change }: Examination, beganAt: number): void {
    if (isMismatch(finding.type) || change !== 'none') this.publications.forgetMarks();
    if (isMismatch(finding.type)) this.#agreed = { ...this.#agreed, run: undefined };
    if (finding.type !== 'agreement') return;
    this.#agreed = { run, revision, releasedAt };
    if (change !== 'none') this.#waryUntil = this.#runtime.clock.elapsed() + WARY_MS;
    else if (beganAt >= (this.#waryUntil ?? Infinity)) this.#waryUntil = undefined;
  }

  /** Returns the time until the next check, if that is urgent. */
  #interval(): number | undefined {
    const { hold } = this;
    if (hold) return isMismatch(hold) ? WARY_INTERVAL_MS : RETRY_INTERVAL_MS;
    const isWary = this.#waryUntil !== undefined && this.#finding?.type === 'agreement';
    return isWary || this.#finding?.type === 'same-database' ? WARY_INTERVAL_MS : undefined;
  }

  #enter(state: State): void {
    if (this.session) this.#epoch += 1;
    this.#state = state;
    for (const listener of this.#listeners) listener();
  }
}
