import type { Random } from '@tradewind/chassis/random.ts';
import type { RetryPolicy } from '../port.ts';
import { retryDelay } from '../routing.ts';

export const MAX_BACKOFF_MS = 2_000;
const POLICY: RetryPolicy = { attempts: Infinity, delayMs: 100, factor: 2, maxDelayMs: MAX_BACKOFF_MS };

/**
 * Returns the milliseconds until the next attempt.
 * @param failed the number of consecutive failures before the last one.
 */
export function backoffDelay(failed: number, random: Random): number {
  return retryDelay(POLICY, failed + 1, random);
}
