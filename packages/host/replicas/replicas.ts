import type { Clock } from '@tradewind/chassis/clock.ts';
import { SharedWakeup } from '@tradewind/chassis/hints/shared-wakeup.ts';
import { startJob, type RunningJob } from '@tradewind/chassis/scheduler/job.ts';
import { Scheduler } from '@tradewind/chassis/scheduler/scheduler.ts';
import { localWakeup, type Wakeup } from '@tradewind/chassis/wakeup.ts';
import { JobSignals, WAKE_WITHIN_MS } from './job-signals.ts';
import type { ReplicaSession } from './port.ts';

/** The time between two polls for the processes that are present. */
const POLL_EVERY_MS = 250;
/** The other processes are told at most this often that this one is awake. */
const MENTION_EVERY_MS = 500;
/** After waking the other processes, a start waits this long until they have renewed their leases and their roster entries. */
const PEERS_WAKE_WITHIN_MS = 750;

/**
 * Keeps this process in step with the others that run the same services on one database. They rest and wake together, pass hints
 * on, and take over from one whose session has ended. It outlives the services, which may stop and start anew.
 */
export class Replicas {
  /** The name under which this process holds its leases. */
  readonly holder: string;
  readonly scheduler: Scheduler;
  readonly #session: ReplicaSession;
  readonly #clock: Clock;
  readonly #jobs: JobSignals;
  readonly #events = localWakeup();
  #peers: string[] = [];
  #mentionedAt = -Infinity;
  #releaseLeases: ((holder: string) => Promise<unknown>) | undefined;

  constructor(session: ReplicaSession, holder: string, clock: Clock) {
    this.holder = holder;
    // A slow scan must not end the rest: a process that woke up alone would take the resting ones for dead.
    this.scheduler = new Scheduler(clock, { heedsSlowScans: false });
    this.#session = session;
    this.#clock = clock;
    this.#jobs = new JobSignals(session, this.scheduler, holder);
    session.on('awake', () => {
      // All processes have heard this notice, so this one need not repeat it.
      this.#mentionedAt = clock.elapsed();
      this.scheduler.wakeProcess();
    });
    session.on('lost', () => this.scheduler.wakeProcess());
  }

  /** The other processes that the last poll has found. */
  get peers(): string[] {
    return this.#peers;
  }

  /** Whether the services of this process run. */
  get isServing(): boolean {
    return this.#releaseLeases !== undefined;
  }

  /**
   * Starts the job that finds out which processes are present. It rests with the whole process, and the scan for work then
   * does its work too.
   * @param poll asks the database, and calls `notePresent`
   */
  startPolling(poll: () => Promise<unknown>): RunningJob {
    return startJob(this.scheduler.clock, {
      everyMs: POLL_EVERY_MS,
      run: () => {
        // Services that start would take resting processes for dead.
        if (!this.isServing) this.wake();
        return poll();
      },
      onError: () => this.scheduler.wakeProcess(),
    });
  }

  /**
   * Notes the processes that are present, and takes over from those that have gone. One that has only lost its session is
   * fenced by the epochs of its leases, as after a hang.
   */
  notePresent(present: string[], { mayTakeOver }: { mayTakeOver: boolean }): void {
    const before = this.#peers;
    this.#peers = present.filter((holder) => holder !== this.holder);
    const gone = before.filter((holder) => !present.includes(holder));
    if (gone.length > 0 || this.#peers.length !== before.length) this.#events.wake('peers');
    // If the release fails, the leases expire by themselves.
    for (const holder of mayTakeOver ? gone : []) this.#releaseLeases?.(holder).catch(() => undefined);
    this.#jobs.review(this.#peers, this.isServing);
  }

  /**
   * Notes that there is work, and wakes all processes: those that went on resting would be taken for dead.
   * @param service wakes the jobs of that service in the other processes too
   */
  wake(service?: string): void {
    // The processes rest together, so only the end of a rest is urgent.
    const mayWaitMs = this.scheduler.isResting ? 0 : WAKE_WITHIN_MS;
    this.scheduler.wakeProcess();
    if (service !== undefined) this.#jobs.wake(service);
    if (this.#clock.elapsed() - this.#mentionedAt < MENTION_EVERY_MS) return;
    this.#mentionedAt = this.#clock.elapsed();
    this.#session.mention('awake', mayWaitMs);
  }

  /** Wakes the other processes for a start. @returns a function that waits until they have renewed their leases */
  async announceStart(): Promise<() => Promise<void>> {
    await this.#session.announce('awake');
    const awakeAt = this.#clock.elapsed() + PEERS_WAKE_WITHIN_MS;
    return async () => (this.#session.hasPeers ? this.#clock.sleep(awakeAt - this.#clock.elapsed()) : undefined);
  }

  /**
   * Says that the services run, until the result is called.
   * @param releaseLeases frees the leases of a process whose session has ended, before those expire
   */
  serve(releaseLeases: (holder: string) => Promise<unknown>): () => void {
    this.#releaseLeases = releaseLeases;
    return () => (this.#releaseLeases = undefined);
  }

  /** Lets the hints of the services reach those who wait in other processes, until `close` is called. */
  shareHints(local: Wakeup): { hints: Wakeup; close(): Promise<void> } {
    const channel = this.#session.channel('hints', (message) => hints.receive(message));
    const peers = { self: this.holder, present: () => this.#peers, send: (message: string) => channel.send([message]) };
    const hints: SharedWakeup = new SharedWakeup(local, this.#clock, peers);
    const reset = () => hints.reset();
    const unlistens = [this.#session.on('lost', reset), this.#events.listen('peers', reset)];
    return { hints, close: () => (unlistens.forEach((unlisten) => unlisten()), channel.close()) };
  }
}
