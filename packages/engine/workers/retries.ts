import type { Random } from '@tradewind/chassis/random.ts';
import { readDuration } from '@tradewind/messages/duration.ts';
import { outcomeOfError, OutcomeError } from '@tradewind/tasks/command-handler.ts';
import { DEFAULT_RETRY, type RetryPolicy } from '@tradewind/tasks/port.ts';
import { retryDelay } from '@tradewind/tasks/routing.ts';
import { LONGEST_WAIT_MS, RetryAfter } from '@tradewind/declaration/workers/retries.ts';

/** An outside that asks for no wait at all must not be called in a tight loop. */
const SHORTEST_WAIT_MS = 100;
/** A wait that seems to begin this far in the future was timed by a wrong clock. */
const MOST_SKEW_MS = 60_000;

/** The wait before the next call for a command. It is part of the receipt, so it holds for every copy of the command. */
export interface Backoff {
  /** How many attempts have been used up. */
  failed: number;
  /** When the wait began, in epoch milliseconds. */
  at: number;
  waitMs: number;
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
