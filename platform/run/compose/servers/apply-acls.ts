import { AclOperations, AclPermissionTypes, Admin, ResourcePatternTypes, ResourceTypes } from '@platformatic/kafka';
import type { KafkaAcl } from './kafka.ts';

const OPERATIONS: Record<KafkaAcl['operations'][number], (typeof AclOperations)[keyof typeof AclOperations]> = {
  read: AclOperations.READ,
  write: AclOperations.WRITE,
  describe: AclOperations.DESCRIBE,
  'describe-configs': AclOperations.DESCRIBE_CONFIGS,
  delete: AclOperations.DELETE,
};
const RESOURCES = { topic: ResourceTypes.TOPIC, group: ResourceTypes.GROUP };
const EVERYONE = '*';

export interface KafkaAdmin {
  brokers: string[];
  /** The CA certificate. Without it, TLS is not used. */ ca?: string;
  username: string;
  password: string;
}

/** One ACL entry, in the Kafka client's format. */
type KafkaAclEntry = Parameters<Admin['createAcls']>[0]['creations'][number];

/** Writes access lists and removes all other permissions of these users. Rules that deny stay. */
export async function applyAcls(
  { brokers, ca, username, password }: KafkaAdmin,
  acls: KafkaAcl[],
  users: string[],
): Promise<void> {
  const admin = new Admin({
    clientId: 'set-up',
    bootstrapBrokers: brokers,
    sasl: { mechanism: 'PLAIN', username, password },
    ...(ca !== undefined && { tls: { ca: [ca] }, tlsServerName: 'localhost' }),
    retries: 10,
    retryDelay: 500,
  });
  const creations = acls.flatMap(toKafkaEntries);
  try {
    await admin.createAcls({ creations });
    const wanted = new Set(creations.map(entryKey));
    const filters = (await listAcls(admin, users)).filter((entry) => !wanted.has(entryKey(entry)));
    if (filters.length > 0) await admin.deleteAcls({ filters });
  } finally {
    await admin.close();
  }
}

function toKafkaEntries({ user, resource, name, prefix, operations }: KafkaAcl): KafkaAclEntry[] {
  return operations.map((operation) => ({
    resourceType: RESOURCES[resource],
    resourceName: name,
    resourcePatternType: prefix ? ResourcePatternTypes.PREFIXED : ResourcePatternTypes.LITERAL,
    principal: `User:${user}`,
    host: EVERYONE,
    operation: OPERATIONS[operation],
    permissionType: AclPermissionTypes.ALLOW,
  }));
}

/** Lists the current ACL entries of these users. */
async function listAcls(admin: Admin, users: string[]): Promise<KafkaAclEntry[]> {
  const any = {
    resourceType: ResourceTypes.ANY,
    resourceName: null,
    resourcePatternType: ResourcePatternTypes.ANY,
    principal: null,
    host: null,
    operation: AclOperations.ANY,
    permissionType: AclPermissionTypes.ALLOW,
  };
  const found = await admin.describeAcls({ filter: any });
  return found
    .flatMap(({ acls, ...target }) => acls.map((acl) => ({ ...target, ...acl })))
    .filter(({ principal }) => users.some((user) => principal === `User:${user}`));
}

function entryKey({
  resourceType,
  resourceName,
  resourcePatternType,
  principal,
  host,
  operation,
  permissionType,
}: KafkaAclEntry): string {
  return JSON.stringify([resourceType, resourceName, resourcePatternType, principal, host, operation, permissionType]);
}
