import type { TokenVerifier } from '@tradewind/chassis/auth/token-verifier.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { RawRequest } from '@tradewind/chassis/http/raw.ts';
import type { Caller } from '@tradewind/chassis/http/route.ts';
import type { Identification } from '@tradewind/core/identify/protocol.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import type { FoundRoute } from '../directory/route-directory.ts';
import { authenticate } from '../http/authenticate.ts';
import { readCredentials, withoutCookieHeader, withoutCredentials, type Credentials } from './credentials.ts';
import { isForged, type TrustedSenders } from './cross-site.ts';
import type { limitGuesses, Sender } from './guesses.ts';
import type { Session, Sessions } from './sessions.ts';

const NOBODY: Caller = { role: 'anonymous' };

/** Who calls, and the request as far as its receiver may see it. */
export interface Identified {
  caller: Caller;
  raw: RawRequest;
  /** Set if `identify` has named the caller. */
  session?: { forget(): void; watch(end: () => void): () => void } | undefined;
}

export interface CallerOptions extends TrustedSenders {
  tokens: TokenVerifier;
  /** Set if the system has an `identify`. */
  own?: { named: Identification; sessions: Sessions; findSession: ReturnType<typeof limitGuesses> } | undefined;
}

/**
 * Finds a request's caller: by a token of the platform or its provider, or else by the system's `identify`.
 * @throws Problem `token-invalid` · `forbidden`, or as `own.findSession`
 */
export function findCaller(
  options: CallerOptions,
  entry: FoundRoute,
  given: RawRequest,
  sender: Sender,
): Promise<Identified> {
  const isCrossSite = given.headers['cookie'] !== undefined && isForged(given, options);
  const believed = isCrossSite ? withoutCookieHeader(given) : given;
  const asked = { entry, given, believed };
  const finding = find(options, asked, sender);
  // An upstream that is open to all may have a login of its own, so a credential that is not ours counts as none.
  if (!isOpenUpstream(entry)) return finding;
  return finding.catch((error: unknown) =>
    isInvalid(error) ? { caller: NOBODY, raw: toPassed(asked, options.own?.named) } : Promise.reject(error),
  );
}

function isOpenUpstream({ upstream }: FoundRoute): boolean {
  return upstream?.roles.length === 0;
}

type Own = NonNullable<CallerOptions['own']>;

interface Asked {
  entry: FoundRoute;
  given: RawRequest;
  /** The request without its cookies, if a page of another origin has caused it. */
  believed: RawRequest;
}

async function find({ tokens, own }: CallerOptions, asked: Asked, sender: Sender): Promise<Identified> {
  const { entry, given, believed } = asked;
  const caller = await authenticate(given.headers['authorization'], tokens).catch((error: unknown) =>
    isInvalid(error) && own?.named.headers.includes('authorization') ? NOBODY : Promise.reject(error),
  );
  if (own && caller.role === 'anonymous') {
    const credentials = readCredentials(own.named, believed.headers);
    if (credentials) return toIdentified(await own.findSession(credentials, sender), credentials, asked, own);
    if (!entry.tokenOptional && readCredentials(own.named, given.headers))
      throw new Problem(
        'forbidden',
        "A page of another origin may not write or open a socket with a cookie, unless CORS_ORIGINS has it. If the page is your own, let your proxy keep the browser's Host.",
      );
  }
  return { caller, raw: toPassed(asked, own?.named) };
}

function toIdentified(found: Session, credentials: Credentials, asked: Asked, { named, sessions }: Own): Identified {
  const { caller } = found;
  if (!caller) {
    // An outdated cookie must not keep its browser from logging in again.
    if (asked.entry.tokenOptional && !credentials.hasHeader) return { caller: NOBODY, raw: toPassed(asked) };
    // The header may be the upstream's own. It says nothing about a cookie beside it, which may still name a user.
    if (isOpenUpstream(asked.entry)) return { caller: NOBODY, raw: toPassed(asked, { ...named, headers: [] }) };
    throw new Problem('token-invalid', found.reason);
  }
  return {
    caller,
    raw: toPassed(asked, named),
    session: { forget: () => sessions.forget(credentials), watch: (end) => sessions.watch(credentials, caller, end) },
  };
}

/**
 * Returns the request as its receiver may see it. An upstream has cookies of its own, and guards them itself.
 * @param named the credentials that may name one of our users, also if nobody has asked `identify` about them
 */
function toPassed({ entry: { upstream }, given, believed }: Asked, named?: Identification): RawRequest {
  if (!upstream) return believed;
  return named && !upstream.passToken ? withoutCredentials(named, given) : given;
}

function isInvalid(error: unknown): boolean {
  return asRecord(error).code === 'token-invalid';
}
