import { errorWithCauses } from '@tradewind/chassis/error-causes.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import { readDuration } from '@tradewind/messages/duration.ts';
import { outcomeOfError, OutcomeError } from '@tradewind/tasks/command-handler.ts';
import { DEFAULT_RETRY, type RetryPolicy } from '@tradewind/tasks/port.ts';
import { retryDelay } from '@tradewind/tasks/routing.ts';
import { waitFor, type Retry } from '../../commands/runtime/backlog/turn.ts';
import { isWorthTrying } from '../../commands/runtime/retry-by-age.ts';
import { CallFailure, LONGEST_WAIT_MS, RetryAfter } from '../retries.ts';
import { RetryAfterOutage } from './errors.ts';

/** An outside that asks for no wait at all must not be called in a tight loop. */
const SHORTEST_WAIT_MS = 100;
/** A command that is turned away again waits at least this share of what it has waited so far, up to its longest backoff. */
const LEAST_SHARE_OF_WAITED = 1 / 4;
/** A wait that seems to begin this far in the future was timed by a wrong clock. */
const MOST_SKEW_MS = 60_000;

/** The wait before the next call for a command. It is part of the receipt, so it holds for every copy of the command. */
export interface Backoff {
  /** How many attempts have been used up. */
  failed: number;
  /** When the wait began, in epoch milliseconds. */
  at: number;
  waitMs: number;
  /** How many calls have met an outage, which uses up no attempt. */
  outages?: number;
  /** The sum of the waits after a `RetryAfter`. */
  waitedMs?: number;
  /** When the first attempt failed, in epoch milliseconds. */
  since?: number;
  /** When the copy was sent that has become a dead letter. If that copy comes again, it was redriven. */
  dead?: string;
  /** Set if that copy's call has said that it can never succeed. */
  isPermanent?: true | undefined;
}

/** A command, with the time at which its delivered copy was sent. */
type Copy = { id: string; time: string };

interface Circumstances {
  /** The worker's own retries. Without them, the queue counts the attempts too. */
  policy: RetryPolicy | undefined;
  /** Whether the worker declares no attempts. */
  hasNoAttemptLimit: boolean | undefined;
  /** Whether later commands wait for this one. */
  holdsOthers?: boolean | undefined;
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
  const outcome = outcomeOfError(withHold(cause));
  if (outcome.type !== 'retry') return undefined;
  const { now: at, random, copy } = given;
  const again = (waitMs: number, counts?: Partial<Backoff>, uncounted = true) => ({
    error: new OutcomeError({ ...outcome, delayMs: waitMs, uncounted }, { cause }),
    backoff: { failed: 0, ...before, isPermanent: undefined, ...counts, at, waitMs },
  });
  const { waitedMs = 0 } = before;
  const obeying = obeyProvider(cause, at, { waitedMs, policy: given.policy });
  if (obeying.error)
    return {
      error: obeying.error,
      backoff: {
        ...again(obeying.waitMs, { waitedMs: waitedMs + obeying.waitMs }).backoff,
        ...(obeying.isPermanent && markPermanent(before, copy)),
      },
    };
  const { failed = 0, outages = 0, since = at } = before;
  if (outcome.uncounted)
    return again(Math.ceil(outcome.delayMs ?? retryDelay(DEFAULT_RETRY, outages + 1, random)), {
      outages: outages + 1,
    });
  return afterAttempt({ cause, reason: outcome.reason, failed: failed + 1, since, dead: before.dead }, given, again);
}

function markPermanent({ dead }: Partial<Backoff>, copy: Copy): Partial<Backoff> {
  return { dead: dead ?? copy.time, isPermanent: true };
}

function afterAttempt(
  {
    cause,
    reason,
    failed,
    since,
    dead,
  }: { cause: unknown; reason: string; failed: number; since: number; dead?: string },
  { policy, hasNoAttemptLimit, holdsOthers, copy, now, random }: Circumstances,
  again: (waitMs: number, counts: Partial<Backoff>, uncounted: boolean) => Next,
): Next {
  const retry = policy ?? DEFAULT_RETRY;
  if (hasNoAttemptLimit ? isWorthTrying(copy.id, now - since, holdsOthers) : failed < retry.attempts)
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

/** Returns the outcome that a call's error asks for, if it is a `RetryAfter` with a wait, or a permanent failure. */
export function obeyProvider(
  cause: unknown,
  now: number,
  past: { waitedMs: number; policy?: RetryPolicy | undefined },
): { error?: OutcomeError; waitMs: number; isPermanent?: true } {
  const reason = () => errorWithCauses(cause);
  if (cause instanceof CallFailure && cause.permanent) {
    const error = new OutcomeError({ type: 'dead', reason: `it can never succeed: ${reason()}` }, { cause });
    return { error, waitMs: 0, isPermanent: true };
  }
  const askedMs = cause instanceof RetryAfter ? readWait(String(cause.wait).trim(), now) : NaN;
  if (Number.isNaN(askedMs)) return { waitMs: 0 };
  const holdsMs = Math.min(Math.max(askedMs, SHORTEST_WAIT_MS), LONGEST_WAIT_MS);
  const { maxDelayMs } = past.policy ?? DEFAULT_RETRY;
  const waitMs = Math.max(holdsMs, Math.min(Math.ceil(past.waitedMs * LEAST_SHARE_OF_WAITED), maxDelayMs));
  const waitsFor = cause instanceof RetryAfterOutage ? 'retry' : 'provider';
  const { holds } = cause as RetryAfter;
  const outcome: Retry = {
    type: 'retry',
    reason: reason(),
    delayMs: waitMs,
    uncounted: true,
    waitsFor,
    holds,
    holdsMs,
  };
  return { error: new OutcomeError(outcome, { cause }), waitMs };
}

/** A `RetryAfter` without a readable wait is an ordinary failure. What it holds back waits for as long as its command does. */
export function withHold(cause: unknown): unknown {
  if (!(cause instanceof RetryAfter) || !cause.holds) return cause;
  const outcome: Retry = { type: 'retry', reason: errorWithCauses(cause), holds: cause.holds };
  return new OutcomeError(outcome, { cause });
}

export function hadNoEffect(cause: unknown): boolean {
  return (cause instanceof RetryAfter || cause instanceof CallFailure) && cause.effect === 'none';
}

/** Whether the copies of a dead letter get no call. After a day one does, in case the dead letter was archived. */
export function isHopeless({ isPermanent, at }: Backoff, now: number): boolean {
  return isPermanent === true && Math.abs(now - at) < LONGEST_WAIT_MS;
}

/** @throws OutcomeError that lets the command wait, if its wait is not over */
export function checkWaitIsOver(backoff: Backoff, now: number, liftedAt = -Infinity): void {
  const { at, waitMs } = backoff;
  if (at > liftedAt && now < at + waitMs && at - now < MOST_SKEW_MS)
    throw waitFor(hasFailed(backoff) ? 'retry' : 'provider', at + waitMs - now);
}

/** A wait that the provider has asked for is no failure. */
export function hasFailed({ failed, outages = 0 }: Backoff): boolean {
  return failed + outages > 0;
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
