import { createLocalJWKSet, createRemoteJWKSet, errors, type JWTVerifyGetKey } from 'jose';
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
/** The least time between two fetches: while there are no usable keys, and for tokens that name an unknown key. */
const GAP_MS = { withoutKeys: 250, unknownKey: 5_000 };
const TIMEOUT_MS = 3_000;
const DAY_MS = 86_400_000;
/** Anybody can send tokens with made-up key ids, so only this many are remembered. */
const MOST_UNKNOWN = 1_000;

/**
 * Creates a cache of an issuer's public keys. They are fetched every ten minutes, and when a token names an unknown
 * key. If that fails, or brings no key, the cached keys are used for up to `maxStaleMs`.
 */
export function createRemoteKeys(
  { url, maxStaleMs = DAY_MS, logger }: RemoteKeysOptions,
  clock: Clock,
): { key: JWTVerifyGetKey; state(): KeysState; load(): Promise<boolean> } {
  const remote = createRemoteJWKSet(new URL(url), { timeoutDuration: TIMEOUT_MS });
  let keys = createLocalJWKSet({ keys: [] });
  let fetchedAt = -Infinity;
  let failedAt: number | undefined;
  let loggedAt = -Infinity;
  let failure: unknown;
  let fetching: Promise<void> | undefined;
  /** The ids of unknown keys: those that tokens have named since the last fetch began, and those that it has looked for. */
  let [asked, absent] = [new Set<unknown>(), new Set<unknown>()];
  const hasUsable = () => clock.now() - fetchedAt < maxStaleMs;

  const reload = async (): Promise<void> => {
    const lookedFor = asked;
    asked = new Set();
    await remote.reload();
    const published = remote.jwks();
    if (!published?.keys.length) throw new Error('the issuer publishes no key');
    if (failedAt !== undefined) logger?.info({ url }, "the token issuer's keys can be fetched again");
    [keys, absent] = [createLocalJWKSet(published), lookedFor];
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
  /** Fetches the keys, unless the last attempt is younger than this. */
  const fetchAfter = (gapMs: number): Promise<void> | undefined => {
    if (clock.now() >= (failedAt ?? fetchedAt) + gapMs)
      fetching ??= reload()
        .catch(failed)
        .finally(() => (fetching = undefined));
    return fetching;
  };
  const refresh = () => fetchAfter(!hasUsable() ? GAP_MS.withoutKeys : failedAt === undefined ? REFRESH_MS : RETRY_MS);

  /** A key counts as unknown only if a fetch has looked for it. Until then, the caller is asked to come back. */
  const findNew: JWTVerifyGetKey = async (header, token) => {
    if (asked.size < MOST_UNKNOWN) asked.add(header.kid);
    await fetchAfter(GAP_MS.unknownKey);
    return keys(header, token).catch((error: unknown) => {
      if (!(error instanceof errors.JWKSNoMatchingKey) || (failedAt === undefined && absent.has(header.kid)))
        throw error;
      throw new Error("the token's key may be new, and the keys cannot be fetched yet", { cause: failure });
    });
  };

  return {
    async key(header, token) {
      const isFirst = !hasUsable();
      if (isFirst && asked.size < MOST_UNKNOWN) asked.add(header.kid);
      const pending = refresh();
      // Once a fetch has failed, requests use the cached keys instead of waiting for the next one.
      if (failedAt === undefined || isFirst) await pending;
      if (!hasUsable()) throw failure;
      return keys(header, token).catch((error: unknown) =>
        error instanceof errors.JWKSNoMatchingKey ? findNew(header, token) : Promise.reject(error),
      );
    },
    load: async () => (await refresh(), hasUsable()),
    state() {
      void refresh();
      if (failedAt === undefined) return 'current';
      return hasUsable() ? 'outdated' : 'missing';
    },
  };
}
