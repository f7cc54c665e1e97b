import { randomUUID } from 'node:crypto';
import { KEYS_VARIABLE } from '@tradewind/core/privacy/keys/port.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { migrationsOf } from '@tradewind/host/migrate.ts';
import { createToolResources, databaseUrlsOf, openStoredPorts } from '../running-system/stored-ports.ts';
import type { OldDatabase } from './ends.ts';
import { topicNamesOf } from './inventory.ts';
import type { NewServers } from './new-servers.ts';
import type { Standing } from './standing.ts';
import { furtherSchemasOf, OWN_DATABASE, readCatalog } from './tables/catalog.ts';
import { writeMoveRecord } from './tables/move-record.ts';

/**
 * Reserves the new databases, and creates the tables, topics and queues that are missing.
 * @returns the id of the move
 */
export async function prepareServers(
  system: System,
  old: OldDatabase,
  servers: NewServers,
  { move = randomUUID(), unrecorded }: Extract<Standing, { type: 'copying' }>,
): Promise<string> {
  for (const { name, session } of servers.databases)
    if (unrecorded.includes(name)) await writeMoveRecord(session, { source: old.identity, move });
  for (const declared of system.services) await createTables(declared, servers);
  for (const name of topicNamesOf(system))
    await servers.log.ensureTopics([{ name, partitions: (await old.log.ends(name)).length }]);
  for (const { topology, intake } of servers.queues) await intake.declare(topology);
  return move;
}

/** Returns the schemas of the old database that have no prefix, and that no prepared new database has. */
export async function findLeftSchemas({ otherSchemas }: OldDatabase, { databases }: NewServers): Promise<string[]> {
  const catalogs = await Promise.all(databases.map(({ session }) => readCatalog(session, OWN_DATABASE)));
  const taken = catalogs.flatMap(furtherSchemasOf);
  return otherSchemas.filter((schema) => !taken.includes(schema));
}

/** Migrates a service's databases, and opens them once, since a port may create its tables only then. */
async function createTables(declared: DeclaredService, { access, env }: NewServers): Promise<void> {
  const reach = access(declared.name);
  const url = databaseUrlsOf(declared, reach);
  for (const { variable, migrate } of migrationsOf(declared)) await migrate(url(variable));
  const resources = createToolResources(declared.name);
  try {
    // The store of personal keys is not this database's concern.
    await openStoredPorts(declared, reach, { ...env, [KEYS_VARIABLE]: undefined }, resources);
  } finally {
    await resources.close();
  }
}
