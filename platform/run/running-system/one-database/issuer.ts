import { generateKeyPairSync } from 'node:crypto';
import type { DeclaredCallers } from '@tradewind/chassis/auth/claims.ts';
import { tokenErrors, type TokenVerifier } from '@tradewind/chassis/auth/token-verifier.ts';
import { createIssuerFromPem, type LocalIssuer } from '@tradewind/chassis/jose/issuer.ts';
import { createMultiIssuerVerifier } from '@tradewind/chassis/jose/multi-issuer.ts';
import { createJoseTokenVerifier } from '@tradewind/chassis/jose/token-verifier.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { withConnection } from '@tradewind/host/postgres/with-connection.ts';
import type { OneDatabase } from './open.ts';

const IDENTITY = { issuer: 'tradewind-database', audience: 'tradewind', clock };
const HOUR_MS = 3_600_000;
/** A key that is deleted from the table is believed for this long at most. */
const KEYS_LAST_MS = 10_000;
/** Tokens with unknown keys wait for the next reading of the table, so that they cannot cause more readings than this. */
const READ_EVERY_MS = 200;

const PUBLISH = `
  with expired as (delete from issuer_keys where expires_at < now() and kid <> $1)
  insert into issuer_keys as k values ($1, $2, now() + $3 * interval '1 ms')
  on conflict (kid) do update set expires_at = greatest(k.expires_at, excluded.expires_at)`;

/**
 * Opens an issuer whose tokens the processes on a database accept. It signs with a new key that only this process has, and
 * stores the public half. So it takes the right to write to the database, and a backup has nothing to forge a token with.
 * @param url stands for the platform's schema
 */
export async function openDatabaseIssuer(url: string): Promise<LocalIssuer> {
  const pem = generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
  const { jwks, issue } = await createIssuerFromPem(pem, IDENTITY);
  const [key] = jwks.keys;
  return {
    jwks,
    async issue(subject, ttlMs = HOUR_MS) {
      await withConnection(url, (connection) => connection.query({ text: PUBLISH, values: [key?.kid, key, ttlMs] }));
      return issue(subject, ttlMs);
    },
  };
}

/** Returns a verifier of the tokens of `openDatabaseIssuer`, and of those that `others` accepts. */
export function acceptDatabaseTokens(
  { session }: Pick<OneDatabase, 'session'>,
  declared: DeclaredCallers,
  others?: TokenVerifier,
): TokenVerifier {
  const verifierOf = (keys: object[]) => createJoseTokenVerifier({ keys: { jwks: { keys } }, declared, ...IDENTITY });
  let known = { verifier: verifierOf([]), at: -Infinity };
  let next: Promise<TokenVerifier> | undefined;
  const read = async () => {
    await clock.sleep(Math.max(0, known.at + READ_EVERY_MS - clock.elapsed()));
    next = undefined;
    known = { ...known, at: clock.elapsed() };
    const rows = await session
      .query<{ key: object }>('select key from issuer_keys where expires_at > now()')
      .catch((cause: unknown) => {
        known = { ...known, verifier: verifierOf([]) };
        throw tokenErrors.error('keys-unavailable', undefined, { cause });
      });
    return (known.verifier = verifierOf(rows.map(({ key }) => key)));
  };
  const own: TokenVerifier = {
    async verify(token) {
      try {
        if (clock.elapsed() - known.at < KEYS_LAST_MS) return await known.verifier.verify(token);
      } catch (error) {
        if (!tokenErrors.is(error, 'token-invalid') || error.details?.['reason'] !== 'key-unknown') throw error;
      }
      return (await (next ??= read())).verify(token);
    },
  };
  return createMultiIssuerVerifier(others ?? verifierOf([]), { [IDENTITY.issuer]: own });
}
