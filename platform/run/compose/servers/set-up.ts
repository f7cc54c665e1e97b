import { readFileSync } from 'node:fs';
import { PostgresClient } from '@tradewind/chassis/postgres/client.ts';
import { withDatabase } from '@tradewind/chassis/postgres/hosts.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { topicsOf } from '@tradewind/core/services/access.ts';
import { startupErrors } from '@tradewind/host/errors.ts';
import { checkDatabase } from '@tradewind/host/postgres/check-database.ts';
import { openKafkaLog } from '@tradewind/log/kafka/log.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import type { PasswordCredentials } from '../../running-system/connection-info.ts';
import { databasesOf } from '../../running-system/databases.ts';
import { abandonedDatabasesOf, judgeLeftDatabases } from '../../running-system/left-databases.ts';
import type { ServerAccess } from './access.ts';
import { userNamesOf, type Passwords, type ServedSystem } from './accounts.ts';
import { applyAcls } from './apply-acls.ts';
import { kafkaAclsOf } from './kafka.ts';
import { postgresStatements } from './postgres.ts';

const WITHIN_MS = 60_000;
const AGAIN_MS = 250;
const SERVERS_OWN = ['postgres', 'template0', 'template1'];

/** The number of partitions of the topics that do not exist yet: one for all, or one for each by its name. */
export type Partitions = number | ((topic: string) => number);

/**
 * Does the set-up that needs an administrator: creates the topics and their ACLs, and adds the databases of new
 * services.
 * @throws Error in one line
 */
export async function setUpServers(
  system: ServedSystem,
  access: ServerAccess,
  passwords: Passwords,
  partitions: Partitions,
): Promise<void> {
  await Promise.all([
    setUpKafka(system, readFileSync(access.caFile, 'utf8'), access.brokers('admin'), partitions),
    setUpPostgres(system, access, passwords),
  ]).catch((error: unknown) => {
    if (!startupErrors.is(error, 'server-refused')) throw error;
    throw new Error(
      `${error.message} (the volumes may have been made with other passwords: make down-compose removes them, and so does docker compose --project-name PROJECT down --volumes)`,
      { cause: error },
    );
  });
}

/**
 * Adds missing roles and databases. PostgreSQL keeps users in its volume, which may predate a service; the brokers load
 * theirs at each start.
 */
async function setUpPostgres(
  system: ServedSystem,
  { administration, database }: ServerAccess,
  passwords: Passwords,
): Promise<void> {
  await retryTransientErrors(() => checkDatabase(administration));
  const client = new PostgresClient({ url: administration, queryTimeoutMs: WITHIN_MS });
  await client.connect();
  try {
    const names = async (query: string) => (await client.query<{ name: string }>(query)).rows.map(({ name }) => name);
    const roles = await names('select rolname as name from pg_roles');
    const databases = await names('select datname as name from pg_database');
    await checkRenames(system, databases, administration);
    for (const statement of postgresStatements(system, passwords, { roles, databases })) await client.query(statement);
  } finally {
    await client.end();
  }
  await Promise.all(databasesOf(system).map(({ name }) => checkDatabase(database(name, 'ledger'))));
}

/** @throws CodedError `data-orphaned` if a service or a port seems to be renamed */
async function checkRenames(system: ServedSystem, databases: string[], administration: string): Promise<void> {
  const names = {
    existing: databases.filter((name) => !SERVERS_OWN.includes(name)),
    wanted: databasesOf(system).map(({ name }) => name),
    abandoned: abandonedDatabasesOf(system),
  };
  await judgeLeftDatabases(names, (name) => withDatabase(administration, name));
}

async function setUpKafka(
  system: ServedSystem,
  ca: string,
  { kafka: { brokers, username, password } }: PasswordCredentials,
  partitions: Partitions,
): Promise<void> {
  const log = await retryTransientErrors(() =>
    openKafkaLog({
      brokers,
      clientId: 'set-up',
      tls: { ca },
      sasl: { mechanism: 'plain', username, password },
      clock,
      random,
    }),
  );
  try {
    await applyAcls({ brokers, ca, username, password }, kafkaAclsOf(system), userNamesOf(system));
    const topics = new Map(system.services.flatMap((each) => topicsOf(each)).map((topic) => [topic.name, topic]));
    const countOf = (name: string) => (typeof partitions === 'number' ? partitions : partitions(name));
    const specs = [...topics.values()].map((topic) => ({ ...topic, partitions: countOf(topic.name) }));
    await retryTransientErrors(() => log.ensureTopics(specs));
  } finally {
    await log.close();
  }
}

/** Retries an action after transient errors, since a server that has just started may not answer at once. */
async function retryTransientErrors<T>(act: () => Promise<T>): Promise<T> {
  for (const end = clock.now() + WITHIN_MS; ; await clock.sleep(AGAIN_MS)) {
    try {
      return await act();
    } catch (error) {
      if (!isTransient(error) || clock.now() > end) throw error;
    }
  }
}

/** Whether an error may pass by itself, as when a new topic is not yet known to every broker. */
function isTransient(error: unknown): boolean {
  return error instanceof CodedError && (error.canRetry || error.code === 'topic-unknown');
}
