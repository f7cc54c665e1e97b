import { timesOf } from '@tradewind/core/retention/period.ts';
import { accessOf } from '@tradewind/core/services/access.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { recoveryCronJobOf, retentionCronJobOf } from '@tradewind/kubernetes/releases.ts';
import { SEGMENT_LIMIT, topicSettings } from '@tradewind/log/kafka/topic-settings.ts';
import { PARTITIONS, topicOf } from '@tradewind/messages/names.ts';
import { postgresRole } from '@tradewind/run/compose/servers/accounts.ts';
import { groupAcls, kafkaAclsOf, type KafkaAcl } from '@tradewind/run/compose/servers/kafka.ts';
import { externalQueues, rabbitDefinitions } from '@tradewind/run/compose/servers/rabbitmq.ts';
import { databasesOf } from '@tradewind/run/running-system/databases.ts';
import { workloadNameOf } from '../programs.ts';
import type { Project } from '../project.ts';
import { NAMES_OF_THE_CHART } from './names.ts';

const DAY_MS = 86_400_000;

/**
 * Derives the permissions on all servers, as docs/operate/compose.md describes them, in the formats of Strimzi, RabbitMQ's
 * definitions and PostgreSQL. The result holds no password. Its `names` are the names in use, which a listener
 * (docs/build/listeners.md) may not take.
 */
export function serverRights({ system, declared }: Pick<Project, 'system' | 'declared'>): object {
  const services = system.services.map(({ name }) => name);
  const external = (system.external ?? []).map(({ service }) => service);
  // The users of the tools belong to the release that has the servers.
  const isOwn = (user: string) => system.partOf === undefined || services.includes(user);
  const topics = declared.services.flatMap(({ log }) => log?.writes ?? []);
  const programs = declared.programs?.map(workloadNameOf);
  return {
    kafka: {
      topics,
      readable: [...topics, ...external.map(topicOf)],
      partitions: PARTITIONS,
      config: Object.fromEntries([...topicSettings({}), ...(system.retention ? [SEGMENT_LIMIT] : [])]),
      users: {
        ...kafkaUsers([...kafkaAclsOf(system).filter(({ user }) => isOwn(user)), ...recoveryAcls(system, topics)]),
        ...retentionUser(system, topics),
      },
    },
    rabbitmq: rabbitRights(system, isOwn),
    postgres: databaseOwners(system),
    names: [...services, ...external, ...(programs ?? []), ...NAMES_OF_THE_CHART],
    programs,
    abandoned: system.abandoned,
    retentionDays: system.retention && timesOf(system.retention).periodMs / DAY_MS,
  };
}

/** The Job `recover` may fill and truncate the system's topics, and move its groups. */
function recoveryAcls(system: System, topics: string[]): KafkaAcl[] {
  const user = recoveryCronJobOf(system);
  return [
    { user, resource: 'topic', name: 'tradewind.', prefix: true, operations: ['read', 'describe'] },
    ...topics.map((name): KafkaAcl => ({ user, resource: 'topic', name, operations: ['write', 'delete'] })),
    ...system.services.flatMap((each) => groupAcls(user, accessOf(each).log?.groups ?? [])),
  ];
}

/** The job of retention may cut the system's topics, and must see the positions of all groups, so that it overtakes none. */
function retentionUser(system: System, topics: string[]): Record<string, object[]> {
  if (!system.retention) return {};
  const user = retentionCronJobOf(system);
  const acls: KafkaAcl[] = [
    { user, resource: 'topic', name: 'tradewind.', prefix: true, operations: ['read', 'describe'] },
    ...topics.map((name): KafkaAcl => ({ user, resource: 'topic', name, operations: ['delete'] })),
    { user, resource: 'group', name: '*', operations: ['describe'] },
  ];
  // Only with the right on the cluster does Kafka also list a group that a rule denies to this user.
  return { [user]: [...acls.map(strimziAcl), { resource: { type: 'cluster' }, operations: ['Describe'] }] };
}

/** Groups Kafka ACLs by user, in the format of a KafkaUser's `acls`. */
function kafkaUsers(acls: KafkaAcl[]): Record<string, object[]> {
  const byUser = Map.groupBy(acls, ({ user }) => user);
  return Object.fromEntries([...byUser].map(([user, own]) => [user, own.map(strimziAcl)]));
}

function strimziAcl({ resource: type, name, prefix, operations }: KafkaAcl): object {
  return {
    resource: { type, name, patternType: prefix ? 'prefix' : 'literal' },
    operations: operations.map(strimziOperation),
  };
}

function strimziOperation(operation: KafkaAcl['operations'][number]): string {
  return operation
    .split('-')
    .map((word) => word.charAt(0).toUpperCase() + word.slice(1))
    .join('');
}

/** RabbitMQ's definitions, without passwords. */
export interface RabbitRights {
  users: { name: string; tags: string[] }[];
  permissions: { user: string }[];
  exchanges: object[];
  topic_permissions: object[];
  queues?: object[];
  bindings?: object[];
}

function rabbitRights(system: System, isOwn: (user: string) => boolean): RabbitRights {
  const { users, permissions, exchanges, topic_permissions } = rabbitDefinitions(system, () => '') as RabbitRights;
  return {
    users: users.filter(({ name }) => isOwn(name)).map(({ name, tags }) => ({ name, tags })),
    permissions: permissions.filter(({ user }) => isOwn(user)),
    exchanges,
    topic_permissions,
    ...externalQueues(system),
  };
}

/** Maps each database to the PostgreSQL role that owns it, whose name has `_` in place of `-`. */
function databaseOwners(system: System): object {
  const databases = databasesOf(system);
  return {
    databases: Object.fromEntries(databases.map(({ name, owner }) => [name, postgresRole(owner)])),
    reader: 'ledger',
  };
}
