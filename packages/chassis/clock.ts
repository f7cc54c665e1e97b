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
  polling?: Clock & { keepsLeases?: boolean };
}

/** Returns the clock for a poll or a heartbeat, whose timers may be late for as long as the system has nothing to do. */
export function pollingClock(clock: Clock): Clock {
  return clock.polling ?? clock;
}
