import { readFileSync } from 'node:fs';
import { configErrors, readConfig } from '@tradewind/chassis/config.ts';
import { createIssuerFromPem, type LocalIssuer } from '@tradewind/chassis/jose/issuer.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { tokenIdentity } from '@tradewind/run/running-system/token-identity.ts';
import { z } from 'zod';

/** The environment variables that configure a pod's token issuer. */
export const identityConfig = {
  IDENTITY_KEY_FILE: z.string(),
  TOKENS_ISSUER: z.string().default(tokenIdentity.issuer),
  TOKENS_AUDIENCE: z.string().default(tokenIdentity.audience),
};

/**
 * Opens the token issuer whose key is in a file (Ed25519, PKCS #8 in PEM).
 * @throws CodedError `config-invalid` · `issuer-key-unreadable`
 */
export async function openIssuerFromFile(env: NodeJS.ProcessEnv): Promise<LocalIssuer> {
  const {
    IDENTITY_KEY_FILE,
    TOKENS_ISSUER: issuer,
    TOKENS_AUDIENCE: audience,
  } = readConfig(z.object(identityConfig), env);
  return createIssuerFromPem(readKeyFile(IDENTITY_KEY_FILE), { issuer, audience, clock });
}

function readKeyFile(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch (cause) {
    throw configErrors.error('config-invalid', `IDENTITY_KEY_FILE: ${file} cannot be read`, { cause });
  }
}
