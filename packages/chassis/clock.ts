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
  /** The clock for polls and heartbeats, if this process can hold them back while there is nothing to do: see `Rest`. */
  polling?: Clock & { keepsLeases?: boolean; partOf?(kind: PartKind, name?: string): RestingPart };
}

/** The kinds of parts that rest by themselves. A `service` stands for all polls of a service that name no other part. */
export type PartKind =
  | 'service'
  | 'roster'
  | 'outbox-log'
  | 'outbox-tasks'
  | 'timers'
  | 'parking'
  | 'group'
  | 'records'
  | 'queue'
  | 'dead-letters';

/** A part of a process, such as the timers of one service, whose polls are held back while it has no work. */
export interface RestingPart {
  /** The clock for the part's polls and heartbeats. */
  clock: Clock;
  /** Notes that the part has work. */
  stir(): void;
  /** Whether a poll may find something. */
  isAwake(): boolean;
}

/** Returns the clock for a poll or a heartbeat, whose timers may be late for as long as the system has nothing to do. */
export function pollingClock(clock: Clock): Clock {
  return clock.polling ?? clock;
}

/**
 * Returns a part of this process. Where nothing rests, it is always awake.
 * @param name Default: the service whose clock this is
 */
export function restingPart(clock: Clock, kind: PartKind, name?: string): RestingPart {
  return (
    clock.polling?.partOf?.(kind, name) ?? { clock: pollingClock(clock), stir: () => undefined, isAwake: () => true }
  );
}
