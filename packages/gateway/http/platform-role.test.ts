import { generateKeyPairSync } from 'node:crypto';
import { expect, test } from '@jest/globals';
import { createIssuerFromPem } from '@tradewind/chassis/jose/issuer.ts';
import { createJoseTokenVerifier } from '@tradewind/chassis/jose/token-verifier.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { SignJWT } from 'jose';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { sampleManifest } from '../conformance/sample-manifest.ts';
import { gateway } from '../service.ts';

const { privateKey } = generateKeyPairSync('ed25519');
const identity = { issuer: 'idp', audience: 'api', clock };
const issuer = await createIssuerFromPem(privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(), identity);
const unbound = await new SignJWT({ iss: 'idp', aud: 'api', sub: 'sam', role: 'operator', tennant: 'south' })
  .setProtectedHeader({ alg: 'EdDSA' })
  .setExpirationTime('1h')
  .sign(privateKey);

/** Starts a gateway, and sends two requests with a misspelled tenant claim and one of the command line. */
async function play(declared: { tenants?: true; platformRole?: string }) {
  const logged: string[] = [];
  const logger = pino({ level: 'warn' }, { write: (line) => void logged.push(JSON.parse(line).code) });
  const tokens = createJoseTokenVerifier({ ...identity, keys: issuer, declared });
  const http = { send: async () => ({ status: 200, headers: {}, body: Buffer.from('{}') }) };
  const runtime = { clock, logger, random: seededRandom(1), metrics: new Registry() };
  const door = gateway({ ...sampleManifest, ...declared }, { http, tokens }, runtime);
  await door.start();
  const answers = [];
  for (const token of [unbound, unbound, await issuer.issue({ operator: 'cli' })]) {
    const headers = { authorization: `Bearer ${token}` };
    const { status, body } = await door.handler({ method: 'GET', path: '/orders', headers, body: Buffer.from('') });
    answers.push(JSON.parse(body.toString()).detail ?? status);
  }
  return { answers, logged };
}

test('with a role for all tenants, a token that names none is refused, and told why', async () => {
  const refusal = expect.stringContaining('names no tenant in the claim `tenant`');
  expect(await play({ tenants: true, platformRole: 'platform' })).toEqual({
    answers: [refusal, refusal, 200],
    logged: [],
  });
});

test('a system without tenants asks for no such role', async () => {
  expect(await play({})).toEqual({ answers: [200, 200, 200], logged: [] });
});
