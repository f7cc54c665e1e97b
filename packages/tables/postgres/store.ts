import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { StandardPool } from '@tradewind/chassis/postgres/pool.ts';
import { schemaNamed } from '@tradewind/chassis/postgres/schema.ts';
import { StandardClient } from '@tradewind/chassis/postgres/standard-client.ts';
import { SILENCE_LIMIT_MS, standardTypes } from '@tradewind/chassis/postgres/standard.ts';
import type { OpenContext } from '@tradewind/declaration/part.ts';
import pg from 'pg';
import type { TablesDefinition } from '../definition.ts';
import { tableErrors } from '../errors.ts';
import { rowsIn, senderOf } from '../orm-statements.ts';
import type { TableStore } from '../port.ts';
import { postgresContents } from './contents.ts';
import { HeldConnection } from './held-connection.ts';
import { readMigrations, runMigrations } from './migrations.ts';
import { Orms } from './orms.ts';
import { postgresProgress, progressMigrations, progressSchemaOf, type Ask } from './progress.ts';
import { ALL_TENANTS, protectRows, TENANT } from './row-security.ts';
import { PostgresTransaction, rethrow, type Site } from './transaction.ts';

type Place = Pick<OpenContext, 'url' | 'tenants'> & Partial<Pick<OpenContext, 'watch' | 'runtime'>>;

/** Each transaction that writes holds a shared advisory lock of this class. It blocks nobody, and only shows who writes. */
const WRITER_LOCK = 0x7477_7462;
const WRITERS = `
  select virtualtransaction as id from pg_locks join pg_database d on d.oid = database
  where datname = current_database() and locktype = 'advisory' and classid = ${WRITER_LOCK} and objid = hashtext($1)::oid`;

/** A write does not begin on a read-only server, so a later refusal of one is the fault of its statement, and no outage. */
const BEGIN = {
  write: (own: string) =>
    `begin; select pg_advisory_xact_lock_shared(${WRITER_LOCK}, hashtext('${own}')) where (case current_setting('transaction_read_only') when 'on' then 'the server is read-only' end)::int is null`,
  read: () => 'begin isolation level repeatable read read only',
};
const SETTINGS = { synchronous_commit: 'on', row_security: 'on' };

/** The driver would read a `date` as midnight in the zone of the process, which is another day in UTC. */
const types: pg.CustomTypesConfig = {
  getTypeParser: (oid: number) => (oid === pg.types.builtins.DATE ? String : standardTypes.getTypeParser(oid)),
};

/**
 * Migrates a service's tables, and keeps their tenants apart. Processes that start at the same time wait for each other.
 * @throws CodedError `tables-refused` · `tables-unavailable`
 */
export async function prepareTables(
  definition: TablesDefinition,
  { url, tenants }: Place,
): Promise<Site & { edited: string[] }> {
  const [own, schema] = [progressSchemaOf(url), definition.schema ?? schemaNamed(url, 'tables')];
  const migrations = [...progressMigrations(own), ...readMigrations(definition, schema)];
  const client = new StandardClient({ url, queryTimeoutMs: 0 });
  try {
    const limit = { idle_session_timeout: String(SILENCE_LIMIT_MS) };
    await client.openSession({
      ...SETTINGS,
      ...limit,
      search_path: `"${schema}", public`,
      [ALL_TENANTS]: 'on',
      [TENANT]: '',
    });
    await client.query('select pg_advisory_lock(hashtextextended($1, 0))', [`tradewind tables ${schema}`]);
    await client.query(`create schema if not exists ${own}; create schema if not exists "${schema}"`);
    const protect = async () => (tenants ? protectRows(client, schema) : undefined);
    const { checked: role, edited } = await runMigrations(client, `${own}.migrations`, migrations, protect);
    return { schema, role, edited };
  } catch (error) {
    return rethrow(error);
  } finally {
    await client.end();
  }
}

/** Opens a service's tables, after `prepareTables`. It throws as that does. */
export async function openTables<Db>(definition: TablesDefinition<Db>, place: Place): Promise<TableStore<Db>> {
  const { url, watch } = place;
  const [site, own] = [await prepareTables(definition, place), progressSchemaOf(url)];
  for (const name of site.edited)
    place.runtime?.logger.warn(
      { code: 'declaration-doubtful' },
      `the migration ${name} was edited after it ran, and does not run again: put the change into a new one`,
    );
  const orms = new Orms(definition, site.schema);
  const shared = { url, watch, queryTimeoutMs: 30_000, idleTimeoutMs: 60_000 };
  const settings = { ...SETTINGS, statement_timeout: '25s', transaction_timeout: '0' };
  const transactions = new StandardPool({ ...shared, connections: 6, settings, types, runsUserCode: true });
  // A read of a projection's progress must not wait for a connection that the user's code holds.
  const reads = new StandardPool({ ...shared, connections: 2, settings: SETTINGS });
  const store: TableStore<Db> = {
    kind: 'database',
    async begin(purpose) {
      const held = await HeldConnection.begin(
        transactions,
        reads,
        `${BEGIN[purpose](own)}; set local ${ALL_TENANTS} = 'on'`,
      );
      return new PostgresTransaction(held, site, orms);
    },
    async transact(purpose, work) {
      const transaction = await store.begin(purpose);
      try {
        const result = await work(transaction);
        await transaction.commit();
        return result;
      } finally {
        await transaction.end();
      }
    },
    progressOf: (projection, transaction) => postgresProgress(askOn(transaction?.connection ?? reads), own, projection),
    contentsIn: ({ connection }) => postgresContents(askOn(connection), site.schema, own),
    writers: async () => (await askOn(reads)<{ id: string }>(WRITERS, own)).map(({ id }) => id),
    ping: () => reads.ping().catch(rethrow),
    close: async () => void (await Promise.all([transactions.close(), reads.close()])),
  };
  await checkOrm(store).catch(async (error: unknown) => (await store.close(), Promise.reject(error)));
  return store;
}

/** No failure of our own statements is the fault of an event or a request, so each counts as an outage. */
function askOn(connection: Pick<StandardPool, 'query'>): Ask {
  return async <Row extends pg.QueryResultRow>(text: string, ...values: unknown[]) => {
    try {
      return (await connection.query<Row>({ text, values })).rows;
    } catch (cause) {
      throw tableErrors.error('tables-unavailable', errorMessage(cause), { cause });
    }
  };
}

/** An ORM with connections of its own would write outside of our transactions, and for no tenant. */
async function checkOrm<Db>(store: TableStore<Db>): Promise<void> {
  const probe = `select 'yes' as joined where current_setting('${TENANT}', true) = '?'`;
  const found = await store.transact('read', (transaction) =>
    transaction.runFor('?', (db) => senderOf(db)?.(probe, [])),
  );
  if (rowsIn(found)?.length !== 1)
    throw tableErrors.error(
      'tables-refused',
      'orm of tables(…) must return a Drizzle, Kysely or Prisma that is made on the pool that it gets, as in ({ pool }) => drizzle(pool)',
    );
}
