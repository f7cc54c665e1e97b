import type { Random } from '@tradewind/chassis/random.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { readDuration, toMilliseconds, type Duration } from '@tradewind/messages/duration.ts';
import { outcomeOfError, OutcomeError } from '@tradewind/tasks/command-handler.ts';
import { DEFAULT_RETRY, type RetryPolicy } from '@tradewind/tasks/port.ts';
import { retryDelay } from '@tradewind/tasks/routing.ts';

const LONGEST_WAIT_MS = 86_400_000;
/** An outside that asks for no wait at all must not be called in a tight loop. */
const SHORTEST_WAIT_MS = 100;
/** A wait that seems to begin this far in the future was timed by a wrong clock. */
const MOST_SKEW_MS = 60_000;

/** The retries of a worker as they are declared. */
export interface Retries {
  /** How many calls may fail until the command is a dead letter. Default 8. */
  attempts?: number;
  /** The wait after the first failure. It doubles with each further one. Default `200ms`. */
  wait?: Duration;
  /** The longest wait. Default: `30s`, or `wait` if that is longer. */
  maxWait?: Duration;
}

/** A worker throws this to have its command tried again later. That uses up no attempt. */
export class RetryAfter extends Error {
  override readonly name: string = 'RetryAfter';
  readonly wait: string | null | undefined;

  /**
   * @param wait a duration such as `30s`, or the value of a `Retry-After` header: seconds or a date. A time in epoch
   * seconds or milliseconds is a date too. Anything else makes this an ordinary failure.
   */
  constructor(wait: string | null | undefined, options?: ErrorOptions) {
    super(`the worker asks to be tried again after ${wait}`, options);
    this.wait = wait;
  }
}

/** The wait before the next call for a command. It is part of the receipt, so it holds for every copy of the command. */
export interface Backoff {
  /** How many attempts have been used up. */
  failed: number;
  /** When the wait began, in epoch milliseconds. */
  at: number;
  waitMs: number;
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

/**
 * Decides what follows a failed call. The retries are uncounted for the queue, whose policy cannot change once it exists.
 * @returns the error to throw, and the receipt's next backoff; undefined if the policy of the queue applies.
 */
export function afterFailure(
  cause: unknown,
  { failed: before = 0 }: Partial<Backoff>,
  { policy, now: at, random }: { policy: RetryPolicy | undefined; now: number; random: Random },
): { error: OutcomeError; backoff: Backoff | undefined } | undefined {
  const outcome = outcomeOfError(cause);
  if (outcome.type !== 'retry') return undefined;
  const again = (failed: number, waitMs: number) => ({
    error: new OutcomeError({ ...outcome, delayMs: waitMs, uncounted: true }, { cause }),
    backoff: { failed, at, waitMs },
  });
  const askedMs = cause instanceof RetryAfter ? readWait(String(cause.wait).trim(), at) : NaN;
  if (!Number.isNaN(askedMs)) return again(before, Math.min(Math.max(askedMs, SHORTEST_WAIT_MS), LONGEST_WAIT_MS));
  if (!policy || outcome.uncounted) return undefined;
  const failed = before + 1;
  if (failed < policy.attempts) return again(failed, Math.ceil(retryDelay(policy, failed, random)));
  const reason = `attempt ${failed} of ${policy.attempts} failed: ${outcome.reason}`;
  return { error: new OutcomeError({ type: 'dead', reason }, { cause }), backoff: undefined };
}

/** @throws OutcomeError that sends the command back to its queue, if its wait is not over */
export function checkWaitIsOver({ at, waitMs }: Backoff, now: number): void {
  if (now < at + waitMs && at - now < MOST_SKEW_MS) throw postponed('its next attempt', at + waitMs - now);
}

/**
 * Returns the error that sends a command back to its queue, to wait for a limit. The wait grows with the command's age,
 * so a long backlog comes by only a few times.
 */
export function postponedForLimit(ageMs: number, random: Random): OutcomeError {
  const longestMs = Math.min(Math.max(ageMs / 2 || 0, 500), DEFAULT_RETRY.maxDelayMs);
  return postponed('a limit of its worker', Math.ceil(longestMs * (0.5 + random.next() / 2)));
}

function postponed(what: string, delayMs: number): OutcomeError {
  const reason = `the command waits for ${what}`;
  return new OutcomeError({ type: 'retry', reason, delayMs, uncounted: true, postponed: true });
}

/** Returns milliseconds, or NaN for a text that is no wait. */
function readWait(text: string, now: number): number {
  // Headers such as `X-RateLimit-Reset` give a time in epoch seconds or milliseconds. No wait has that many digits.
  if (/^\d{10}(\.\d+)?$/.test(text)) return Math.ceil(1_000 * Number(text)) - now;
  if (/^\d{13}$/.test(text)) return Number(text) - now;
  return readDuration(text) ?? readDuration(`${text}s`) ?? (/\d\d:\d\d/.test(text) ? readDate(text) - now : NaN);
}

/** A date of HTTP is in UTC even if it names no zone, where `Date` would take the zone of the process. */
function readDate(text: string): number {
  return Date.parse(/:\d\d(\.\d+)?( \d{4})?$/.test(text) && !/[+-]\d\d:\d\d$/.test(text) ? `${text}Z` : text);
}
