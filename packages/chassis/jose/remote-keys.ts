import { createRemoteJWKSet, type JWTVerifyGetKey } from 'jose';
import type { KeysState } from '../auth/token-verifier.ts';
import type { Clock } from '../clock.ts';
import type { Logger } from '../logger.ts';

/** A key set (JWKS) that an issuer publishes. */
export interface RemoteKeysOptions {
  url: string;
  /** How long cached keys are used while fetching fails, in ms. Default one day. */
  maxStaleMs?: number;
  logger?: Logger;
}

const REFRESH_MS = 600_000;
const RETRY_MS = 30_000;
const TIMEOUT_MS = 3_000;
const DAY_MS = 86_400_000;

/**
 * Creates a cache of an issuer's public keys. They are fetched every ten minutes, and when a token names an unknown
 * key. If that fails, the cached keys are used for up to `maxStaleMs`.
 */
export function createRemoteKeys(
  { url, maxStaleMs = DAY_MS, logger }: RemoteKeysOptions,
  clock: Clock,
): { key: JWTVerifyGetKey; state(): KeysState; load(): Promise<boolean> } {
  const remote = createRemoteJWKSet(new URL(url), { timeoutDuration: TIMEOUT_MS, cacheMaxAge: Infinity });
  let fetchedAt = -Infinity;
  let failedAt: number | undefined;
  let loggedAt = -Infinity;
  let failure: unknown;
  let fetching: Promise<void> | undefined;
  const hasUsable = () => clock.now() - fetchedAt < maxStaleMs;

  const fetched = (): void => {
    if (failedAt !== undefined) logger?.info({ url }, "the token issuer's keys can be fetched again");
    [fetchedAt, failedAt, loggedAt] = [clock.now(), undefined, -Infinity];
  };
  const failed = (error: unknown): void => {
    [failure, failedAt] = [error, clock.now()];
    if (failedAt - loggedAt < RETRY_MS) return;
    loggedAt = failedAt;
    const consequence = hasUsable()
      ? `the cached ones are used until ${new Date(fetchedAt + maxStaleMs).toISOString()}`
      : 'no token can be verified';
    logger?.error({ err: error, url }, `the token issuer's keys cannot be fetched: ${consequence}`);
  };
  /** Fetches the keys if they are due, or if there are no usable ones. */
  const refresh = (): Promise<void> | undefined => {
    const due = !hasUsable() || clock.now() >= (failedAt === undefined ? fetchedAt + REFRESH_MS : failedAt + RETRY_MS);
    if (due)
      fetching ??= remote
        .reload()
        .then(fetched, failed)
        .finally(() => {
          fetching = undefined;
        });
    return fetching;
  };

  return {
    async key(header, token) {
      const pending = refresh();
      // Once a fetch has failed, requests use the cached keys instead of waiting for the next one.
      if (failedAt === undefined || !hasUsable()) await pending;
      if (!hasUsable()) throw failure;
      return remote(header, token);
    },
    load: async () => (await refresh(), hasUsable()),
    state() {
      void refresh();
      if (failedAt === undefined) return 'current';
      return hasUsable() ? 'outdated' : 'missing';
    },
  };
}
