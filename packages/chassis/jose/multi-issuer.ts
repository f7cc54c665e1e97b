import { decodeJwt } from 'jose';
import type { TokenVerifier } from '../auth/token-verifier.ts';

/**
 * Accepts tokens of several issuers. A token is verified by the verifier of its `iss` in `others`, or else by `first`.
 * @param others verifiers by `iss`
 */
export function createMultiIssuerVerifier(first: TokenVerifier, others: Record<string, TokenVerifier>): TokenVerifier {
  const known = new Map(Object.entries(others));
  return {
    verify: (token) => (known.get(decodeIssuer(token) ?? '') ?? first).verify(token),
    keys: () =>
      Object.assign({}, ...[first, ...known.values()].map((each) => each.keys?.())) as ReturnType<
        NonNullable<TokenVerifier['keys']>
      >,
  };
}

function decodeIssuer(token: string): string | undefined {
  try {
    return decodeJwt(token).iss;
  } catch {
    return undefined; // A malformed token is left to the verifier, which reports what is wrong with it.
  }
}
