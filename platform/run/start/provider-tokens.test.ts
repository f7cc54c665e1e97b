import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, test } from '@jest/globals';
import { openLocalIssuer } from '@tradewind/chassis/jose/issuer.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { assembleSystem } from '@tradewind/core/systems/system.ts';
import { contract, route, service, system, z } from 'tradewind';
import { SystemOnPostgres } from '../../../test/harness/system-on-postgres.ts';

const me = route('GET', '/me', {
  roles: ['customer'],
  answers: { 200: z.object({ id: z.string().optional() }) },
  read: ({ caller }) => ({ status: 200, body: { id: caller.id } }),
});

test("start takes the tokens of the provider that serve would trust, beside its own, and no other's", async () => {
  const folder = await mkdtemp(path.join(tmpdir(), 'provider-'));
  const identity = { issuer: 'https://id.test/', audience: 'https://api.test' };
  const provider = await openLocalIssuer({ ...identity, folder, clock });
  const staging = await openLocalIssuer({ ...identity, audience: 'https://staging.test', folder, clock });
  const TOKENS_JWKS_FILE = path.join(folder, 'published.json');
  await writeFile(TOKENS_JWKS_FILE, JSON.stringify(provider.jwks));
  const services = [service(contract('people', {}), [me])];
  const running = new SystemOnPostgres();
  try {
    const env = { TOKENS_ISSUER: identity.issuer, TOKENS_AUDIENCE: identity.audience, TOKENS_JWKS_FILE };
    await running.start(assembleSystem(system('club', { services }), services), env);
    const askWith = async (token: string) => running.request('GET /me', undefined, { token });
    expect((await askWith(await provider.issue({ customer: 'ada' }))).body).toEqual({ id: 'ada' });
    expect((await running.request('GET /me', undefined, { customer: 'bob' })).body).toEqual({ id: 'bob' });
    expect((await askWith(await staging.issue({ customer: 'ada' }))).status).toBe(401);
  } finally {
    await running.close();
    await rm(folder, { recursive: true });
  }
});
