/** The deadline, abort signal and priority of one call, which the policies read. */
export interface Call {
  /** The time, on `Clock.now`, after which the result is no longer wanted. */
  deadline: number;
  /** Aborts when the caller stops waiting for the result. */
  signal?: AbortSignal;
  /** Calls of a lower priority are shed first. Default 0. */
  priority?: number;
}

export type Operation<T> = (call: Call) => Promise<T>;

/** The settled result of an operation, which the policies classify. */
export type Outcome<T = unknown> = PromiseSettledResult<T>;

/** Runs an operation, passes its outcome to `next`, and returns what that returns. It never throws. */
export function settle<T, Result>(
  operation: Operation<T>,
  call: Call,
  next: (outcome: Outcome<T>) => Result | Promise<Result>,
): Promise<Result> {
  return begin(operation, call).then(
    (value) => next({ status: 'fulfilled', value }),
    (reason: unknown) => next({ status: 'rejected', reason }),
  );
}

function begin<T>(operation: Operation<T>, call: Call): Promise<T> {
  try {
    return operation(call);
  } catch (reason) {
    return Promise.reject(reason as Error);
  }
}

export function resultOf<T>(outcome: Outcome<T>): T {
  if (outcome.status === 'rejected') throw outcome.reason;
  return outcome.value;
}

export function isRejected({ status }: Outcome): boolean {
  return status === 'rejected';
}

/** A resilience policy, which may delay, repeat, time out or refuse an operation. */
export interface Policy {
  run<T>(operation: Operation<T>, call: Call): Promise<T>;
}

/** Combines several policies into one. The first is the outermost: it sees a call first, and its result last. */
export function compose(...policies: Policy[]): Policy {
  return policies.reduceRight((inner, outer) => ({
    run: (operation, call) => outer.run((next) => inner.run(operation, next), call),
  }));
}
