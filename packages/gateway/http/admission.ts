import { bodyTooLarge } from '@tradewind/chassis/http/body-rules.ts';
import { encodeCaller } from '@tradewind/chassis/http/caller.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { RawRequest } from '@tradewind/chassis/http/raw.ts';
import type { RateLimiter } from '@tradewind/resilience/rate-limiter.ts';
import type { Rate } from '@tradewind/resilience/token-buckets.ts';
import { findCaller, type CallerOptions, type Identified } from '../callers/find-caller.ts';
import type { Sender } from '../callers/guesses.ts';
import type { FoundRoute } from '../directory/route-directory.ts';
import { isLogRoute } from './log-readers.ts';
import { createRateLimitHeaders, refuseRate } from './rate-limit-headers.ts';

export interface AdmissionOptions extends CallerOptions {
  limiter: RateLimiter;
  rate: Rate;
  /** The largest request body of a route that has no limit of its own, in bytes. */
  bodyLimit: number;
}

/** The sender of a request, as far as it is known before the token is read. */
interface Arrival extends Sender {
  /** Response headers; the caller's rate limit is added to them. */
  limits: Record<string, string>;
}

/**
 * Checks caller, rate limit and size of each request.
 * @returns a function that throws Problem `token-missing` · `token-invalid` · `forbidden` · `rate-limited` · `body-too-large`
 */
export function createAdmission(options: AdmissionOptions) {
  const { own, limiter, rate, bodyLimit } = options;
  const describeLimit = createRateLimitHeaders(rate);
  const missing = own ? 'This needs a login or a token.' : 'This needs a bearer token.';
  return async (entry: FoundRoute, raw: RawRequest, { limits, ...sender }: Arrival): Promise<Identified> => {
    const identified = await findCaller(options, entry, raw, sender);
    const { caller } = identified;
    if (caller.role === 'anonymous' && !entry.tokenOptional) throw new Problem('token-missing', missing);
    const state = await limiter.take(encodeCaller(caller) ?? `anonymous:${sender.client}`);
    Object.assign(limits, describeLimit(state));
    if (state.status === 'limited') refuseRate(state.retryAfterMs);
    if (caller.role === 'listener' && !entry.tokenOptional && !isLogRoute(entry))
      throw new Problem('forbidden', 'The role listener may only read the log.');
    const limit = entry.bodyLimit ?? bodyLimit;
    if (raw.body.length > limit) throw bodyTooLarge(limit);
    return identified;
  };
}
