import { expect, test } from '@jest/globals';
import { VirtualClock } from '../../../../test/harness/virtual-clock.ts';
import type { BrokerConnection, ConnectToBroker } from '../broker-connection.ts';
import { withOauth } from './login.ts';

const SASL_HANDSHAKE = 17;
const SASL_AUTHENTICATION_FAILED = 58;

/** Connects to a broker that offers OAUTHBEARER, and fails each login with this message. */
function failingWith(message: string): ConnectToBroker {
  const failure = Buffer.concat([
    Buffer.from([0, SASL_AUTHENTICATION_FAILED, 0, message.length]),
    Buffer.from(message),
    Buffer.alloc(12),
  ]);
  const send: BrokerConnection['send'] = async ({ apiKey, decode }) =>
    decode(apiKey === SASL_HANDSHAKE ? Buffer.alloc(2) : failure);
  const connection: Partial<BrokerConnection> = { send, close: () => undefined };
  return async () => connection as BrokerConnection;
}

test.each([
  ['[c4c1]: Too many connects', 'disconnected', 1],
  ['[c4c1]: Access denied', 'credentials-refused', 2],
])('a login that fails with "%s" counts as %s, and has fetched %d tokens', async (message, kind, tokens) => {
  let fetched = 0;
  const clock = new VirtualClock();
  const fetchToken = async () => ({ token: `t${(fetched += 1)}`, expiresAt: clock.now() + 60_000 });
  const connect = withOauth(failingWith(message), { mechanism: 'oauthbearer', fetchToken }, { clock });
  await expect(connect({ host: 'broker', port: 9098 }, {} as never)).rejects.toMatchObject({ kind });
  expect(fetched).toBe(tokens);
});
