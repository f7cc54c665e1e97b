import { readFileSync } from 'node:fs';
import type { DeclaredCallers } from '@tradewind/chassis/auth/claims.ts';
import type { TokenVerifier } from '@tradewind/chassis/auth/token-verifier.ts';
import { configErrors } from '@tradewind/chassis/config.ts';
import { createMultiIssuerVerifier } from '@tradewind/chassis/jose/multi-issuer.ts';
import type { RemoteKeysOptions } from '@tradewind/chassis/jose/remote-keys.ts';
import { createJoseTokenVerifier, type JoseTokenVerifierOptions } from '@tradewind/chassis/jose/token-verifier.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { requireSetting } from '@tradewind/host/config.ts';
import type { IdentityConfig } from '../../config.ts';

/**
 * Creates the verifier of the tokens that the settings accept.
 * @throws CodedError `config-invalid` if the settings name no audience, no keys, or a file that cannot be read.
 */
export function createTokenVerifier(
  settings: IdentityConfig,
  { clock, logger }: Pick<ServiceRuntime, 'clock' | 'logger'>,
  declared?: DeclaredCallers,
): TokenVerifier {
  const published = { maxStaleMs: settings.TOKENS_JWKS_KEPT_MS, logger };
  const claims = {
    id: settings.TOKENS_ID_CLAIM,
    role: settings.TOKENS_ROLE_CLAIM,
    customer: settings.TOKENS_CUSTOMER_ROLE,
    operator: settings.TOKENS_OPERATOR_ROLE,
    listener: settings.TOKENS_LISTENER_ROLE,
    tenant: settings.TOKENS_TENANT_CLAIM,
  };
  const own = createJoseTokenVerifier({
    keys: readKeysOption(settings, published),
    issuer: settings.TOKENS_ISSUER,
    audience: readAudience(settings),
    audienceClaim: settings.TOKENS_AUDIENCE_CLAIM,
    claims,
    declared,
    clock,
  });
  const { OPERATIONS_JWKS_FILE: file, OPERATIONS_ISSUER: issuer, OPERATIONS_AUDIENCE: audience } = settings;
  const ofPlatform = acceptsPlatformTokens(settings) && { url: settings.OPERATIONS_JWKS_URL, ...published };
  const keys = file ? readKeys('OPERATIONS_JWKS_FILE', file) : ofPlatform;
  if (!keys) return own;
  return createMultiIssuerVerifier(own, {
    [issuer]: createJoseTokenVerifier({ keys, issuer, audience, declared, clock }),
  });
}

/** Each installation's own issuer has its own key. A provider serves many, which only the audience tells apart. */
export function readAudience(settings: IdentityConfig): string | string[] {
  if (settings.TOKENS_AUDIENCE) return settings.TOKENS_AUDIENCE;
  if (settings.TOKENS_ISSUER === settings.OPERATIONS_ISSUER) return settings.OPERATIONS_AUDIENCE;
  throw configErrors.error(
    'config-invalid',
    "TOKENS_AUDIENCE: is missing. Name the `aud` of this installation's tokens, so that those of another, such as staging, are refused",
  );
}

function readKeysOption(
  settings: IdentityConfig,
  published: Omit<RemoteKeysOptions, 'url'>,
): JoseTokenVerifierOptions['keys'] {
  if (settings.TOKENS_JWKS_URL) return { url: settings.TOKENS_JWKS_URL, ...published };
  return readKeys('TOKENS_JWKS_FILE', requireSetting(settings, 'TOKENS_JWKS_FILE'));
}

function readKeys(variable: string, file: string): JoseTokenVerifierOptions['keys'] {
  try {
    return { jwks: JSON.parse(readFileSync(file, 'utf8')) as { keys: object[] } };
  } catch (cause) {
    throw configErrors.error('config-invalid', `${variable}: ${file} cannot be read as JSON`, { cause });
  }
}

/** Whether there is a second issuer: the platform's own beside an identity provider. */
export function acceptsPlatformTokens(
  settings: IdentityConfig,
): settings is IdentityConfig & { OPERATIONS_JWKS_URL: string } {
  return settings.OPERATIONS_JWKS_URL !== undefined && settings.OPERATIONS_ISSUER !== settings.TOKENS_ISSUER;
}
