import { pbkdf2Sync, randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Connection } from '@platformatic/kafka';
import { alterUserScramCredentialsV0 } from '@platformatic/kafka/apis';
import type { ClientCertificate, KafkaSasl } from '@tradewind/log/kafka/broker-connection.ts';
import { openAuthority, openServerCertificate } from '@tradewind/run/compose/servers/certificates.ts';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import kafkajs from 'kafkajs';
import { saslSettings, startKafka } from './containers.ts';

/** The Kafka superuser, who bypasses all ACLs. */
export const ADMIN = { mechanism: 'plain', username: 'admin', password: 'admin-secret' } as const;

/** One broker with access lists, and a listener for each way to log in. */
export interface SecuredKafka {
  /** The listener for PLAIN and both SCRAM mechanisms, without TLS. */
  brokers: string[];
  /** The listener that needs only a client certificate. Its user is `CN=name`. */
  mutualTls: string[];
  /** The listener that needs a client certificate, and PLAIN as the only mechanism. */
  mutualTlsAndPlain: string[];
  /** The authority of the broker and its clients, as PEM. */
  ca: string;
  /** A KafkaJS client that is logged in as the administrator. */
  client: kafkajs.Kafka;
  issue(name: string, flaw?: 'expired' | 'untrusted'): Promise<ClientCertificate>;
  addScramUser(user: KafkaSasl): Promise<void>;
  administer<Result>(work: (admin: kafkajs.Admin) => Promise<Result>): Promise<Result>;
  /** Runs a command in the broker's container, where `localhost:9095` needs no login. */
  exec(...command: string[]): Promise<string>;
  remove(): Promise<void>;
}

const THREE_YEARS_MS = 3 * 365 * 86_400_000;
const SCRAM_LOGIN = 'org.apache.kafka.common.security.scram.ScramLoginModule required;';

/**
 * Starts a Kafka broker with ACLs.
 * @param passwords of users who log in by PLAIN.
 * @param settings of the server, besides those of its listeners.
 */
export async function startSecuredKafka(
  passwords: Record<string, string> = {},
  settings: Record<string, string> = {},
): Promise<SecuredKafka> {
  const folder = mkdtempSync(path.join(tmpdir(), 'secured-kafka-'));
  const place = (now = Date.now()) => ({ folder: mkdtempSync(path.join(folder, 'pair-')), now });
  const authority = await openAuthority(place());
  const own = await openServerCertificate(place(), 'broker', { authority, hosts: ['127.0.0.1'] });
  const ports = await findFreePorts(3);
  const [sasl, tls, both] = ports.map((port) => `127.0.0.1:${port}`) as [string, string, string];
  const plain = saslSettings({ admin: ADMIN.password, ...passwords });
  const oneLine = (pem: string) => pem.replaceAll('\n', ' ');
  const server = await startKafka(
    {
      ...plain,
      listeners: 'PLAINTEXT://:9096,MUTUAL://:9097,BOTH://:9098,CONTROLLER://:9093,INTERNAL://:9095',
      'advertised.listeners': `PLAINTEXT://${sasl},MUTUAL://${tls},BOTH://${both},INTERNAL://localhost:9095`,
      'listener.security.protocol.map':
        'PLAINTEXT:SASL_PLAINTEXT,MUTUAL:SSL,BOTH:SASL_SSL,CONTROLLER:PLAINTEXT,INTERNAL:PLAINTEXT',
      'listener.name.plaintext.sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512',
      'listener.name.plaintext.scram-sha-256.sasl.jaas.config': SCRAM_LOGIN,
      'listener.name.plaintext.scram-sha-512.sasl.jaas.config': SCRAM_LOGIN,
      'listener.name.both.plain.sasl.jaas.config': plain['listener.name.plaintext.plain.sasl.jaas.config']!,
      'listener.name.both.ssl.client.auth': 'required',
      'listener.name.mutual.ssl.client.auth': 'required',
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.key': oneLine(own.key),
      'ssl.keystore.certificate.chain': oneLine(own.certificate),
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.certificates': oneLine(authority.certificate),
      ...settings,
    },
    ports.flatMap((port, n) => ['-p', `127.0.0.1:${port}:${9096 + n}`]),
  );
  const client = new kafkajs.Kafka({ brokers: [sasl], sasl: { ...ADMIN }, logLevel: kafkajs.logLevel.NOTHING });
  return {
    brokers: [sasl],
    mutualTls: [tls],
    mutualTlsAndPlain: [both],
    ca: authority.certificate,
    client,
    exec: server.exec,
    async issue(name, flaw) {
      const { certificate, key } = await openServerCertificate(
        place(Date.now() - (flaw === 'expired' ? THREE_YEARS_MS : 0)),
        name,
        { authority: flaw === 'untrusted' ? await openAuthority(place()) : authority, hosts: [name] },
      );
      return { cert: certificate, key };
    },
    addScramUser: (user) => addScramUser(ports[0]!, user),
    async administer(work) {
      const admin = client.admin();
      await admin.connect();
      try {
        return await work(admin);
      } finally {
        await admin.disconnect();
      }
    },
    async remove() {
      await server.remove();
      rmSync(folder, { recursive: true });
    },
  };
}

async function addScramUser(port: number, { mechanism, username, password }: KafkaSasl): Promise<void> {
  const [salt, iterations] = [randomBytes(16), 4_096];
  const { code, hash, bytes } =
    mechanism === 'scram-sha-256' ? { code: 1, hash: 'sha256', bytes: 32 } : { code: 2, hash: 'sha512', bytes: 64 };
  const connection = new Connection('operator', { sasl: { ...ADMIN, mechanism: 'PLAIN' } });
  await connection.connect('127.0.0.1', port);
  const saltedPassword = pbkdf2Sync(password, salt, iterations, bytes, hash);
  await alterUserScramCredentialsV0.api.async(
    connection,
    [],
    [{ name: username, mechanism: code, iterations, salt, saltedPassword }],
  );
  await connection.close();
}
