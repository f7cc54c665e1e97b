/** A call of one service by another, as the simulated network saw it. Times are in ms. */
export interface ObservedCall {
  readonly id: number;
  readonly service: string;
  /** It may be sent again though it may have arrived. */
  readonly repeatable: boolean;
  readonly deadline: number;
  /** The caller's clock was this far ahead when it called, so it gives up that much sooner. */
  readonly aheadMs?: number;
  readonly attempts: ObservedAttempt[];
  returned: boolean;
}

/** A request on its way to one replica. */
export interface ObservedAttempt {
  readonly origin: string;
  /** What its sender was told; undefined while it waits. */
  end: AttemptEnd | undefined;
  /** Of its answer, if it got one. */
  status?: number;
}

/** `refused`: it has certainly not arrived; `given-up`: its sender closed the connection. */
export type AttemptEnd = 'answered' | 'refused' | 'broken' | 'silent' | 'given-up';

/** How a call ended for the one who made it. `unavailable`: by an answer that says so; `error`: by a status of 500; `not-made`: a policy refused it. */
export type CallEnd = 'answered' | 'unavailable' | 'error' | 'failed' | 'not-made';

/** Keeps one invariant of the calls from one process to one service. What a method returns is a breach. */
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
