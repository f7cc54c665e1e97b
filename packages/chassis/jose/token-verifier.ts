import { hash as digest } from 'node:crypto';
import { createLocalJWKSet, errors, jwtVerify, type JSONWebKeySet, type JWTPayload, type JWTVerifyGetKey } from 'jose';
import {
  callerFromClaims,
  defaultClaims,
  isForAudience,
  lacksPlatformRole,
  TENANT_CLAIM,
  type ClaimMapping,
  type DeclaredCallers,
} from '../auth/claims.ts';
import { tokenErrors, type KeysState, type TokenRejectionReason, type TokenVerifier } from '../auth/token-verifier.ts';
import type { Clock } from '../clock.ts';
import type { Caller } from '../http/route.ts';
import { createRemoteKeys, type RemoteKeysOptions } from './remote-keys.ts';

export interface JoseTokenVerifierOptions {
  /** The URL of the issuer's keys, or the keys themselves. */
  keys: RemoteKeysOptions | { jwks: JSONWebKeySet };
  issuer: string;
  /** The audience of every token, or several of which a token must name one. */
  audience: string | readonly string[];
  /** The claim that names the audience, for issuers whose tokens have no `aud`. */
  audienceClaim?: string;
  clock: Clock;
  /** The claims that identify a bearer, if the issuer does not use the default ones. */
  claims?: ClaimMapping;
  /** The system's own roles, and whether it has tenants. */
  declared?: DeclaredCallers | undefined;
}

/** The accepted signature algorithms. All are asymmetric, so a token cannot choose `none` or a shared secret. */
const ALGORITHMS = ['EdDSA', 'Ed25519', 'ES256', 'RS256'];
const TOLERANCE_MS = 5_000;
/** How long verified tokens are cached, and how many. */
const CACHE_TTL_MS = 60_000;
const MAX_CACHED = 10_000;

const MESSAGES: Record<TokenRejectionReason, string> = {
  malformed: 'The token is not a signed JWT.',
  algorithm: 'The token is signed by an algorithm that is not accepted.',
  signature: 'The signature of the token does not match.',
  'key-unknown': "The token is signed by none of the issuer's keys.",
  expired: 'The token has expired.',
  'not-yet-valid': 'The token is not valid yet.',
  issuer: 'The token is from another issuer.',
  audience: 'The token is for another audience.',
  claims: 'The token lacks a claim, or has it in the wrong form.',
};

/**
 * Verifies JWTs with the issuer's keys. It caches verified tokens by their hash for a minute, but not beyond their
 * expiry.
 */
export function createJoseTokenVerifier({
  keys,
  issuer,
  audience,
  audienceClaim = 'aud',
  clock,
  claims = defaultClaims,
  declared,
}: JoseTokenVerifierOptions): TokenVerifier {
  const { key, state, load }: { key: JWTVerifyGetKey; state?: () => KeysState; load?: () => Promise<boolean> } =
    'url' in keys ? createRemoteKeys(keys, clock) : { key: createLocalJWKSet(keys.jwks) };
  const audiences = [audience].flat();
  const believed = new Map<string, { caller: Caller; until: number }>();

  const check = async (token: string): Promise<{ caller: Caller; until: number }> => {
    const now = clock.now();
    const { payload } = await jwtVerify(token, key, {
      algorithms: ALGORITHMS,
      issuer,
      clockTolerance: TOLERANCE_MS / 1000,
      currentDate: new Date(now),
      requiredClaims: ['exp'],
    });
    requireAudience(payload, audienceClaim, audiences);
    return {
      caller: requireCaller(payload, claims, declared),
      until: Math.min(now + CACHE_TTL_MS, (payload.exp ?? 0) * 1000 + TOLERANCE_MS),
    };
  };

  return {
    async verify(token) {
      const hash = digest('sha256', token, 'base64');
      const known = believed.get(hash);
      if (known && clock.now() < known.until) return known.caller;
      believed.delete(hash);
      const found = await check(token).catch((error: unknown) => Promise.reject(toTokenError(error)));
      if (believed.size >= MAX_CACHED) evictOldest(believed);
      believed.set(hash, found);
      return found.caller;
    },
    ...(state && { keys: () => ({ [issuer]: state() }) }),
    ...(load && { loadKeys: load }),
  };
}

function requireAudience(payload: JWTPayload, claim: string, audiences: string[]): void {
  if (isForAudience(payload, claim, audiences)) return;
  if (claim !== 'aud' || 'aud' in payload) throw tokenInvalid('audience');
  const message = 'The token has no claim `aud`. TOKENS_AUDIENCE_CLAIM can name another claim that has the audience.';
  throw tokenErrors.error('token-invalid', message, { details: { reason: 'audience' } });
}

function requireCaller(payload: JWTPayload, claims: ClaimMapping, declared?: DeclaredCallers): Caller {
  const caller = callerFromClaims(payload, claims, declared);
  if (caller) return caller;
  if (!lacksPlatformRole(payload, claims, declared)) throw tokenInvalid('claims');
  const message = `The token names no tenant in the claim \`${claims.tenant ?? TENANT_CLAIM}\`, and lacks the role that reaches all tenants.`;
  throw tokenErrors.error('token-invalid', message, { details: { reason: 'claims' } });
}

function evictOldest(believed: Map<string, unknown>): void {
  for (const hash of believed.keys()) {
    believed.delete(hash);
    return;
  }
}

/** Errors that mean an invalid token. All others mean that the keys could not be fetched. */
const REASON_BY_ERROR: [abstract new (...given: never[]) => Error, TokenRejectionReason][] = [
  [errors.JWTExpired, 'expired'],
  [errors.JOSEAlgNotAllowed, 'algorithm'],
  [errors.JOSENotSupported, 'algorithm'],
  [errors.JWSSignatureVerificationFailed, 'signature'],
  [errors.JWKSNoMatchingKey, 'key-unknown'],
  [errors.JWKSMultipleMatchingKeys, 'key-unknown'],
  [errors.JWSInvalid, 'malformed'],
  [errors.JWTInvalid, 'malformed'],
];
const REASON_BY_CLAIM: Record<string, TokenRejectionReason> = { iss: 'issuer', nbf: 'not-yet-valid' };

function toTokenError(error: unknown): Error {
  if (tokenErrors.is(error, 'token-invalid')) return error;
  if (error instanceof errors.JWTClaimValidationFailed)
    return tokenInvalid(REASON_BY_CLAIM[error.claim] ?? 'claims', error);
  const fault = REASON_BY_ERROR.find(([kind]) => error instanceof kind)?.[1];
  return fault ? tokenInvalid(fault, error) : tokenErrors.error('keys-unavailable', undefined, { cause: error });
}

function tokenInvalid(reason: TokenRejectionReason, cause?: unknown): Error {
  return tokenErrors.error('token-invalid', MESSAGES[reason], { cause, details: { reason } });
}
