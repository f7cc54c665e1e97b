import type { Logger } from '@tradewind/chassis/logger.ts';
import { sqlstate } from '@tradewind/chassis/postgres/errors.ts';
import { guardTables, hasFence } from '@tradewind/chassis/postgres/fence.ts';
import { schemaNamed, schemaOf } from '@tradewind/chassis/postgres/schema.ts';
import { StandardClient } from '@tradewind/chassis/postgres/standard-client.ts';
import type { OpenContext } from '../../../parts/part.ts';
import type { TablesDefinition } from '../../definition.ts';
import { tableErrors } from '../../errors.ts';
import { toTablesError } from '../held-connection.ts';
import { progressSchemaOf, progressTablesIn } from '../progress.ts';
import { Inventory } from '../tenants/inventory.ts';
import type { Keeping } from '../tenants/review.ts';
import { chooseRole } from '../tenants/row-security.ts';
import { Commits } from './commits.ts';
import { createdNamesIn } from './created-names.ts';
import { reportDoubts, reportLeftOut } from './doubts.ts';
import { readMigrations, type Migration } from './files.ts';
import { History } from './history.ts';
import { Migrator } from './migrator.ts';
import { planMigrations } from './plan.ts';
import { migrationSettings, resetSession, type MigrationSession } from './session.ts';
import { Waiting } from './waiting.ts';

export interface Destination extends Pick<OpenContext, 'url' | 'tenants' | 'signal'> {
  logger?: Pick<Logger, 'warn'> | undefined;
}

/** The first attempt holds traffic up briefly. Later ones outlast the second after which autovacuum gives way. */
const LOCK_TIMEOUT_MS = { first: 750, later: 1_500 };
/** The SQLSTATEs of a lock that was not free in time, and of a deadlock. */
const BLOCKED = ['55P03', '40P01'];

/**
 * Migrates a service's tables, and keeps their tenants apart. Processes that start at the same time wait for each other.
 * @throws CodedError `tables-refused` · `tables-unavailable`
 */
export async function prepareTables(definition: TablesDefinition, destination: Destination): Promise<Keeping> {
  const { url, tenants, logger } = destination;
  const [own, schema] = [progressSchemaOf(url), definition.schema ?? schemaNamed(url, 'tables')];
  if (tenants && schema === 'public')
    throw tableErrors.error(
      'tables-refused',
      'with tenants, all tables of the schema get row-level security: give tables(…) another schema than public',
    );
  const files = readMigrations(definition, schema);
  const client = new StandardClient({ url, queryTimeoutMs: 0 });
  try {
    await client.openSession(migrationSettings(schema));
    const role = tenants && (await chooseRole(client));
    const keeping = { schema, own, role, isStrict: definition.strict !== false, warn: warnOnce(logger) };
    reportLeftOut(definition, files, keeping);
    const session = { client, keeping, hasTenants: Boolean(tenants), isDatabaseShared: schemaOf(url) !== undefined };
    await migrateWithRetries({ ...session, lockTimeoutMs: LOCK_TIMEOUT_MS.first }, files, destination);
    await guardProgress(client, url, own);
    return keeping;
  } catch (error) {
    throw toTablesError(error);
  } finally {
    await client.end();
  }
}

/** A service with projections has a parking lot, whose migration has put the fence into the service's own schema. */
async function guardProgress(client: StandardClient, url: string, own: string): Promise<void> {
  await client.query(`set search_path to ${schemaOf(url) ?? 'default'}`);
  if (await hasFence(client)) await guardTables(client, progressTablesIn(own));
}

/** Tries until no lock is in the way. Between two attempts, a process of the running release can start. */
async function migrateWithRetries(session: MigrationSession, files: Migration[], { url, signal }: Destination) {
  const { client, keeping } = session;
  let migrator: Migrator | undefined;
  const subject = () => (migrator?.current ? `the migration ${migrator.current}` : `the start of ${keeping.schema}`);
  const waiting = new Waiting({
    client,
    url,
    signal,
    onWait: (whom) => keeping.warn(`${subject()} waits for ${whom}`),
  });
  for (;;) {
    const unlock = await waiting.lock(`tradewind tables ${keeping.schema}`);
    try {
      return await waiting.watch(() => migrate(session, files, (made) => (migrator = made)));
    } catch (error) {
      if (!BLOCKED.includes(sqlstate(error) ?? '')) throw error;
    }
    await client.query('rollback');
    await unlock();
    // Only one of several replicas tries again, or their attempts together would leave no time for traffic.
    await waiting.lock(`tradewind tables ${keeping.schema} waiting`);
    await waiting.pause();
    session.lockTimeoutMs = LOCK_TIMEOUT_MS.later;
  }
}

async function migrate(session: MigrationSession, files: Migration[], onBegin: (migrator: Migrator) => void) {
  const { client, keeping } = session;
  const { schema, own, role } = keeping;
  await resetSession(session, 'all');
  const history = new History(client, own);
  await history.create();
  await client.query(`create schema if not exists "${schema}"`);
  if (role) await client.query(`grant usage on schema "${schema}" to ${role}`);
  const [plan, unfinished] = [planMigrations(files, await history.readApplied()), await history.readUnfinished()];
  reportDoubts(plan, unfinished, keeping);
  await history.noteRenamed(plan.renamed);
  if (plan.pending.length === 0 && !session.hasTenants) return;
  const inventory = await Inventory.open(client, keeping);
  const applied = files.filter((each) => !plan.pending.includes(each));
  // Each start reads the texts again, since a stored history may have migrations without a record of their objects.
  await inventory.addExisting(applied.flatMap((each) => createdNamesIn(each, schema)));
  const migrator = new Migrator(session, history, new Commits(session, inventory));
  onBegin(migrator);
  await migrator.run(plan.pending, unfinished);
}

function warnOnce(logger: Destination['logger']): (text: string) => void {
  const said = new Set<string>();
  return (text) => {
    if (!said.has(text)) logger?.warn({ code: 'declaration-doubtful' }, text);
    said.add(text);
  };
}
