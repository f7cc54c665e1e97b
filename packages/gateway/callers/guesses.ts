import type { Clock } from '@tradewind/chassis/clock.ts';
import type { RateLimiter } from '@tradewind/resilience/rate-limiter.ts';
import { refuseRate } from '../http/rate-limit-headers.ts';
import type { Credentials } from './credentials.ts';
import type { Session, Sessions } from './sessions.ts';

const MOST_BARRED = 10_000;

export interface Sender {
  /** The client's address. */
  client: string;
  traceparent: string | undefined;
  /** Runs a lookup in a service. If the request may wait, it repeats the lookup after an outage of that service's database. */
  hold(service: string, lookUp: () => Promise<Session>): Promise<Session>;
}

/**
 * Counts credentials that name nobody against the rate limit of their client's address. Beyond that limit, `identify` is
 * not asked for that address.
 * @returns a function that throws Problem `rate-limited`, or as `sessions.find`
 */
export function limitGuesses(sessions: Sessions, limiter: RateLimiter, clock: Clock) {
  const barredUntil = new Map<string, number>();
  return async (credentials: Credentials, { client, traceparent, hold }: Sender): Promise<Session> => {
    const waitMs = (barredUntil.get(client) ?? 0) - clock.elapsed();
    if (waitMs > 0) return sessions.recall(credentials) ?? refuseRate(waitMs);
    const session = await hold(sessions.service, () => sessions.find(credentials, traceparent));
    if (session.caller) return session;
    const state = await limiter.take(`guess:${client}`);
    if (barredUntil.size >= MOST_BARRED) barredUntil.clear();
    if (state.status === 'limited') barredUntil.set(client, clock.elapsed() + state.retryAfterMs);
    return session;
  };
}
