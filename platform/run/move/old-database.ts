import { hash } from 'node:crypto';
import { schemaNamed, schemaOf } from '@tradewind/chassis/postgres/schema.ts';
import { PERSONAL_KEYS } from '@tradewind/core/privacy/keys/port.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { requireDatabaseUrl } from '../running-system/brokers.ts';
import { databasesOf } from '../running-system/databases.ts';
import type { Environment } from '../running-system/local-config.ts';
import { readAcknowledgementsAt } from '../running-system/one-database/acknowledgements.ts';
import { schemaFor } from '../running-system/one-database/config.ts';
import { lockOf } from '../running-system/one-database/locks.ts';
import { markMoved, readMoved, unmarkMoved } from '../running-system/one-database/moved.ts';
import { openOneDatabase, type OneDatabase } from '../running-system/one-database/open.ts';
import { requestPauses } from '../running-system/one-database/pause.ts';
import type { MoveMark, OldDatabase } from './ends.ts';
import { OldLog } from './log/old-log.ts';
import { OldQueues } from './queues/old-queues.ts';
import { Session } from './session.ts';
import type { SchemaLayout } from './tables/catalog.ts';

/**
 * Connects to the database of `serve`, by its variables.
 * @throws Error in one line
 */
export async function openOldDatabase(system: System, env: Environment): Promise<OldDatabase> {
  const database = await openOneDatabase(system, env);
  const sessions: Session[] = [];
  const close = async () => void (await Promise.allSettled([database, ...sessions].map((each) => each.close())));
  const open = async () => {
    const session = await Session.open(database.url, 'read');
    sessions.push(session);
    return session;
  };
  try {
    const [session, ofBrokers] = [await open(), await open()];
    const { databases, personalKeys = '' } = database.reach;
    const places = new Map(databasesOf(system).map(({ name }) => [name, placeOf(requireDatabaseUrl(databases, name))]));
    const brokers = requireDatabaseUrl(databases, 'brokers');
    const keysSchema = personalKeys.startsWith('postgres') ? schemaOf(personalKeys) : undefined;
    return {
      identity: await identifyData(system, session, [...places.values()]),
      session,
      places,
      log: new OldLog(ofBrokers, schemaNamed(brokers, 'log')),
      queues: new OldQueues(ofBrokers, schemaNamed(brokers, 'tasks')),
      keysTable: await findTable(session, keysSchema, 'personal_keys'),
      strays: await findStrays(session, database),
      otherSchemas: await findOtherSchemas(session, database),
      readAcknowledgements: () => readAcknowledgementsAt(database.url),
      ...watchPauses(database),
      readMark: async () => (await readMoved(database)) as MoveMark | undefined,
      mark: (note) => markMoved(database, note),
      unmark: () => unmarkMoved(database),
      abort: () => sessions.forEach((each) => each.abort()),
      close,
    };
  } catch (error) {
    await close();
    throw error;
  }
}

function placeOf(url: string): SchemaLayout {
  return { schema: schemaOf(url) ?? '', prefix: schemaNamed(url, '') };
}

async function findTable(session: Session, schema: string | undefined, name: string): Promise<string | undefined> {
  if (schema === undefined) return undefined;
  const table = `${schema}.${name}`;
  return (await session.rows('select where to_regclass($1) is not null', table)).length > 0 ? table : undefined;
}

/** Derives an identity from the random secrets with which the event stores were created. */
async function identifyData({ name }: System, session: Session, places: SchemaLayout[]): Promise<string> {
  const secrets: string[] = [];
  for (const { schema } of places) {
    const table = await findTable(session, schema, 'key_digest_secret');
    if (table) secrets.push((await session.row<{ secret: string }>(`select secret from ${table}`)).secret);
  }
  return `${name} ${hash('sha256', secrets.sort().join()).slice(0, 32)}`;
}

async function findStrays(session: Session, { schema, reach }: OneDatabase): Promise<string[]> {
  const known = [
    ...Object.values(reach.databases).map(schemaOf),
    schemaFor({ DATABASE_SCHEMA: schema }, PERSONAL_KEYS),
  ];
  const text = `select distinct split_part(nspname, '__', 1) as name from pg_namespace where starts_with(nspname, $1)`;
  const found = await session.rows<{ name: string }>(text, `${schema}_`);
  return found.map(({ name }) => name).filter((name) => !known.includes(name));
}

async function findOtherSchemas(session: Session, { schema }: OneDatabase): Promise<string[]> {
  const text = `
    select distinct schemaname as name from pg_tables where tableowner = current_user
      and schemaname not in ('public', 'information_schema', $1) and not starts_with(schemaname, 'pg_') and not starts_with(schemaname, $1 || '_')`;
  return (await session.rows<{ name: string }>(text, schema)).map(({ name }) => name);
}

/** A pause holds its fence for as long as its session lives. So it has lasted if the same session still holds that. */
function watchPauses(database: OneDatabase): Pick<OldDatabase, 'services' | 'isStillPaused' | 'listTransactions'> {
  const { pause, resume } = requestPauses(database);
  const text = `
    select pid, virtualtransaction as id from pg_locks
    where locktype = 'advisory' and (classid::int, objid::int) = (${lockOf(database.schema, 'fence')}) and objsubid = 2
      and mode = $1 and granted and database = (select oid from pg_database where datname = current_database())`;
  const listHolders = (mode: string) => database.session.query<{ pid: number; id: string }>(text, [mode]);
  const findHolder = async () => (await listHolders('ExclusiveLock'))[0]?.pid;
  let holder: number | undefined;
  return {
    services: { pause: async () => void (holder = await pause().then(findHolder)), resume },
    isStillPaused: async () => holder !== undefined && holder === (await findHolder()),
    listTransactions: async () => (await listHolders('ShareLock')).map(({ id }) => id),
  };
}
