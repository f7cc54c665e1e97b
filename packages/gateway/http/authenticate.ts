import type { TokenVerifier } from '@tradewind/chassis/auth/token-verifier.ts';
import { bearerChallenge } from '@tradewind/chassis/http/bearer-challenge.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { Caller } from '@tradewind/chassis/http/route.ts';

const NO_TOKEN = 'The Authorization header has no bearer token.';

/**
 * Returns the caller that the bearer token in `authorization` names; anonymous without that header.
 * @throws Problem `token-invalid` if the header has no bearer token, or what `verify` throws
 */
export function authenticate(header: string | undefined, tokens: TokenVerifier): Promise<Caller> {
  if (header === undefined) return Promise.resolve({ role: 'anonymous' });
  const token = /^Bearer +([\x21-\x7e]+) *$/i.exec(header)?.[1];
  if (token !== undefined) return tokens.verify(token);
  if (/^Bearer( |$)/i.test(header)) return Promise.reject(new Problem('token-invalid', NO_TOKEN));
  // RFC 6750 wants no error in the challenge if another scheme was used, such as Basic.
  return Promise.reject(new Problem('token-invalid', NO_TOKEN, { headers: { 'www-authenticate': bearerChallenge() } }));
}
