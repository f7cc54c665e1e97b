import type { Connection } from '@tradewind/chassis/postgres/connection.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { reviewOptions, type KnownOptions } from '@tradewind/messages/options.ts';
import type pg from 'pg';
import { port } from '../parts/port.ts';
import type { StepWork, Uncommitted } from '../workers/transactional.ts';
import { slotOf } from './changes/slots.ts';
import { storeOf, type Tables, type TablesDefinition } from './definition.ts';
import { tableErrors } from './errors.ts';
import { toPortPeople } from './people.ts';
import type { TableStore } from './port.ts';
import { StandIns } from './stand-ins.ts';
import { toTablesWrite, type TablesWrite } from './write.ts';

const OPTIONS: KnownOptions<TablesDefinition> = {
  migrations: 'plain',
  orm: 'plain',
  people: 'guard',
  schema: 'guard',
  simulate: 'plain',
  strict: 'guard',
};

const WRITES = new Set(['INSERT', 'UPDATE', 'DELETE', 'MERGE']);

/** A program that only declares or simulates its tables needs no driver. */
const loadPostgres = () => import('./postgres/store.ts');

/**
 * Declares a service's own tables, which projections, workers and routes write, and which queries read.
 * @throws CodedError `declaration-invalid`
 */
export function tables<Db = Pick<pg.Pool, 'query'>, StandIn = Record<string, unknown>>(
  definition: TablesDefinition<Db, StandIn>,
): Tables<Db, StandIn>;
export function tables(definition: TablesDefinition): Tables {
  const doubts = reviewOptions('tables(…)', definition, OPTIONS);
  checkDefinition(definition);
  checkPeople(definition);
  const { simulate = () => ({}), people } = definition;
  const declared: Tables = {
    ...port<{ standIn(tenant?: string): unknown }>('tables', {
      database: 'service',
      // An erasure also reaches these tables through projections, and searches them itself.
      people: typeof people === 'object' ? toPortPeople(people) : 'none',
      open: async (context) => ({
        ...(await (await loadPostgres()).openTables(definition, { ...context, logger: context.runtime.logger })),
        standIn: refuseStandIn,
      }),
      simulate: ({ durable }) =>
        new StandIns(
          durable(() => new Map()),
          simulate,
        ),
      errors: {
        refused: () => tableErrors.error('tables-unavailable'),
        lost: () => tableErrors.error('tables-unavailable', 'the answer got lost'),
      },
    }),
    definition,
    migrationFor: (tenants, waiting) => async (url) =>
      void (await (
        await import('./postgres/migrating/prepare.ts')
      ).prepareTables(definition, { ...waiting, url, tenants })),
    warnings: () => doubts,
    write: (options) => toTablesWrite(declared, options) as TablesWrite<never>,
    begin(context, work) {
      const store = storeOf(context, declared);
      return store
        ? beginStep(store, work)
        : (context.use(declared) as StandIns<unknown>).begin(work.tenant, work.simulate);
    },
  };
  return declared;
}

function checkDefinition(definition: TablesDefinition): void {
  const { migrations, schema } = asRecord(definition) as TablesDefinition;
  if (schema !== undefined && !/^[a-z_][a-z0-9_]{0,62}$/.test(schema))
    refuseDeclaration('the schema of tables(…) must be a name of lower-case letters, digits and underscores');
  if (migrations === undefined ? schema === undefined : typeof migrations !== 'object')
    refuseDeclaration("tables(…) needs its migrations, as in { migrations: new URL('migrations', import.meta.url) }");
}

function checkPeople({ people = 'none' }: TablesDefinition): void {
  if (people !== 'none' && (typeof people?.export !== 'function' || typeof people.erase !== 'function'))
    refuseDeclaration("the option people of tables(…) needs both export and erase, or must be 'none'");
}

async function beginStep<Result>(
  store: TableStore,
  { tenant, signal, about, run, onWrite }: StepWork<unknown, unknown, Result>,
): Promise<Uncommitted<Result>> {
  const transaction = await store.begin('step', { tenant });
  signal?.addEventListener('abort', () => void transaction.end());
  try {
    signal?.throwIfAborted();
    const result = await transaction.runFor(
      tenant,
      run,
      onWrite && ((connection) => reportWrites(connection, onWrite)),
    );
    transaction.markChanged(about === undefined ? undefined : slotOf(tenant, about));
    return { result, transaction };
  } catch (error) {
    await transaction.end();
    throw error;
  }
}

function reportWrites(connection: Connection, onWrite: (rowCount: number) => void): Connection {
  return {
    async query<Row extends pg.QueryResultRow>(statement: Parameters<Connection['query']>[0]) {
      const result = await connection.query<Row>(statement);
      if (WRITES.has(result.command)) onWrite(result.rowCount ?? 0);
      return result;
    },
  };
}

function refuseStandIn(): never {
  throw new Error('tables have a stand-in only in a simulation: give the worker the option "transaction"');
}
