import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { MigrationWatch } from '@tradewind/chassis/postgres/migration-watch.ts';
import { StandardPool } from '@tradewind/chassis/postgres/pool.ts';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { Bulkhead } from '@tradewind/resilience/bulkhead.ts';
import type pg from 'pg';
import type { OpenContext } from '../../parts/part.ts';
import type { TablesDefinition } from '../definition.ts';
import { tableErrors } from '../errors.ts';
import { rowsIn, senderOf } from '../orm-statements.ts';
import type { TableStore } from '../port.ts';
import type { Ask, Prepared } from './ask.ts';
import { utcTypes } from './call/dates.ts';
import { Orms } from './call/orms.ts';
import { readMarks } from './change-marks.ts';
import { postgresContents } from './contents.ts';
import { HeldConnection } from './held-connection.ts';
import { prepareTables, type Destination } from './migrating/prepare.ts';
import { TABLE_SETTINGS } from './migrating/session.ts';
import { postgresProgress } from './progress.ts';
import { protectWritten } from './tenants/review.ts';
import { TENANT } from './tenants/row-security.ts';
import { PostgresTransaction, rethrow, toFirstEntry, type Site } from './transaction.ts';

type WatchedDestination = Destination & Partial<Pick<OpenContext, 'watch'>>;

/** The writes of requests leave some connections to queries, steps and projections, however many of them wait. */
const CONNECTIONS = { all: 6, ofRequests: 4 };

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

/** Opens a service's tables, after `prepareTables`. It throws as that does. */
export async function openTables<Db>(
  definition: TablesDefinition<Db>,
  place: WatchedDestination,
): Promise<TableStore<Db>> {
  const { url, watch } = place;
  const keeping = await prepareTables(definition, place);
  const { schema, own, role } = keeping;
  const migrations = new MigrationWatch(`${own}.migrations`, () => prepareTables(definition, place));
  const shared = { url, watch, migrations, queryTimeoutMs: 30_000, idleTimeoutMs: 60_000 };
  const settings = { ...TABLE_SETTINGS, statement_timeout: '25s', transaction_timeout: '0' };
  const transactions = new StandardPool({
    ...shared,
    connections: CONNECTIONS.all,
    settings,
    types: utcTypes,
    runsUserCode: true,
  });
  // A read of a projection's progress must not wait for a connection that the user's code holds.
  const reads = new StandardPool({ ...shared, connections: 2, settings: TABLE_SETTINGS });
  const site: Site<Db> = {
    schema,
    own,
    role,
    orms: new Orms(definition, schema),
    protect: place.tenants && ((connection) => protectWritten(connection, keeping)),
  };
  const requests = new Bulkhead({ clock: systemClock, limit: CONNECTIONS.ofRequests, queue: Infinity });
  const store: TableStore<Db> = {
    kind: 'database',
    inTurn: (work, deadline) => requests.run(work, { deadline }),
    async begin(purpose, first) {
      const held = await HeldConnection.begin(transactions, reads, {
        begin: BEGIN[purpose === 'read' ? 'read' : 'write'](own),
        // A projection counts a new partition as a write, and with tenants each new object must be protected.
        watchesCatalog: purpose === 'write' || (purpose === 'step' && Boolean(site.protect)),
        entry: toFirstEntry(site, first),
      });
      return new PostgresTransaction(held, site, purpose, first);
    },
    async transact(purpose, work, first) {
      const transaction = await store.begin(purpose, first);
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
    readChanges: (since) => readMarks(askOn(reads), own, since),
    onChange(task) {
      site.onChanged = task;
    },
    writers: async () => (await askOn(reads)<{ id: string }>(WRITERS, own)).map(({ id }) => id),
    ping: () => reads.ping().catch(rethrow),
    close: async () => void (await Promise.all([transactions.close(), reads.close()])),
  };
  await checkOrm(store).catch(async (error: unknown) => (await store.close(), Promise.reject(error)));
  return store;
}

/** No failure of our own statements is the fault of an event or a request, so each counts as an outage. */
function askOn(connection: Pick<StandardPool, 'query'>): Ask {
  return async <Row extends pg.QueryResultRow>(statement: string | Prepared, ...values: unknown[]) => {
    const config = typeof statement === 'string' ? { text: statement, values } : { ...statement, values };
    try {
      return (await connection.query<Row>(config)).rows;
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
