import { existsSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { configErrors } from '@tradewind/chassis/config.ts';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { BrokerConnectionError, type KafkaOauth } from '@tradewind/log/kafka/broker-connection.ts';
import type { OauthSettings } from '@tradewind/log/kafka/config.ts';
import { z } from 'zod';
import { requireSetting, type LogConfig } from './config.ts';

type OauthConfig = OauthSettings & Pick<LogConfig, 'KAFKA_USERNAME' | 'KAFKA_PASSWORD'>;

const token = z
  .string()
  .trim()
  .regex(/^[!-~]+$/);
const granted = z.object({ access_token: token, expires_in: z.coerce.number().catch(0) });
const denied = z.object({ error: z.string().regex(/^\w{1,60}$/) });
const returned = z.union([
  token.transform((token) => ({ token })),
  z.object({ token, expiresAt: z.coerce.number().optional() }),
]);

/** Derives from a process's settings where its tokens for Kafka come from. @throws CodedError `config-invalid` */
export function kafkaOauthOf(config: OauthConfig): KafkaOauth {
  const { KAFKA_OAUTH_TOKEN_URL: url, KAFKA_OAUTH_MODULE: file } = config;
  if ((url === undefined) === (file === undefined))
    throw configErrors.error(
      'config-invalid',
      'KAFKA_MECHANISM: oauthbearer needs either KAFKA_OAUTH_TOKEN_URL or KAFKA_OAUTH_MODULE',
    );
  return {
    mechanism: 'oauthbearer',
    fetchToken: file === undefined ? fromClientCredentials(config) : fromModule(file),
    extensions: config.KAFKA_OAUTH_EXTENSIONS?.split(','),
  };
}

/** Asks for tokens by the grant of RFC 6749, section 4.4. */
function fromClientCredentials(config: OauthConfig): KafkaOauth['fetchToken'] {
  const { KAFKA_OAUTH_SCOPE: scope, KAFKA_OAUTH_AUDIENCE: audience } = config;
  const url = new URL(requireSetting(config, 'KAFKA_OAUTH_TOKEN_URL'));
  if (url.username || url.password)
    throw configErrors.error('config-invalid', 'KAFKA_OAUTH_TOKEN_URL: must have no user and no password');
  const client = [requireSetting(config, 'KAFKA_USERNAME'), requireSetting(config, 'KAFKA_PASSWORD')];
  const headers = {
    accept: 'application/json',
    authorization: `Basic ${btoa(client.map(encodeURIComponent).join(':'))}`,
  };
  const body = new URLSearchParams({
    grant_type: 'client_credentials',
    ...(scope && { scope }),
    ...(audience && { audience }),
  });
  return async (signal) => {
    const askedAt = Date.now();
    const response = await fetch(url, { method: 'POST', headers, body, signal, redirect: 'manual' }).catch(
      (error: Error) => {
        throw new Error(`${url.origin} cannot be reached: ${errorMessage(error.cause ?? error)}`);
      },
    );
    const answer: unknown = await response.json().catch(() => undefined);
    const { data } = granted.safeParse(answer);
    if (response.ok && data) return { token: data.access_token, expiresAt: askedAt + data.expires_in * 1000 };
    throw new BrokerConnectionError(
      [400, 401, 403].includes(response.status) ? 'credentials-refused' : 'disconnected',
      `${url.origin} answered with ${response.status} and ${denied.safeParse(answer).data?.error ?? 'no access_token'}`,
    );
  };
}

function fromModule(file: string): KafkaOauth['fetchToken'] {
  if (!existsSync(file)) throw configErrors.error('config-invalid', `KAFKA_OAUTH_MODULE: there is no file ${file}`);
  return async (signal) => {
    const { default: provide } = (await import(pathToFileURL(file).href)) as { default?: unknown };
    const { data } = returned.safeParse(typeof provide === 'function' && (await provide({ signal })));
    if (data) return data;
    throw new BrokerConnectionError(
      'credentials-refused',
      `the default export of ${file} must be a function that returns a token, or { token, expiresAt }`,
    );
  };
}
