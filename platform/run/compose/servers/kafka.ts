import { accessOf } from '@tradewind/core/services/access.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { sourcesOf } from '@tradewind/core/sources/source.ts';
import { userNamesOf, type Listener, type Passwords, type ServedSystem } from './accounts.ts';

/** A Kafka permission of one user on the topics or groups with this name, or with this name prefix. */
export interface KafkaAcl {
  user: string;
  resource: 'topic' | 'group';
  name: string;
  /** Whether the name is matched as a prefix. By default it must match exactly. */
  prefix?: true;
  operations: ('read' | 'write' | 'describe' | 'describe-configs' | 'delete')[];
}

/** The user as which the broker connects to itself. Like `admin`, it is a superuser and bypasses the ACLs. */
const BROKER = 'broker';

/** Builds the environment file of Kafka's container, with the broker settings that hold passwords. */
export function kafkaEnvironment(system: ServedSystem, passwords: Passwords): string {
  const users = userNamesOf(system)
    .map((user) => `user_${user}="${passwords('kafka', user)}"`)
    .join(' ');
  const secret = passwords('kafka', 'admin');
  const itself = `username="${BROKER}" password="${secret}" user_${BROKER}="${secret}"`;
  return [
    `KAFKA_LISTENER_NAME_CLIENTS_PLAIN_SASL_JAAS_CONFIG=${jaasLogin(users)}`,
    `KAFKA_LISTENER_NAME_INTERNAL_PLAIN_SASL_JAAS_CONFIG=${jaasLogin(itself)}`,
    `KAFKA_LISTENER_NAME_CONTROLLER_PLAIN_SASL_JAAS_CONFIG=${jaasLogin(itself)}`,
    '',
  ].join('\n');
}

function jaasLogin(options: string): string {
  return `org.apache.kafka.common.security.plain.PlainLoginModule required ${options};`;
}

/** Derives the Kafka ACLs of a system's services and listeners. Everything else is refused. */
export function kafkaAclsOf({ services, listeners = [] }: ServedSystem): KafkaAcl[] {
  return [...services.flatMap(serviceAcls), ...listeners.flatMap(listenerAcls), ...TOOL_ACLS];
}

const TOOL_ACLS: KafkaAcl[] = [
  {
    user: 'operator',
    resource: 'topic',
    name: 'tradewind.',
    prefix: true,
    operations: ['read', 'describe', 'describe-configs'],
  },
  { user: 'operator', resource: 'group', name: '*', operations: ['read', 'describe', 'delete'] },
  { user: 'ledger', resource: 'topic', name: 'tradewind.', prefix: true, operations: ['read', 'describe'] },
  { user: 'ledger', resource: 'group', name: '*', operations: ['describe'] },
];

/** Lets a user read with these groups. Only a name that ends with a dot is a prefix, so `orders` does not reach `orders-archive`. */
export function groupAcls(user: string, groups: string[]): KafkaAcl[] {
  return groups.map((name) => ({
    user,
    resource: 'group',
    name,
    ...(name.endsWith('.') && { prefix: true }),
    operations: ['read', 'describe'],
  }));
}

function listenerAcls({ name: user, topics }: Listener): KafkaAcl[] {
  return [
    ...topics.map((name): KafkaAcl => ({ user, resource: 'topic', name, operations: ['read', 'describe'] })),
    ...groupAcls(user, [user, `${user}.`]),
  ];
}

function serviceAcls(declared: DeclaredService): KafkaAcl[] {
  const { name: service } = declared;
  const { log } = accessOf(declared);
  if (!log) return [];
  return [
    ...log.writes.map((name): KafkaAcl => ({
      user: service,
      resource: 'topic',
      name,
      operations: ['write', 'read', 'describe', 'describe-configs'],
    })),
    ...[...log.reads, ...sourcesOf(declared).map(({ topic }) => topic)].map((name): KafkaAcl => ({
      user: service,
      resource: 'topic',
      name,
      operations: ['read', 'describe', 'describe-configs'],
    })),
    ...groupAcls(service, log.groups),
  ];
}
