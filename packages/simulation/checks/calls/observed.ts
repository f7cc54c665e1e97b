/** A call of one service by another, as the simulated network saw it. Times are in ms. */
export interface ObservedCall {
  readonly id: number;
  readonly service: string;
  /** Whether the call may be sent again even if an earlier attempt may have arrived. */
  readonly repeatable: boolean;
  readonly deadline: number;
  /** The caller's clock was this far ahead when it called, so it gives up that much sooner. */
  aheadMs?: number;
  readonly attempts: ObservedAttempt[];
  returned: boolean;
}

/** A request on its way to one replica. */
export interface ObservedAttempt {
  readonly origin: string;
  /** How the attempt ended for its sender; undefined while it is pending. */
  end: AttemptEnd | undefined;
  /** The HTTP status of the response, if one came. */
  status?: number;
}

/** How an attempt ended. `refused`: it certainly did not arrive; `given-up`: its sender closed the connection. */
export type AttemptEnd = 'answered' | 'refused' | 'broken' | 'silent' | 'given-up';

/**
 * How a call ended for its caller. `unavailable`: status 502 to 504; `error`: status 500; `not-made`: a policy refused
 * it.
 */
export type CallEnd = 'answered' | 'unavailable' | 'error' | 'failed' | 'not-made';

/** Checks one invariant of the calls from one process to one service. A method returns text to report a breach. */
export interface CallRule {
  readonly invariant: string;
  called?(call: ObservedCall, now: number): string | undefined;
  sent?(call: ObservedCall, attempt: ObservedAttempt, now: number): string | undefined;
  returned?(call: ObservedCall, end: CallEnd, now: number): string | undefined;
}

/** Whether an attempt may have had an effect, as far as its sender can know. */
export function mayHaveArrived({ end }: ObservedAttempt): boolean {
  return end !== 'refused';
}
