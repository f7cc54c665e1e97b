import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { topics } from '@tradewind/contracts/topology.ts';
import type { ServiceAccess } from '@tradewind/core/services/access.ts';
import { PARTITIONS } from '@tradewind/messages/names.ts';
import { postgresRole } from '@tradewind/run/compose/servers/accounts.ts';
import { kafkaAclsOf } from '@tradewind/run/compose/servers/kafka.ts';
import { rabbitDefinitions } from '@tradewind/run/compose/servers/rabbitmq.ts';
import { databasesOf } from '@tradewind/run/running-system/databases.ts';
import { shop } from '@tradewind/shop/loaded.ts';
import { z } from 'zod';
import { configurations } from '../../scripts/docs-generator/configurations.ts';
import { describeWith } from '../../test/harness/describe-with.ts';
import { accessOfProcess, serviceNames } from '../../test/harness/shop-processes.ts';
import { renderManifests } from '../test/helm.ts';
import { podOf, findManifest, type Manifest, type NetworkPeer, type NetworkRule } from '../test/manifest.ts';
import { mountedFiles } from '../test/mounted.ts';

interface Policy {
  ingress: NetworkRule[];
  egress: NetworkRule[];
}

/** Names a network policy's peer in one word. */
function named({ podSelector, namespaceSelector }: NetworkPeer): string {
  const labels = podSelector?.matchLabels ?? {};
  return (
    labels['app.kubernetes.io/name'] ??
    labels['strimzi.io/name'] ??
    namespaceSelector?.matchLabels?.['kubernetes.io/metadata.name'] ??
    'anybody'
  );
}

const peersOf = (rules: NetworkRule[]) =>
  rules
    .flatMap(({ from, to, ports = [] }) =>
      (from ?? to ?? [{}]).flatMap((peer) => ports.map(({ port }) => `${named(peer)}:${port}`)),
    )
    .sort();
const policyOf = (manifests: Manifest[], name: string) => findManifest<Policy>(manifests, 'NetworkPolicy', name).spec;

/** Lists the servers that a service must reach, from the same access table as compose's users. */
function destinations({ databases, log, tasks, calls }: ServiceAccess): string[] {
  return [
    'anybody:53',
    'anybody:53',
    ...calls.map((peer) => `${peer}:8080`),
    ...(Object.keys(databases).length ? ['postgres:5432'] : []),
    ...(log ? ['kafka-kafka:9093'] : []),
    ...(tasks ? ['rabbitmq:5671'] : []),
  ];
}

describeWith('helm', () => {
  let manifests: Manifest[];
  beforeAll(() => {
    manifests = renderManifests();
  });

  test.each(serviceNames)('%s gets to what the table says, and to nothing else', (name) => {
    const issuer = name === 'gateway' ? ['console:8080'] : [];
    expect(peersOf(policyOf(manifests, name).egress)).toEqual(
      [...destinations(accessOfProcess(name)), ...issuer].sort(),
    );
  });

  test.each(serviceNames)('%s is reached by those that ask it, and by Prometheus', (name) => {
    const askers = serviceNames
      .filter((each) => accessOfProcess(each).calls.includes(name))
      .map((each) => `${each}:8080`);
    const people = name === 'gateway' ? ['console:8080', 'operator:8080'] : [];
    expect(peersOf(policyOf(manifests, name).ingress)).toEqual([...askers, ...people, 'prometheus:9090'].sort());
  });

  test.each([
    ['postgres', 5432],
    ['rabbitmq', 5671],
    ['kafka', 9093],
  ] as const)('%s is reached by those that use it', (server, port) => {
    const uses = {
      postgres: (each: ServiceAccess) => Object.keys(each.databases).length > 0,
      rabbitmq: (each: ServiceAccess) => each.tasks,
      kafka: (each: ServiceAccess) => each.log,
    };
    const itself = server === 'rabbitmq' ? ['rabbitmq'] : [];
    const users = [
      ...serviceNames.filter((name) => uses[server](accessOfProcess(name))),
      'console',
      'ledger',
      'operator',
      'recover',
      ...itself,
      ...(server === 'postgres' ? ['tradewind-accounts'] : []),
    ];
    expect(peersOf(policyOf(manifests, server).ingress).filter((peer) => peer.endsWith(`:${port}`))).toEqual(
      users.map((name) => `${name}:${port}`).sort(),
    );
  });

  test('Strimzi, which would open its listener to all, is told of the same users as the policy', () => {
    const made = renderManifests([], '--set=global.image.registry=images.example/,postgres.backups.none=true');
    const {
      kafka: { listeners },
    } = findManifest<{ kafka: { listeners: { port: number; networkPolicyPeers?: NetworkPeer[] }[] } }>(
      made,
      'Kafka',
      'kafka',
    ).spec;
    expect(
      listeners.map(({ port, networkPolicyPeers: from = [] }) =>
        peersOf([{ from, ports: [{ port, protocol: 'TCP' }] }]),
      ),
    ).toEqual([peersOf(policyOf(made, 'kafka').ingress).filter((peer) => peer.endsWith(':9093'))]);
  });

  test.each(serviceNames)('%s is given the variables that it knows, and all that it needs', (name) => {
    const config = configurations[name]!;
    const { env = [] } = podOf(findManifest(manifests, 'Deployment', name))!.spec.containers[0]!;
    const given = env.map((each) => each.name);
    expect(given.filter((each) => !(each in config.shape))).toEqual([]);
    expect(new Set(given).size).toBe(given.length);
    const { required = [] } = z.toJSONSchema(config, { io: 'input', unrepresentable: 'any' });
    expect(required.filter((each) => !given.includes(each))).toEqual([]);
    const { databases, log, tasks } = accessOfProcess(name);
    const wanted = [
      ...Object.keys(databases),
      ...(log ? ['KAFKA_BROKERS', 'KAFKA_CA_FILE', 'KAFKA_USERNAME', 'KAFKA_PASSWORD'] : []),
      ...(tasks ? ['RABBITMQ_URL', 'RABBITMQ_CA_FILE'] : []),
    ];
    expect(wanted.filter((each) => !given.includes(each))).toEqual([]);
    const values = Object.fromEntries(
      env.map((each) => [each.name, each.value ?? secretValue(manifests, each.valueFrom?.secretKeyRef)]),
    );
    expect(config.safeParse(values)).toMatchObject({ success: true });
  });

  test('each service has its own role, on its own databases', () => {
    for (const name of serviceNames)
      for (const [variable, database] of Object.entries(accessOfProcess(name).databases)) {
        const url = new URL(findManifest(manifests, 'Secret', `${name}-credentials`).stringData![variable]!);
        expect([url.username, url.pathname, url.searchParams.get('sslmode')]).toEqual([
          postgresRole(name),
          `/${database}`,
          'verify-full',
        ]);
      }
    const script = findManifest(manifests, 'ConfigMap', 'postgres').data!['databases.sql']!;
    for (const { name: database, owner } of databasesOf(shop)) {
      const made = `select 'create database ${database} owner ${postgresRole(owner)}' where not exists (select from pg_database where datname = '${database}') \\gexec`;
      expect(script).toContain(`${made}\nrevoke connect, temporary on database ${database} from public;`);
    }
    expect([...script.matchAll(/'create role (\S+)' where not exists/g)].map(([, role]) => role).sort()).toEqual(
      [...new Set(databasesOf(shop).map(({ owner }) => owner)), 'ledger', 'personal_keys'].map(postgresRole).sort(),
    );
    expect(script).toContain('alter role ledger set default_transaction_read_only = on;');
  });

  test('topics and rights in Kafka are those of compose', () => {
    const rights = manifests
      .filter(({ kind }) => kind === 'KafkaUser')
      .flatMap(({ metadata: { name: user }, spec }) => {
        const { authorization } = spec as {
          authorization: {
            acls: { resource: { type: string; name: string; patternType: string }; operations: string[] }[];
          };
        };
        return authorization.acls.map(({ resource: { type: resource, name, patternType }, operations }) => ({
          user,
          resource,
          name,
          ...(patternType === 'prefix' && { prefix: true }),
          operations: operations.map((each) => each.replace('sC', 's-C').replace(/eC/, 'e-C').toLowerCase()),
        }));
      });
    const sorted = (list: object[]) => list.map((each) => JSON.stringify(each)).sort();
    // On compose, a recovery uses the administrator.
    expect(sorted(rights.filter(({ user }) => user !== 'recover'))).toEqual(sorted(kafkaAclsOf(shop)));
    const made = manifests.filter(({ kind }) => kind === 'KafkaTopic');
    expect(made.map(({ metadata }) => metadata.name).sort()).toEqual(
      [...Object.values(topics), 'tradewind.notifications'].sort(),
    );
    for (const { spec } of made)
      expect(spec).toMatchObject({
        partitions: PARTITIONS,
        replicas: 1,
        config: { 'retention.ms': '-1', 'message.timestamp.type': 'LogAppendTime' },
      });
  });

  test('users and permissions on RabbitMQ are those of compose, and the hashes prove the passwords', () => {
    const passwords = Object.fromEntries(
      Object.entries(mountedFiles(manifests, 'rabbitmq')).filter(([file]) => file.endsWith('.password')),
    );
    const given = JSON.parse(
      definitionsBy(findManifest(manifests, 'ConfigMap', 'rabbitmq').data!, passwords),
    ) as Definitions;
    const wanted = rabbitDefinitions(shop, () => '') as Definitions;
    const bare = ({ users, ...others }: Definitions) => ({
      ...others,
      users: users.map((user) => ({ ...user, password_hash: '' })),
    });
    expect(bare(given)).toEqual(bare(wanted));
    for (const { name, password_hash } of given.users) {
      const hash = Buffer.from(password_hash, 'base64');
      expect(hash.subarray(4)).toEqual(
        createHash('sha256').update(hash.subarray(0, 4)).update(passwords[`${name}.password`]!).digest(),
      );
    }
  });
});

/** Returns the definitions that a node's start script builds from its files. */
function definitionsBy(
  { 'definitions.sh': script = '', 'definitions.json': definitions = '' }: Record<string, string>,
  passwords: Record<string, string>,
): string {
  const folder = mkdtempSync(path.join(tmpdir(), 'definitions-'));
  try {
    for (const [file, text] of Object.entries({ ...passwords, 'definitions.json': definitions }))
      writeFileSync(path.join(folder, file), text);
    return execFileSync('bash', ['-c', script, 'definitions.sh', folder], { encoding: 'utf8' });
  } finally {
    rmSync(folder, { recursive: true });
  }
}

interface Definitions {
  users: { name: string; password_hash: string }[];
}

/** Looks up a Secret's value. Those of Strimzi's Secrets are not known here. */
function secretValue(manifests: Manifest[], from: { name: string; key: string } | undefined): string | undefined {
  const secret = manifests.find(({ kind, metadata }) => kind === 'Secret' && metadata.name === from?.name);
  return from && (secret ? secret.stringData?.[from.key] : 'made-by-strimzi');
}

describeWith('helm', () => {
  const secretsOf = (made: Manifest) =>
    (podOf(made)?.spec.containers ?? []).flatMap(({ env = [] }) =>
      env.flatMap(({ valueFrom }) => valueFrom?.secretKeyRef?.name ?? []),
    );

  test('the Job recover never runs by itself, and is the only pod with the Secrets of several services', () => {
    const manifests = renderManifests();
    const job = findManifest<{ suspend: boolean }>(manifests, 'CronJob', 'recover');
    const owners = [...new Set(databasesOf(shop).map(({ owner }) => `${owner}-credentials`))];
    const isOwner = (secret: string) => owners.includes(secret);
    expect(job.spec.suspend).toBe(true);
    expect(secretsOf(job)).toEqual(expect.arrayContaining(owners));
    expect(manifests.filter((each) => new Set(secretsOf(each).filter(isOwner)).size > 1)).toEqual([job]);
  });

  test('the Job recover is the only user of Kafka that may delete records, or write to more than one topic', () => {
    type User = { authorization: { acls: { resource: { type: string }; operations: string[] }[] } };
    const users = renderManifests().filter(({ kind }) => kind === 'KafkaUser');
    const topicsWith = (user: Manifest, operation: string) =>
      (user.spec as User).authorization.acls.filter(
        ({ resource, operations }) => resource.type === 'topic' && operations.includes(operation),
      );
    const mighty = users.filter(
      (each) => topicsWith(each, 'Delete').length > 0 || topicsWith(each, 'Write').length > 1,
    );
    expect(mighty.map(({ metadata }) => metadata.name)).toEqual(['recover']);
  });
});
