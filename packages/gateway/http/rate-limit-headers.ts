import type { Rate, RateLimit } from '@tradewind/resilience/token-buckets.ts';

const NAME = '"caller"';

/**
 * The headers that tell a caller its rate limit before it is reached (draft-ietf-httpapi-ratelimit-headers-11): how many
 * requests may come in which time, how many are left, and when all are there again.
 */
export function createRateLimitHeaders({ perSecond, burst }: Rate): (limit: RateLimit) => Record<string, string> {
  const policy = `${NAME};q=${Math.floor(burst)};w=${Math.max(1, Math.ceil(burst / perSecond))}`;
  return ({ remaining, resetMs }) => ({
    'ratelimit-policy': policy,
    ratelimit: `${NAME};r=${remaining};t=${Math.ceil(resetMs / 1000)}`,
  });
}
