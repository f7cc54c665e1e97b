import type { TokenVerifier } from '../auth/token-verifier.ts';

/**
 * Accepts tokens of several issuers. A token is verified by the verifier of its `iss` in `others`, or else by `first`.
 * @param others verifiers by `iss`
 */
export function createMultiIssuerVerifier(first: TokenVerifier, others: Record<string, TokenVerifier>): TokenVerifier {
  const known = new Map(Object.entries(others));
  return {
    verify: (token) => (known.get(decodeIssuer(token) ?? '') ?? first).verify(token),
    loadKeys: async () => (await first.loadKeys?.()) ?? true,
    keys: () =>
      Object.assign({}, ...[first, ...known.values()].map((each) => each.keys?.())) as ReturnType<
        NonNullable<TokenVerifier['keys']>
      >,
  };
}

function decodeIssuer(token: string): string | undefined {
  try {
    // Node decodes several times faster than `jose`, and every request passes here.
    return (JSON.parse(Buffer.from(token.split('.', 2)[1] ?? '', 'base64url').toString()) as { iss?: string }).iss;
  } catch {
    return undefined; // A malformed token is left to the verifier, which reports what is wrong with it.
  }
}
