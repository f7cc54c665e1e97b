import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { Rate, RateLimit } from '@tradewind/resilience/token-buckets.ts';

const NAME = '"caller"';

/**
 * Builds the `RateLimit` headers (draft-ietf-httpapi-ratelimit-headers-11), which tell a caller its quota, how much of
 * it is left, and when it is full again.
 */
export function createRateLimitHeaders({ perSecond, burst }: Rate): (limit: RateLimit) => Record<string, string> {
  const policy = `${NAME};q=${Math.floor(burst)};w=${Math.max(1, Math.ceil(burst / perSecond))}`;
  return ({ remaining, resetMs }) => ({
    'ratelimit-policy': policy,
    ratelimit: `${NAME};r=${remaining};t=${Math.ceil(resetMs / 1000)}`,
  });
}

/** @throws Problem `rate-limited` */
export function refuseRate(retryAfterMs: number): never {
  const headers = { 'retry-after': String(Math.ceil(retryAfterMs / 1000)) };
  throw new Problem('rate-limited', 'You sent too many requests.', { headers });
}
