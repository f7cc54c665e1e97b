/** Port for time: the system clock in real topologies, virtual time in the simulation. */
export interface Clock {
  /** Returns the current time in milliseconds since the epoch. */
  now(): number;
  /**
   * Monotonic milliseconds: a change of the system clock does not affect them. For timeouts and leases within a
   * process.
   */
  elapsed(): number;
  /** Resolves after `ms`, or as soon as `signal` aborts; never rejects. */
  sleep(ms: number, signal?: AbortSignal): Promise<void>;
  /** Runs `task` once after `ms`; the returned function cancels it. */
  after(ms: number, task: () => void): () => void;
  /** Leads to the `Scheduler` of this process, if it has one. A background job reaches it through `startJob`. */
  scheduling?: Scheduling | undefined;
}

/** The kinds of jobs that rest by themselves. `service` stands for all jobs of a service that name no other kind. */
export type JobKind =
  | 'service'
  | 'roster'
  | 'outbox-log'
  | 'outbox-tasks'
  | 'timers'
  | 'parking'
  | 'group'
  | 'records'
  | 'queue'
  | 'backlog'
  | 'dead-letters';

/** A background job as the scheduler knows it. Its timers are held back while it has no work. */
export interface Job extends Pick<Clock, 'after'> {
  /** Notes that the job has work. */
  wake(): void;
  /** Whether a poll may find something. */
  isAwake(): boolean;
}

/** What the jobs of one service, or those of the brokers, see of the scheduler. */
export interface Scheduling {
  /** Whether a relay renews its lease while it rests. */
  readonly keepsLeases: boolean;
  /** @param name Default: the service whose clock this is */
  jobOf(kind: JobKind, name?: string): Job;
}

/** Implements `Clock.sleep` by a function that sets timers. */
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
