import type { TokenVerifier } from '@tradewind/chassis/auth/token-verifier.ts';
import { bodyTooLarge } from '@tradewind/chassis/http/body-rules.ts';
import { encodeCaller } from '@tradewind/chassis/http/caller.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { RawRequest } from '@tradewind/chassis/http/raw.ts';
import type { Caller } from '@tradewind/chassis/http/route.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import type { RateLimiter } from '@tradewind/resilience/rate-limiter.ts';
import type { Rate } from '@tradewind/resilience/token-buckets.ts';
import type { FoundRoute } from '../directory/route-directory.ts';
import { authenticate } from './authenticate.ts';
import { isLogRoute } from './log-readers.ts';
import { createRateLimitHeaders } from './rate-limit-headers.ts';

export interface AdmissionOptions {
  tokens: TokenVerifier;
  limiter: RateLimiter;
  rate: Rate;
  /** The largest request body of a route that has no limit of its own, in bytes. */
  bodyLimit: number;
}

/** The sender of a request, as far as it is known before the token is read. */
interface Arrival {
  /** The client's address. */
  client: string;
  /** Response headers; the caller's rate limit is added to them. */
  limits: Record<string, string>;
}

/**
 * Checks token, rate limit and size of each request.
 * @returns a function that throws Problem `token-missing` · `token-invalid` · `forbidden` · `rate-limited` · `body-too-large`
 */
export function createAdmission({ tokens, limiter, rate, bodyLimit }: AdmissionOptions) {
  const describeLimit = createRateLimitHeaders(rate);
  return async (entry: FoundRoute, { headers, body }: RawRequest, { client, limits }: Arrival): Promise<Caller> => {
    const caller = await identify(entry, headers['authorization'], tokens);
    if (caller.role === 'anonymous' && !entry.tokenOptional)
      throw new Problem('token-missing', 'This needs a bearer token.');
    const state = await limiter.take(encodeCaller(caller) ?? `anonymous:${client}`);
    Object.assign(limits, describeLimit(state));
    if (state.status === 'limited')
      throw new Problem('rate-limited', 'You sent too many requests.', {
        headers: { 'retry-after': String(Math.ceil(state.retryAfterMs / 1000)) },
      });
    if (caller.role === 'listener' && !entry.tokenOptional && !isLogRoute(entry))
      throw new Problem('forbidden', 'The role listener may only read the log.');
    const limit = entry.bodyLimit ?? bodyLimit;
    if (body.length > limit) throw bodyTooLarge(limit);
    return caller;
  };
}

/** An upstream that is open to all may have a login of its own, so a credential that is not ours counts as none. */
function identify({ upstream }: FoundRoute, header: string | undefined, tokens: TokenVerifier): Promise<Caller> {
  const identifying = authenticate(header, tokens);
  if (upstream?.roles.length !== 0) return identifying;
  return identifying.catch((error: unknown) =>
    asRecord(error).code === 'token-invalid' ? { role: 'anonymous' } : Promise.reject(error),
  );
}
