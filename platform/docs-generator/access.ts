import { kafkaAclsOf, type KafkaAcl } from '@tradewind/compose/servers/kafka.ts';
import { postgresRole, userNamesOf } from '@tradewind/compose/servers/accounts.ts';
import { rabbitDefinitions } from '@tradewind/compose/servers/rabbitmq.ts';
import { databasesOf } from '@tradewind/access/databases.ts';
import { PARTITIONS } from '@tradewind/messages/names.ts';
import { topicSettings } from '@tradewind/log/kafka/topic-settings.ts';
import { manifest, shop } from './shop.ts';

/**
 * Who may do what on the servers, for charts/platform: the rights that docs/compose.md tells, in the words of Strimzi's
 * resources, of RabbitMQ's definitions and of PostgreSQL. It holds no password.
 */
export function serverRights(): object {
  return {
    kafka: {
      topics: manifest.services.flatMap(({ log }) => log?.writes ?? []),
      partitions: PARTITIONS,
      config: Object.fromEntries(topicSettings({})),
      users: kafkaUsers(),
    },
    rabbitmq: rabbitRights(),
    postgres: databaseOwners(),
  };
}

/** A KafkaUser's `acls`, by user. */
function kafkaUsers(): Record<string, object[]> {
  const granted = userNamesOf(shop).map(
    (user) =>
      [
        user,
        kafkaAclsOf(shop)
          .filter((each) => each.user === user)
          .map(strimziAcl),
      ] as const,
  );
  return Object.fromEntries(granted.filter(([, rights]) => rights.length > 0));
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

interface Definitions {
  users: { name: string; tags: string[] }[];
  permissions: object[];
  exchanges: object[];
  topic_permissions: object[];
}

function rabbitRights(): object {
  const { users, permissions, exchanges, topic_permissions } = rabbitDefinitions(shop, () => '') as Definitions;
  return { users: users.map(({ name, tags }) => ({ name, tags })), permissions, exchanges, topic_permissions };
}

/** Each database's owner: the user, whose role is written with `_`. */
function databaseOwners(): object {
  return {
    databases: Object.fromEntries(databasesOf(shop).map(({ name, owner }) => [name, postgresRole(owner)])),
    reader: 'ledger',
  };
}
