import { generateKeyPairSync, sign } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { readConfig } from '@tradewind/chassis/config.ts';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { pino } from 'pino';
import { z } from 'zod';
import { identityConfig } from '../../config.ts';
import { createTokenVerifier } from './open.ts';

const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
const folder = mkdtempSync(join(tmpdir(), 'tokens-'));
const keys = {
  TOKENS_ISSUER: 'https://id.test',
  TOKENS_AUDIENCE: 'tradewind',
  TOKENS_JWKS_FILE: join(folder, 'jwks.json'),
};
writeFileSync(keys.TOKENS_JWKS_FILE, JSON.stringify({ keys: [publicKey.export({ format: 'jwk' })] }));
afterAll(() => rmSync(folder, { recursive: true }));

const settingsOf = (env: Record<string, string>) => readConfig(z.object(identityConfig), { ...keys, ...env });

function verify(env: Record<string, string>, claims: object) {
  const parts = [{ alg: 'RS256' }, { iss: keys.TOKENS_ISSUER, sub: 'u-1', exp: 4_000_000_000, ...claims }];
  const text = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  const token = `${text}.${sign('sha256', Buffer.from(text), privateKey).toString('base64url')}`;
  return createTokenVerifier(settingsOf(env), { clock: systemClock, logger: pino({ level: 'silent' }) }).verify(token);
}

const cognito = {
  TOKENS_AUDIENCE_CLAIM: 'client_id',
  TOKENS_AUDIENCE: 'web, app',
  TOKENS_ROLE_CLAIM: 'cognito:groups',
  TOKENS_CUSTOMER_ROLE: '*',
};
const clerk = { TOKENS_AUDIENCE_CLAIM: 'azp', TOKENS_AUDIENCE: 'https://shop.example', TOKENS_CUSTOMER_ROLE: '*' };
const customer = { role: 'customer', customerId: 'u-1' };

test("Cognito's access tokens are accepted for each listed client, with the role from their groups", async () => {
  expect(await verify(cognito, { client_id: 'web', token_use: 'access' })).toEqual(customer);
  expect(await verify(cognito, { client_id: 'app', 'cognito:groups': ['staff', 'operator'] })).toEqual({
    role: 'operator',
    name: 'u-1',
  });
});

test("Clerk's session tokens are accepted for the listed origin", async () => {
  expect(await verify(clerk, { azp: 'https://shop.example', sid: 'sess_1' })).toEqual(customer);
});

test.each([
  ['another client', cognito, { client_id: 'other' }],
  ['the audience in `aud` only, as an ID token has it', cognito, { aud: 'web', token_use: 'id' }],
  ['no such claim', clerk, {}],
  ['an empty claim', clerk, { azp: '' }],
  ['an empty list', clerk, { azp: [] }],
  ['a wildcard', clerk, { azp: '*' }],
  ['any audience, where the setting is `*`', { ...clerk, TOKENS_AUDIENCE: '*' }, { azp: 'https://shop.example' }],
  ['an empty claim, where the list has an empty entry', { ...clerk, TOKENS_AUDIENCE: 'web,' }, { azp: '' }],
  ['an origin that only begins alike', clerk, { azp: 'https://shop.example.test' }],
  ['no `aud`, where the claim is not named', { TOKENS_AUDIENCE_CLAIM: '' }, { role: 'customer' }],
])('a token with %s is refused', async (_, env, claims) => {
  await expect(verify(env, claims)).rejects.toMatchObject({ code: 'token-invalid', details: { reason: 'audience' } });
});

test('the refusal of a token without `aud` names the setting', async () => {
  await expect(verify({}, { client_id: 'tradewind' })).rejects.toThrow(/no claim `aud`. TOKENS_AUDIENCE_CLAIM/);
});

test('`aud` may be a list, and an audience may hold a comma', async () => {
  expect(await verify({}, { aud: ['other', 'tradewind'], role: 'customer' })).toEqual(customer);
  expect(await verify({ TOKENS_AUDIENCE: 'cn=a,o=b' }, { aud: 'cn=a,o=b', role: 'customer' })).toEqual(customer);
});

test.each([
  ['TOKENS_AUDIENCE_CLAIM', 'iss'],
  ['TOKENS_AUDIENCE_CLAIM', '/iss'],
])('%s=%j is refused at the start', (name, value) => {
  expect(() => settingsOf({ [name]: value })).toThrow(`${name}: must`);
});

test("a provider's tokens need an audience, and those of the platform's own issuer do not", async () => {
  expect(() => verify({ TOKENS_AUDIENCE: '' }, {})).toThrow('TOKENS_AUDIENCE: is missing');
  const claims = { iss: 'tradewind-local', aud: 'tradewind', role: 'customer' };
  expect(await verify({ TOKENS_AUDIENCE: '', TOKENS_ISSUER: claims.iss }, claims)).toEqual(customer);
});
