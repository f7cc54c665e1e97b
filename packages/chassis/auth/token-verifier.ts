import { errorCatalogue } from '@tradewind/messages/errors.ts';
import type { Caller } from '../http/route.ts';
import type { LISTENER_ROLE } from './claims.ts';

/** Verifies bearer tokens. */
export interface TokenVerifier {
  /**
   * @returns the caller that the token names.
   * @throws CodedError `token-invalid` (the message says why, `details.reason` as a code) · `keys-unavailable`
   *   (canRetry) when the issuer's keys cannot be fetched
   */
  verify(token: string): Promise<Caller>;
  /** State of the keys of each issuer that publishes them, by `iss`. */
  keys?(): Record<string, KeysState>;
  /** Fetches the keys of the callers' issuer if they are due. @returns whether there are usable ones */
  loadKeys?(): Promise<boolean>;
}

/**
 * The state of an issuer's keys. `outdated`: fetching fails, and the cached keys are still used. `missing`: there are
 * no usable keys.
 */
export type KeysState = 'current' | 'outdated' | 'missing';

/** Claims about the bearer, in addition to `iss`, `aud` and `exp`. */
export interface TokenClaims {
  sub: string;
  role: 'customer' | 'operator' | typeof LISTENER_ROLE | string[];
  /** The person who acts under `sub` (RFC 8693). */
  act?: { sub: string };
}

export type TokenRejectionReason =
  | 'malformed'
  | 'algorithm'
  | 'signature'
  | 'key-unknown'
  | 'expired'
  | 'not-yet-valid'
  | 'issuer'
  | 'audience'
  | 'claims';

export const tokenErrors = errorCatalogue('auth', {
  'token-invalid': { title: 'The token is not valid', canRetry: false },
  'keys-unavailable': { title: "The token issuer's keys cannot be fetched", canRetry: true },
  'issuer-key-unreadable': { title: "The local issuer's key file cannot be read", canRetry: false },
});
