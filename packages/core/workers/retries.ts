import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { toMilliseconds, type Duration } from '@tradewind/messages/duration.ts';
import { DEFAULT_RETRY, type RetryPolicy } from '@tradewind/tasks/port.ts';

export const LONGEST_WAIT_MS = 86_400_000;

/** The retries of a worker as they are declared. */
export interface Retries {
  /** How many calls may fail until the command is a dead letter. By default a saga's command has no limit, and any other a day. */
  attempts?: number;
  /** The wait after the first failure. It doubles with each further one. Default `200ms`. */
  wait?: Duration;
  /** The longest wait. Default: `30s`, or `wait` if that is longer. */
  maxWait?: Duration;
}

interface FailureOptions extends ErrorOptions {
  /**
   * Says that the call has certainly changed nothing, as when its request was turned away. If all calls of a command say so, a
   * cancellation withdraws it. Otherwise the command is run to its end, and is then undone.
   */
  effect?: 'none' | undefined;
}

/** A worker throws this to have its command tried again later. That uses up no attempt. */
export class RetryAfter extends Error {
  override readonly name: string = 'RetryAfter';
  readonly wait: string | null | undefined;
  readonly effect: FailureOptions['effect'];
  readonly holds: 'key' | 'worker' | undefined;

  /**
   * @param wait a duration such as `30s`, or the value of a `Retry-After` header: seconds or a date. A time in epoch
   * seconds or milliseconds is a date too. Anything else makes this an ordinary failure.
   * @param options with `holds`, the other commands of its key in `limits.each` wait too, or all of its worker.
   */
  constructor(wait: string | null | undefined, options?: FailureOptions & { holds?: 'key' | 'worker' | undefined }) {
    super(`the worker asks to be tried again ${describeWait(wait)}`, options);
    this.wait = wait;
    this.effect = options?.effect;
    this.holds = options?.holds;
  }
}

function describeWait(wait: RetryAfter['wait']): string {
  return wait ? `after ${wait}${/^\d{1,9}$/.test(wait) ? ' s' : ''}` : 'later';
}

/** A worker throws this in the place of an ordinary error, to say what it knows about the failure. */
export class CallFailure extends Error {
  override readonly name: string = 'CallFailure';
  readonly effect: FailureOptions['effect'];
  readonly permanent: boolean;

  /** @param options with `permanent`, no retry can help, so the command becomes a dead letter at once. */
  constructor(message: string, options?: FailureOptions & { permanent?: boolean | undefined }) {
    super(message, options);
    this.effect = options?.effect;
    this.permanent = options?.permanent === true;
  }
}

/** @throws CodedError `declaration-invalid` */
export function toRetryPolicy({ attempts = DEFAULT_RETRY.attempts, wait, maxWait }: Retries, worker: string) {
  const read = (duration: Duration | undefined, usualMs: number) =>
    duration === undefined ? usualMs : toMilliseconds(duration, `a wait of the worker ${worker}`);
  const delayMs = read(wait, DEFAULT_RETRY.delayMs);
  const maxDelayMs = read(maxWait, Math.max(delayMs, DEFAULT_RETRY.maxDelayMs));
  if (!(attempts >= 1) || Math.floor(attempts) !== attempts)
    refuseDeclaration(`the attempts of the worker ${worker} are ${attempts}: write a whole number from 1 on`);
  if (maxDelayMs > LONGEST_WAIT_MS || (wait !== undefined && delayMs > maxDelayMs))
    refuseDeclaration(`the retries of the worker ${worker} need a wait up to maxWait, and a maxWait up to 1d`);
  return { ...DEFAULT_RETRY, attempts, delayMs, maxDelayMs } satisfies RetryPolicy;
}
