import { afterAll, beforeAll, describe, expect, test, jest } from '@jest/globals';
import kafkajs from 'kafkajs';
import { ADMIN, startSecuredKafka, type SecuredKafka } from '../../../test/brokers/secured-kafka.ts';
import { readTopic, message, messages, messageNumber, until } from '../conformance/harness.ts';
import { KafkaLogs } from '../conformance/kafka-logs.ts';
import type { Log } from '../port.ts';
import type { ClientCertificate, KafkaTls } from './broker-connection.ts';
import type { KafkaLogOptions } from './log.ts';

type Sasl = NonNullable<KafkaLogOptions['sasl']>;
const ALICE: Sasl = { mechanism: 'plain', username: 'alice', password: 'alice-secret' };
const SCRAM_ALICE: Sasl = { ...ALICE, mechanism: 'scram-sha-512', username: 'scram-alice' };
const SCRAM_256_ALICE: Sasl = { ...ALICE, mechanism: 'scram-sha-256', username: 'scram-256-alice' };

let server: SecuredKafka;
const logs = new KafkaLogs(() => ({ brokers: server.brokers }));

function configure(topic: string, name: string, value: string): Promise<void> {
  const resource = { type: kafkajs.ConfigResourceTypes.TOPIC, name: topic, configEntries: [{ name, value }] };
  return server.administer((admin) => admin.alterConfigs({ validateOnly: false, resources: [resource] }));
}

function allow(username: string): kafkajs.AclEntry[] {
  const {
    AclOperationTypes: { READ, WRITE, DESCRIBE, DESCRIBE_CONFIGS },
    AclResourceTypes: { TOPIC, GROUP },
  } = kafkajs;
  const wanted = [
    ...[READ, WRITE, DESCRIBE].map((operation) => ({ operation, resourceType: TOPIC, resourceName: 'open' })),
    ...[READ, DESCRIBE].map((operation) => ({ operation, resourceType: TOPIC, resourceName: 'readonly' })),
    ...[DESCRIBE, DESCRIBE_CONFIGS].map((operation) => ({ operation, resourceType: TOPIC, resourceName: 'seen' })),
    ...[READ, DESCRIBE].map((operation) => ({ operation, resourceType: GROUP, resourceName: 'open' })),
  ];
  return wanted.map((each) => ({
    ...each,
    principal: `User:${username}`,
    host: '*',
    permissionType: kafkajs.AclPermissionTypes.ALLOW,
    resourcePatternType: kafkajs.ResourcePatternTypes.PREFIXED,
  }));
}

beforeAll(async () => {
  server = await startSecuredKafka({ alice: ALICE.password });
  await server.addScramUser(SCRAM_ALICE);
  await server.addScramUser(SCRAM_256_ALICE);
  const users = [ALICE.username, SCRAM_ALICE.username, SCRAM_256_ALICE.username, 'CN=alice'];
  await server.administer((admin) => admin.createAcls({ acl: users.flatMap(allow) }));
});
afterAll(async () => {
  await logs.close();
  await server?.remove();
});

const open = (client: 'kafkajs' | 'platformatic', sasl: Sasl): Promise<Log> => logs.open({ client, sasl });

for (const client of ['kafkajs', 'platformatic'] as const)
  describe(`what the broker refuses, through ${client}`, () => {
    const forbidden = { code: 'log-forbidden', canRetry: false };
    const named = (what: string) => `${what}-${client}`;

    test('wrong credentials are told at once', async () => {
      const refused = { code: 'log-credentials-refused', canRetry: false };
      await expect(open(client, { ...ALICE, password: 'guessed' })).rejects.toMatchObject(refused);
      await expect(open(client, { ...SCRAM_ALICE, password: 'guessed' })).rejects.toMatchObject(refused);
      await expect(open(client, { ...SCRAM_256_ALICE, password: 'guessed' })).rejects.toMatchObject(refused);
    });

    const withCertificate = (pair?: ClientCertificate): KafkaTls => ({
      ca: server.ca,
      ...(pair && { clientCertificate: () => pair }),
    });

    test.each<[string, () => Promise<Partial<KafkaLogOptions>>]>([
      ['SCRAM-SHA-256', async () => ({ sasl: SCRAM_256_ALICE })],
      ['a certificate', async () => ({ brokers: server.mutualTls, tls: withCertificate(await server.issue('alice')) })],
      [
        'a password, over a connection that needs a certificate too',
        async () => ({
          brokers: server.mutualTlsAndPlain,
          tls: withCertificate(await server.issue('bob')),
          sasl: ALICE,
        }),
      ],
    ])('a user who logs in by %s has the rights of that user', async (how, login) => {
      const [topic, closed] = [named(`open-by-${how.replaceAll(/\W/g, '')}`), named('closed')];
      await (await open(client, ADMIN)).ensureTopics([{ name: topic, partitions: 1 }]);
      const alice = await logs.open({ client, ...(await login()) });
      await alice.publish(topic, messages(3));
      expect((await readTopic(alice, topic)).map(messageNumber)).toEqual([0, 1, 2]);
      await expect(alice.publish(closed, messages(1))).rejects.toMatchObject(forbidden);
    });

    test('a refused certificate or mechanism is named in one line', async () => {
      const refusal = async (options: Partial<KafkaLogOptions>) => {
        const error = await logs.open({ client, ...options }).catch((thrown: unknown) => thrown);
        expect(error).toMatchObject({ code: 'log-credentials-refused', canRetry: false });
        return (error as Error).message;
      };
      const [brokers, valid] = [server.mutualTls, withCertificate(await server.issue('alice'))];
      expect(await refusal({ brokers, tls: withCertificate() })).toBe(`${brokers[0]} requires a client certificate`);
      for (const flaw of ['expired', 'untrusted'] as const)
        expect(await refusal({ brokers, tls: withCertificate(await server.issue('alice', flaw)) })).toMatch(
          /^\S+ refused the client certificate \(TLS alert \w+\).*$/,
        );
      expect(await refusal({ brokers, tls: valid, sasl: ALICE })).toBe(
        `${brokers[0]} takes no user name and password on this listener`,
      );
      expect(await refusal({ brokers: server.mutualTlsAndPlain, tls: valid, sasl: SCRAM_256_ALICE })).toBe(
        `${server.mutualTlsAndPlain[0]} does not offer the SASL mechanism scram-sha-256`,
      );
    });

    test('a topic or group that this user may not use is forbidden, and the others flow', async () => {
      const admin = await open(client, ADMIN);
      await admin.ensureTopics(['open', 'readonly', 'closed'].map((name) => ({ name: named(name), partitions: 2 })));
      const alice = await open(client, SCRAM_ALICE);
      const [before, readonly, closed, after] = await Promise.allSettled([
        alice.publish(named('open'), messages(10)),
        alice.publish(named('readonly'), messages(10)),
        alice.publish(named('closed'), messages(10)),
        alice.publish(named('open'), messages(10, { first: 10 })),
      ]);
      expect([before.status, after.status]).toEqual(['fulfilled', 'fulfilled']);
      expect([readonly, closed]).toMatchObject([{ reason: forbidden }, { reason: forbidden }]);
      const ignore = async () => undefined;
      await expect(alice.subscribe({ group: named('open'), topics: [named('closed')] }, ignore)).rejects.toMatchObject(
        forbidden,
      );
      await expect(alice.subscribe({ group: named('closed'), topics: [named('open')] }, ignore)).rejects.toMatchObject(
        forbidden,
      );
      await expect(alice.seek(named('closed'), named('open'), 'beginning')).rejects.toMatchObject(forbidden);
      await expect(alice.lag(named('closed'))).rejects.toMatchObject(forbidden);
      await expect(alice.read(named('closed'), 0, 0, 10)).rejects.toMatchObject(forbidden);
      await expect(alice.ensureTopics([{ name: named('another'), partitions: 1 }])).rejects.toMatchObject(forbidden);
      const seen: number[] = [];
      const member = await alice.subscribe({ group: named('open'), topics: [named('open')] }, async (batch) => {
        seen.push(...batch.map(messageNumber));
      });
      await until('20 came', () => seen.length >= 20);
      await member.stop();
    });

    test('a user that may not see the settings of a topic uses it all the same', async () => {
      const alice = await open(client, ALICE);
      await alice.ensureTopics([{ name: named('open'), partitions: 2, retentionMs: 3_600_000 }]);
      await alice.publish(named('open'), messages(1));
    });

    test('settings by which a topic may lose records are named, where this user may not correct them', async () => {
      const logger = { error: jest.fn(), warn: jest.fn(), info: jest.fn(), debug: jest.fn() };
      const [admin, alice, name] = [
        await open(client, ADMIN),
        await logs.open({ client, sasl: ALICE, logger: logger as never }),
        named('seen'),
      ];
      await admin.ensureTopics([{ name, partitions: 1 }]);
      await alice.ensureTopics([{ name, partitions: 1 }]);
      expect(logger.error).not.toHaveBeenCalled();
      await configure(name, 'cleanup.policy', 'compact');
      await alice.ensureTopics([{ name, partitions: 1 }]);
      const found = expect.objectContaining({
        topic: name,
        settings: expect.objectContaining({ 'cleanup.policy': 'delete' }),
      });
      expect(logger.error).toHaveBeenCalledWith(found, expect.stringContaining('may lose records'));
    });

    test('a message larger than its topic takes is refused alone; a batch that is larger goes in parts', async () => {
      const admin = await open(client, ADMIN);
      const name = named('small');
      await admin.ensureTopics([{ name, partitions: 1 }]);
      await configure(name, 'max.message.bytes', '20000');
      const sent = Array.from({ length: 10 }, (_, n) => message('key', n, { n, pad: 'x'.repeat(5_000) }));
      const [first, large, second] = await Promise.allSettled([
        admin.publish(name, sent.slice(0, 5)),
        admin.publish(name, [message('key', 99, { n: 99, pad: 'x'.repeat(30_000) })]),
        admin.publish(name, sent.slice(5)),
      ]);
      expect(large).toMatchObject({ status: 'rejected', reason: { code: 'message-too-large', canRetry: false } });
      expect([first.status, second.status]).toEqual(['fulfilled', 'fulfilled']);
      expect((await readTopic(admin, name)).map(messageNumber)).toEqual([...Array(10).keys()]);
    });
  });
