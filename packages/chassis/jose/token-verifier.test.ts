import { createHmac, generateKeyPairSync } from 'node:crypto';
import { mkdir, mkdtemp, readdir, rename, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { exportJWK, generateKeyPair, SignJWT, type CryptoKey } from 'jose';
import { pino } from 'pino';
import type { Clock } from '../clock.ts';
import { listen } from '../http/express/listen.ts';
import { systemClock } from '../system/clock.ts';
import { createIssuerFromPem, openLocalIssuer, type LocalIssuer } from './issuer.ts';
import { createJoseTokenVerifier } from './token-verifier.ts';

let now = 1_700_000_000_000;
const clock: Clock = { ...systemClock, now: () => now };
const world = { issuer: 'https://issuer.test', audience: 'tradewind', clock };
let folder: string;
let issuer: LocalIssuer;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'issuer-'));
  issuer = await openLocalIssuer({ ...world, folder });
});
afterAll(() => rm(folder, { recursive: true }));

const tokens = () => createJoseTokenVerifier({ ...world, keys: { jwks: issuer.jwks } });
const encoded = (value: unknown) => Buffer.from(JSON.stringify(value)).toString('base64url');
const claims = () => ({ sub: 'c-1', role: 'customer', iss: world.issuer, aud: world.audience, exp: now / 1000 + 60 });

test('a token identifies a customer or an operator', async () => {
  expect(await tokens().verify(await issuer.issue({ customer: 'c-1' }))).toEqual({
    role: 'customer',
    customerId: 'c-1',
  });
  expect(await tokens().verify(await issuer.issue({ operator: 'ann' }))).toEqual({ role: 'operator', name: 'ann' });
});

test('a token expires, with five seconds of tolerance, also when it was verified before', async () => {
  const [token, verifier] = [await issuer.issue({ customer: 'c-1' }, 10_000), tokens()];
  await verifier.verify(token);
  now += 14_000;
  await verifier.verify(token);
  now += 1_001;
  await expect(verifier.verify(token)).rejects.toMatchObject({ code: 'token-invalid', details: { reason: 'expired' } });
  await expect(tokens().verify(token)).rejects.toMatchObject({ details: { reason: 'expired' } });
});

async function signed(payload: object, key?: { key: CryptoKey; alg: string }): Promise<string> {
  const other = key ?? { key: (await generateKeyPair('EdDSA')).privateKey, alg: 'EdDSA' };
  return new SignJWT({ ...payload }).setProtectedHeader({ alg: other.alg }).sign(other.key);
}

test.each<[string, string, () => Promise<string> | string]>([
  ['nothing', 'malformed', () => ''],
  ['garbage', 'malformed', () => 'garbage'],
  ['three garbled parts', 'malformed', () => 'a.b.c'],
  ['a header that is not JSON', 'malformed', () => `${Buffer.from('x').toString('base64url')}.${encoded(claims())}.AA`],
  ['the algorithm none', 'algorithm', () => `${encoded({ alg: 'none' })}.${encoded(claims())}.`],
  [
    'a secret that is the public key',
    'algorithm',
    () => {
      const text = `${encoded({ alg: 'HS256' })}.${encoded(claims())}`;
      return `${text}.${createHmac('sha256', JSON.stringify(issuer.jwks.keys[0])).update(text).digest('base64url')}`;
    },
  ],
  ['another key', 'signature', () => signed(claims())],
  [
    'a key of another kind',
    'key-unknown',
    async () => signed(claims(), { key: (await generateKeyPair('ES256')).privateKey, alg: 'ES256' }),
  ],
  [
    'a changed payload',
    'signature',
    async () => {
      const [header, , signature] = (await issuer.issue({ customer: 'c-1' })).split('.');
      return `${header}.${encoded({ ...claims(), role: 'operator' })}.${signature}`;
    },
  ],
])('a token of %s is not valid: %s', async (_, reason, make) => {
  await expect(tokens().verify(await make())).rejects.toMatchObject({
    code: 'token-invalid',
    canRetry: false,
    details: { reason },
  });
});

test.each([
  ['issuer', { iss: 'https://other' }],
  ['audience', { aud: 'other' }],
  ['not-yet-valid', { nbf: 4_000_000_000 }],
  ['claims', { role: 'service' }],
  ['claims', { role: undefined }],
  ['claims', { sub: '' }],
  ['claims', { sub: 5 }],
  ['claims', { sub: undefined }],
  ['claims', { exp: undefined }],
  ['claims', { exp: 'tomorrow' }],
])('a well signed token with the wrong %s %j is not valid', async (reason, change) => {
  const { publicKey, privateKey } = await generateKeyPair('ES256');
  const verifier = createJoseTokenVerifier({ ...world, keys: { jwks: { keys: [await exportJWK(publicKey)] } } });
  expect(await verifier.verify(await signed(claims(), { key: privateKey, alg: 'ES256' }))).toMatchObject({
    customerId: 'c-1',
  });
  await expect(
    verifier.verify(await signed({ ...claims(), ...change }, { key: privateKey, alg: 'ES256' })),
  ).rejects.toMatchObject({ details: { reason } });
});

test("keys come from the issuer's URL; if it does not answer, the token is not called invalid", async () => {
  const server = await listen(
    () =>
      Promise.resolve({
        status: 200,
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(issuer.jwks),
      }),
    { port: 0, clock: systemClock },
  );
  const token = await issuer.issue({ customer: 'c-2' });
  const keys = { url: `${server.url}/jwks.json` };
  expect(await createJoseTokenVerifier({ ...world, keys }).verify(token)).toEqual({
    role: 'customer',
    customerId: 'c-2',
  });
  await server.stop();
  await expect(createJoseTokenVerifier({ ...world, keys }).verify(token)).rejects.toMatchObject({
    code: 'keys-unavailable',
    canRetry: true,
  });
});

test('when the issuer is away its cached keys are used for a day, which is logged and reported; then they are fetched again', async () => {
  const lines: string[] = [];
  const logger = pino({}, { write: (line: string) => void lines.push(line) });
  let answers = true;
  const server = await listen(
    () =>
      Promise.resolve({
        status: answers ? 200 : 500,
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(issuer.jwks),
      }),
    { port: 0, clock: systemClock },
  );
  const verifier = createJoseTokenVerifier({ ...world, keys: { url: server.url, logger } });
  const isTaken = async () =>
    verifier.verify(await issuer.issue({ customer: 'c-3' })).then(
      () => true,
      (error: { code: string }) => error.code,
    );
  const told = () => [verifier.keys?.()[world.issuer], lines.splice(0).length];
  expect([await isTaken(), ...told()]).toEqual([true, 'current', 0]);

  answers = false;
  now += 11 * 60_000;
  expect([await isTaken(), lines.at(-1), ...told()]).toEqual([
    true,
    expect.stringContaining('the cached ones are used until'),
    'outdated',
    1,
  ]);
  now += 23 * 3_600_000;
  expect(await isTaken()).toBe(true);
  // The fetch runs in the background, since requests do not wait for an issuer that has failed before.
  while (lines.length === 0) await systemClock.sleep(5);
  expect(told()).toEqual(['outdated', 1]);
  now += 3_600_000;
  expect([await isTaken(), lines.at(-1), ...told()]).toEqual([
    'keys-unavailable',
    expect.stringContaining('no token can be verified'),
    'missing',
    1,
  ]);

  answers = true;
  now += 1_000;
  expect([await isTaken(), ...told()]).toEqual([true, 'current', 1]);
  await server.stop();
});

test('a new key is never called invalid, a made-up one causes few fetches, and an empty list takes no key away', async () => {
  const [next, unknown] = await Promise.all(
    ['next', 'unknown'].map(async (name) => {
      await mkdir(join(folder, name));
      return openLocalIssuer({ ...world, folder: join(folder, name) });
    }),
  );
  let [published, fetches] = [issuer.jwks.keys, 0];
  const server = await listen(
    () => (fetches++, Promise.resolve({ status: 200, headers: {}, body: JSON.stringify({ keys: published }) })),
    { port: 0, clock: systemClock },
  );
  const verifier = createJoseTokenVerifier({ ...world, keys: { url: server.url } });
  const verdictOn = async (signer: LocalIssuer) =>
    verifier.verify(await signer.issue({ customer: 'c-4' })).then(
      () => 'taken',
      (error: { code: string }) => error.code,
    );
  expect(await verdictOn(issuer)).toBe('taken');

  published = [...published, ...next!.jwks.keys];
  expect([await verdictOn(next!), fetches]).toEqual(['keys-unavailable', 1]);
  now += 5_000;
  expect([await verdictOn(next!), fetches]).toEqual(['taken', 2]);

  now += 5_000;
  for (let attempt = 0; attempt < 20; attempt++) expect(await verdictOn(unknown!)).toBe('token-invalid');
  expect(fetches).toBe(3);

  published = [];
  now += 11 * 60_000;
  expect([await verdictOn(issuer), await verdictOn(next!), fetches]).toEqual(['taken', 'taken', 4]);
  await server.stop();
  await Promise.all(['next', 'unknown'].map((name) => rm(join(folder, name), { recursive: true })));
});

test('the key pair is created once, readable by its owner only, even if several processes start at once', async () => {
  const fresh = join(folder, 'fresh');
  const issuers = await Promise.all(Array.from({ length: 5 }, () => openLocalIssuer({ ...world, folder: fresh })));
  expect(new Set(issuers.map((each) => each.jwks.keys[0]?.kid)).size).toBe(1);
  expect(await readdir(fresh)).toEqual(['issuer-key.json']);
  expect((await stat(join(fresh, 'issuer-key.json'))).mode & 0o777).toBe(0o600);
  expect(JSON.stringify(issuers[0]?.jwks)).not.toContain('"d"');
});

test('a broken key file is named in the error', async () => {
  const broken = join(folder, 'broken');
  await mkdir(broken);
  await writeFile(join(broken, 'issuer-key.json'), '{');
  await expect(openLocalIssuer({ ...world, folder: broken })).rejects.toMatchObject({
    code: 'issuer-key-unreadable',
    message: expect.stringContaining(broken),
  });
});

test("a private key in PEM, as Helm's genPrivateKey makes it, issues tokens that its public half verifies", async () => {
  const made = await createIssuerFromPem(
    generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' }) as string,
    world,
  );
  const verifier = createJoseTokenVerifier({ ...world, keys: { jwks: made.jwks } });
  expect(await verifier.verify(await made.issue({ operator: 'ann' }))).toEqual({ role: 'operator', name: 'ann' });
  expect(JSON.stringify(made.jwks)).not.toContain('"d"');
});

test.each([
  ['garbage', 'garbage'],
  [
    'a key of another kind',
    generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ type: 'pkcs8', format: 'pem' }) as string,
  ],
])('%s is no key to sign with, and is not shown', async (_, pem) => {
  await expect(createIssuerFromPem(pem, world)).rejects.toMatchObject({
    code: 'issuer-key-unreadable',
    message: 'the key is not an Ed25519 private key in PEM',
  });
});

test('of several keys in PEM the first signs, and tokens of each are valid until it is taken out', async () => {
  const newPem = () => generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
  const [old, next] = [newPem(), newPem()];
  const steps = await Promise.all(
    [old, old + next + old, next + old, next].map((pem) => createIssuerFromPem(pem, world)),
  );
  const issued = await Promise.all(steps.map((each) => each.issue({ operator: 'ann' })));
  const acceptedBy = async ({ jwks }: LocalIssuer) => {
    const verifier = createJoseTokenVerifier({ ...world, keys: { jwks } });
    const verdicts = await Promise.allSettled(issued.map((token) => verifier.verify(token)));
    return verdicts.flatMap(({ status }, step) => (status === 'fulfilled' ? [step] : []));
  };
  expect(await Promise.all(steps.map(acceptedBy))).toEqual([
    [0, 1],
    [0, 1, 2, 3],
    [0, 1, 2, 3],
    [2, 3],
  ]);
  expect(steps.flatMap(({ jwks }) => jwks.keys).filter((key) => 'd' in key)).toEqual([]);
});

test('tokens stay valid when the key of a folder becomes its previous one', async () => {
  const own = join(folder, 'rotated');
  const token = await (await openLocalIssuer({ ...world, folder: own })).issue({ operator: 'ann' });
  await rename(join(own, 'issuer-key.json'), join(own, 'issuer-key.previous.json'));
  const { jwks } = await openLocalIssuer({ ...world, folder: own });
  expect(jwks.keys).toHaveLength(2);
  await expect(createJoseTokenVerifier({ ...world, keys: { jwks } }).verify(token)).resolves.toMatchObject({
    name: 'ann',
  });
});
