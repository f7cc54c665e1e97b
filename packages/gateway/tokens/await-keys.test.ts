import { expect, test } from '@jest/globals';
import { listen } from '@tradewind/chassis/http/express/listen.ts';
import { createJoseTokenVerifier } from '@tradewind/chassis/jose/token-verifier.ts';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { awaitKeys } from './await-keys.ts';

test.each(['has the keys', 'has waited two minutes'])('a new gateway is unready until it %s', async (way) => {
  const issuer = { status: 500, headers: { 'content-type': 'application/json' }, body: '{"keys":[{"kty":"OKP"}]}' };
  const server = await listen(async () => issuer, { port: 0, clock: systemClock });
  let elapsed = 0;
  const clock = { ...systemClock, elapsed: () => elapsed };
  const tokens = createJoseTokenVerifier({ issuer: 'ours', audience: 'all', clock, keys: { url: server.url } });
  const gateway = awaitKeys({ unreadyReasons: async () => [] }, tokens, clock);
  const before = await gateway.unreadyReasons();
  if (way === 'has the keys') issuer.status = 200;
  else elapsed = 120_000;
  // Without keys, the issuer is asked four times a second at most.
  await systemClock.sleep(300);
  const after = await gateway.unreadyReasons();
  await server.stop();
  expect([before, after]).toEqual([["the token issuer's keys cannot be fetched yet"], []]);
});
