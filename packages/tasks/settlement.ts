import type { Random } from '@tradewind/chassis/random.ts';
import { errorWithCauses } from '@tradewind/chassis/error-causes.ts';
import type { Delivery, DeliveryOutcome, RetryPolicy } from './port.ts';
import { retryDelay } from './routing.ts';

/** The decision about a delivered message: done, retry or dead letter. */
export type Settlement =
  | { type: 'done' }
  /** The message is delivered again after `delayMs`, with these counts. */
  | { type: 'again'; delayMs: number; attempt: number; retries: number; reason: string }
  | { type: 'dead'; attempts: number; reason: string };

/** How often a message has been tried. */
export interface AttemptCounts {
  /** The number of the attempt, counted from 1, up to the policy's limit. */
  attempt: number;
  /** The number of retries so far, including those that used up no attempt. Delays grow with this number. */
  retries: number;
}

/** Returns what a delivery says about the attempts that it has had. */
export function attemptsOf({ attempt, retries }: AttemptCounts): Pick<Delivery, 'attempt' | 'retriedUncounted'> {
  return retries < attempt ? { attempt } : { attempt, retriedUncounted: true };
}

const MAX_REASON_LENGTH = 2_000;

/**
 * Applies the queue's policy to a handler's outcome: after the last attempt, a retry means that the message is dead.
 */
export function decideSettlement(
  outcome: DeliveryOutcome,
  { attempt, retries }: AttemptCounts,
  policy: RetryPolicy,
  random: Random,
): Settlement {
  switch (outcome.type) {
    case 'done':
      return { type: 'done' };
    case 'dead':
      return {
        type: 'dead',
        attempts: Math.max(attempt, outcome.attempts ?? 0),
        reason: sanitizeReason(outcome.reason),
      };
    case 'retry': {
      const reason = sanitizeReason(outcome.reason);
      const { uncounted = false, delayMs = retryDelay(policy, retries + 1, random) } = outcome;
      if (!uncounted && attempt >= policy.attempts) return { type: 'dead', attempts: attempt, reason };
      return {
        type: 'again',
        delayMs: Math.max(0, delayMs),
        attempt: uncounted ? attempt : attempt + 1,
        retries: retries + 1,
        reason,
      };
    }
  }
}

/** Returns the outcome of a handler that rejected. */
export function retryAfterError(error: unknown): DeliveryOutcome {
  return { type: 'retry', reason: errorWithCauses(error) };
}

/**
 * Makes a failure's reason storable. An error's text may have NUL or half a surrogate pair, which a database refuses.
 */
function sanitizeReason(reason: string): string {
  return reason.slice(0, MAX_REASON_LENGTH).replaceAll('\0', '').toWellFormed();
}
