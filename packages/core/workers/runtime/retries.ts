import type { Random } from '@tradewind/chassis/random.ts';
import { readDuration } from '@tradewind/messages/duration.ts';
import { outcomeOfError, OutcomeError } from '@tradewind/tasks/command-handler.ts';
import { DEFAULT_RETRY, type RetryPolicy } from '@tradewind/tasks/port.ts';
import { retryDelay } from '@tradewind/tasks/routing.ts';
import { isWorthTrying, waitByAge } from '../../commands/runtime/retry-by-age.ts';
import { LONGEST_WAIT_MS, RetryAfter } from '../retries.ts';
import { RetryAfterOutage } from './errors.ts';

/** An outside that asks for no wait at all must not be called in a tight loop. */
const SHORTEST_WAIT_MS = 100;
/** A wait that seems to begin this far in the future was timed by a wrong clock. */
const MOST_SKEW_MS = 60_000;
/** Matches the reasons of failures in the runtime and its servers, which say nothing about a worker's provider. */
const OWN_FAILURE = /^(worker-unavailable|(store|tasks|log)-[a-z-]+|stream-conflict):/;

/** The wait before the next call for a command. It is part of the receipt, so it holds for every copy of the command. */
export interface Backoff {
  /** How many attempts have been used up. */
  failed: number;
  /** When the wait began, in epoch milliseconds. */
  at: number;
  waitMs: number;
  /** How many calls have met an outage, which uses up no attempt. */
  outages?: number;
  /** When the first attempt failed, in epoch milliseconds. */
  since?: number;
  /** When the copy was sent that has become a dead letter. If that copy comes again, it was redriven. */
  dead?: string;
}

/** A command, with the time at which its delivered copy was sent. */
type Copy = { id: string; time: string };

interface Circumstances {
  /** The worker's own retries. Without them, the queue counts the attempts too. */
  policy: RetryPolicy | undefined;
  /** Whether the worker declares no attempts. */
  hasNoAttemptLimit: boolean | undefined;
  copy: Copy;
  now: number;
  random: Random;
}

type Next = { error: OutcomeError; backoff: Backoff };

/** Returns the backoff that holds for a copy of its command. A redriven copy begins anew. */
export function backoffFor(backoff: Backoff | undefined, time: string): Backoff | undefined {
  return backoff?.dead === time ? undefined : backoff;
}

/**
 * Decides what follows a failed call. A worker's own retries are uncounted for the queue, whose policy cannot change once it
 * exists.
 * @returns the error to throw, and the receipt's next backoff; undefined if the error allows no retry.
 */
export function afterFailure(cause: unknown, before: Partial<Backoff>, given: Circumstances): Next | undefined {
  const outcome = outcomeOfError(cause);
  if (outcome.type !== 'retry') return undefined;
  const { now: at, random } = given;
  const again = (waitMs: number, counts?: Partial<Backoff>, uncounted = true) => ({
    error: new OutcomeError({ ...outcome, delayMs: waitMs, uncounted }, { cause }),
    backoff: { failed: 0, ...before, ...counts, at, waitMs },
  });
  const askedMs = askedWaitOf(cause, at);
  if (!Number.isNaN(askedMs)) return again(Math.min(Math.max(askedMs, SHORTEST_WAIT_MS), LONGEST_WAIT_MS));
  const { failed = 0, outages = 0, since = at } = before;
  if (outcome.uncounted)
    return again(Math.ceil(outcome.delayMs ?? retryDelay(DEFAULT_RETRY, outages + 1, random)), {
      outages: outages + 1,
    });
  return afterAttempt({ cause, reason: outcome.reason, failed: failed + 1, since, dead: before.dead }, given, again);
}

function afterAttempt(
  {
    cause,
    reason,
    failed,
    since,
    dead,
  }: { cause: unknown; reason: string; failed: number; since: number; dead?: string },
  { policy, hasNoAttemptLimit, copy, now, random }: Circumstances,
  again: (waitMs: number, counts: Partial<Backoff>, uncounted: boolean) => Next,
): Next {
  const retry = policy ?? DEFAULT_RETRY;
  if (hasNoAttemptLimit ? isWorthTrying(copy.id, now - since) : failed < retry.attempts)
    return again(Math.ceil(retryDelay(retry, failed, random)), { failed, since }, Boolean(hasNoAttemptLimit || policy));
  const declared = policy ? `attempt ${failed} of ${policy.attempts} failed: ` : '';
  return {
    error: new OutcomeError(
      { type: 'dead', reason: (hasNoAttemptLimit ? 'it has failed for a day: ' : declared) + reason, attempts: failed },
      { cause },
    ),
    backoff: { failed: 0, at: now, waitMs: 0, dead: dead ?? copy.time },
  };
}

/** Whether the error of a call suggests that the provider is down. One that names a wait is there, and is obeyed. */
export function blamesProvider(cause: unknown): boolean {
  const outcome = outcomeOfError(cause);
  if (outcome.type !== 'retry' || outcome.postponed) return false;
  if (cause instanceof RetryAfterOutage) return true;
  return !OWN_FAILURE.test(outcome.reason) && Number.isNaN(askedWaitOf(cause, 0));
}

/** @throws OutcomeError that sends the command back to its queue, if its wait is not over */
export function checkWaitIsOver({ at, waitMs }: Backoff, now: number): void {
  if (now < at + waitMs && at - now < MOST_SKEW_MS) throw postponed('its next attempt', at + waitMs - now);
}

/**
 * Returns the error that sends a command back to its queue, to wait for something whose end is not known. The wait grows with
 * the command's age, so a long backlog comes by only a few times.
 */
export function postponedFor(what: string, ageMs: number, random: Random): OutcomeError {
  return postponed(what, waitByAge(ageMs / 2, 500, random));
}

/** Returns the milliseconds that an error asks to wait, or NaN. */
function askedWaitOf(cause: unknown, now: number): number {
  return cause instanceof RetryAfter ? readWait(String(cause.wait).trim(), now) : NaN;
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
