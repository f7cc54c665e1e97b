import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import {
  BrokerConnectionError,
  CONNECT_TIMEOUT_MS,
  type BrokerConnection,
  type ConnectToBroker,
  type KafkaOauth,
} from '../broker-connection.ts';
import { bytes, string } from '../consumer-protocol.ts';
import { ProtocolReader } from '../protocol-reader.ts';
import { TokenCache, within } from './tokens.ts';

const SASL_HANDSHAKE = 17;
const SASL_AUTHENTICATE = 36;
/** The share of a session after which its connection is replaced. */
const SESSION_SHARE = 0.75;

/**
 * Makes the connections of either client library log in with OAUTHBEARER (RFC 7628). A connection is replaced before its
 * session ends. It does not log in again, since Kafka refuses that if the principal has changed, as an AWS role's does.
 */
export function withOauth(
  connect: ConnectToBroker,
  { fetchToken, extensions = [] }: KafkaOauth,
  { clock, logger }: { clock: Clock; logger?: Logger | undefined },
): ConnectToBroker {
  const tokens = new TokenCache({ fetchToken, clock, logger });
  const attempt = async (token: string, ...[address, options]: Parameters<ConnectToBroker>) => {
    const connection = await connect(address, options);
    const [broker, began] = [`${address.host}:${address.port}`, clock.elapsed()];
    try {
      const sessionMs = await within(clock, CONNECT_TIMEOUT_MS, logIn(connection, broker, token, extensions), broker);
      if (sessionMs > 0) connection.replaceAt = began + sessionMs * SESSION_SHARE;
      return connection;
    } catch (error) {
      connection.close();
      throw error;
    }
  };
  return async (address, options) => {
    const token = await tokens.get();
    return attempt(token, address, options).catch(async (error: unknown) => {
      if (!(error instanceof BrokerConnectionError) || error.kind !== 'credentials-refused') throw error;
      // A token can lose its worth before it expires, as when its key is withdrawn.
      tokens.forget(token);
      return attempt(await tokens.get(), address, options);
    });
  };
}

/** @returns how long the broker lets the session last in milliseconds, or 0 if it sets no limit. */
async function logIn(
  connection: BrokerConnection,
  broker: string,
  token: string,
  extensions: string[],
): Promise<number> {
  const refusal = (why: string) => new BrokerConnectionError('credentials-refused', `${broker} ${why}`);
  const { isOffered } = await connection.send({
    apiKey: SASL_HANDSHAKE,
    apiVersion: 1,
    body: string('OAUTHBEARER'),
    decode: (data) => ({ isOffered: data.readInt16BE() === 0 }),
  });
  if (!isOffered) throw refusal('does not offer the SASL mechanism oauthbearer');
  const body = bytes(Buffer.from(['n,,', `auth=Bearer ${token}`, ...extensions, '', ''].join('\x01')));
  const { reason, sessionMs } = await connection.send({ apiKey: SASL_AUTHENTICATE, apiVersion: 1, body, decode });
  // Amazon MSK answers a client that exceeds its rate of new connections as if the login had failed.
  if (reason?.includes('Too many connects'))
    throw new BrokerConnectionError('disconnected', `${broker} takes no further connection just now: ${reason}`);
  if (reason !== undefined) throw refusal(`refused the token: ${reason.replaceAll(token, '…')}`);
  return sessionMs;
}

function decode(data: Buffer): { reason: string | undefined; sessionMs: number } {
  const reader = new ProtocolReader(data);
  const code = reader.int16();
  const message = reader.bytes(reader.int16())?.toString() ?? `error ${code}`;
  // A broker refuses a token without an error code, by a challenge that has a status.
  const challenge = reader.bytes()?.toString();
  const refused = challenge?.includes('"status"') ? challenge : undefined;
  return { reason: code === 0 ? refused : message, sessionMs: reader.int64() };
}
