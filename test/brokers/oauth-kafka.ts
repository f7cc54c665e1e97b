import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { startKafka } from './containers.ts';

const TOKEN_SECONDS = 6;

/**
 * Starts a Kafka that takes only OAUTHBEARER, and a token endpoint for any client whose secret is `s3:cr&t`. The broker
 * checks a token's expiry and its scope `kafka`, but no signature, and ends a connection whose token has expired.
 */
export async function startOauthKafka() {
  const kafka = await startKafka({
    'listener.security.protocol.map':
      'CONTROLLER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT,PROXIED:PLAINTEXT,INTERNAL:PLAINTEXT',
    'sasl.enabled.mechanisms': 'OAUTHBEARER',
    'listener.name.plaintext.oauthbearer.sasl.jaas.config':
      'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="broker" unsecuredValidatorRequiredScope="kafka";',
    'connections.max.reauth.ms': '3600000',
  });
  const issued: { client: string; expiresAt: number }[] = [];
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      const form = new URLSearchParams(body);
      const [client = '', secret] = atob(request.headers.authorization?.slice('Basic '.length) ?? '')
        .split(':')
        .map(decodeURIComponent);
      if (secret !== 's3:cr&t' || form.get('grant_type') !== 'client_credentials')
        return response.writeHead(401).end('{"error":"invalid_client"}');
      const expiresAt = Date.now() + TOKEN_SECONDS * 1000;
      issued.push({ client, expiresAt });
      // Each token has another principal, as the sessions of an AWS role have.
      const token = unsignedToken({
        sub: `${client}-${issued.length}`,
        scope: form.get('scope'),
        exp: expiresAt / 1000,
      });
      return response.end(JSON.stringify({ access_token: token, expires_in: TOKEN_SECONDS }));
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    brokers: kafka.brokers,
    tokenUrl: `http://127.0.0.1:${(server.address() as AddressInfo).port}/token`,
    /** Counts the tokens of a client that have expired. */
    expired: (client: string) => issued.filter((each) => each.client === client && each.expiresAt < Date.now()).length,
    remove() {
      server.close().closeAllConnections();
      return kafka.remove();
    },
  };
}

function unsignedToken(claims: object): string {
  return [{ alg: 'none' }, claims]
    .map((part) => `${Buffer.from(JSON.stringify(part)).toString('base64url')}.`)
    .join('');
}
