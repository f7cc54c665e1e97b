import { databaseOf, withDatabase } from '@tradewind/chassis/postgres/hosts.ts';
import { inSchema, schemaOf } from '@tradewind/chassis/postgres/schema.ts';
import { PERSONAL_KEYS } from '@tradewind/core/privacy/keys/port.ts';
import { databaseName } from '@tradewind/core/services/access.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { withConnection } from '@tradewind/host/postgres/with-connection.ts';
import { requireDatabaseUrl } from '../brokers.ts';
import { databasesOf, embeddedDatabasesOf } from '../databases.ts';
import { abandonedDatabasesOf, EMBEDDED_PREFIX, listDatabases, listSchemas } from '../left-databases.ts';
import type { OwnerAccess } from '../owner-ports.ts';

const OWNERS = `
  select datname as database, pg_get_userbyid(datdba) as owner from pg_database
   where datallowconn and not datistemplate and datname <> 'postgres' order by 1`;

/** The databases on a system's servers that its declaration lacks, by their names in the system. */
export interface Locations {
  reached: { database: string; url: string }[];
  /** These databases are the system's own, but the command has no credentials for them. */
  unreached: string[];
  /** These databases may have data of the system: they share its server, or are abandoned and on none of its servers. */
  doubtful: string[];
}

/** Asks the servers of a system for the databases, or the schemas that stand for them, which it does not declare. */
export async function locateUndeclared(system: System, accessAs: OwnerAccess): Promise<Locations> {
  const known = [...embeddedDatabasesOf(system), PERSONAL_KEYS];
  const reach = accessAs(anyOwnerIn(system));
  if (reach.topology !== 'embedded' || reach.tasksUrl) return locateOnServers(system, accessAs, known);
  const all = await listBeside(requireDatabaseUrl(reach.databases, 'brokers'));
  return { reached: all.filter(({ database }) => !known.includes(database)), unreached: [], doubtful: [] };
}

/** Under `serve` and `start`, one user owns everything, and all names begin as that of the database `brokers` does. */
async function listBeside(brokers: string): Promise<Locations['reached']> {
  const platform = schemaOf(brokers)?.replace(/_brokers$/, '');
  if (platform === undefined && databaseOf(brokers) !== `${EMBEDDED_PREFIX}brokers`) return [];
  const names = await (platform ? listSchemas(brokers, platform) : listDatabases(brokers));
  const urlOf = (name: string) =>
    platform ? inSchema(brokers, `${platform}_${name}`) : withDatabase(brokers, EMBEDDED_PREFIX + name);
  return names.filter((name) => /^[a-z][a-z0-9_]*$/.test(name)).map((database) => ({ database, url: urlOf(database) }));
}

/** Only the server of compose has one system for certain. Elsewhere, a database is ours if the declaration names it. */
async function locateOnServers(system: System, accessAs: OwnerAccess, known: string[]): Promise<Locations> {
  const owners = await listOwners(system, accessAs);
  const removed = (system.abandoned ?? []).map(databaseName);
  const named = [...abandonedDatabasesOf(system), ...system.services.map(({ name }) => databaseName(name))];
  const found: Locations = { reached: [], unreached: [], doubtful: [] };
  for (const database of new Set([...owners.keys(), ...removed].filter((name) => !known.includes(name)))) {
    const owner = owners.get(database);
    const { topology, databases } = accessAs(anyOwnerIn(system), { database, owner });
    const url = databases[database];
    const isOurs = named.includes(database) || (topology === 'compose' && url !== undefined);
    if (isOurs && url) found.reached.push({ database, url });
    else found[isOurs && owner ? 'unreached' : 'doubtful'].push(database);
  }
  const inUse = found.reached.map(({ url }) => databaseOf(url));
  return { ...found, doubtful: found.doubtful.filter((name) => !inUse.includes(name)) };
}

/** Returns the role that owns each database which is beside those in use. */
async function listOwners(system: System, accessAs: OwnerAccess): Promise<Map<string, string>> {
  const urls = databasesOf(system).map(({ name, owner }) => requireDatabaseUrl(accessAs(owner).databases, name));
  const owners = new Map<string, string>();
  for (const url of urls) {
    const { rows } = await withConnection(url, (each) => each.query<{ database: string; owner: string }>(OWNERS));
    for (const { database, owner } of rows) owners.set(database, owner);
  }
  for (const url of urls) owners.delete(databaseOf(url));
  return owners;
}

function anyOwnerIn(system: System): string {
  return databasesOf(system)[0]?.owner ?? '';
}
