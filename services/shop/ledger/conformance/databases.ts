import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom } from '@tradewind/chassis/system/random.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { topics } from '@tradewind/contracts/topology.ts';
import { openPostgresViewStore } from '@tradewind/core/views/store/postgres/store.ts';
import { openPostgresEventStore } from '@tradewind/event-store/postgres/store.ts';
import { openPostgresParkingLot } from '@tradewind/log/parking/postgres/lot.ts';
import { openPostgresLog } from '@tradewind/log/postgres/log.ts';
import { migrate as migrateStoredRows } from '@tradewind/notifications/stored-rows/postgres/rows.ts';
import { openPostgresChargeStore } from '@tradewind/payments/simulated-provider/postgres/charge-store.ts';
import { openPostgresTasks } from '@tradewind/tasks/postgres/tasks.ts';
import { connectTo, testDatabase } from '../../../../test/harness/database.ts';
import { storeNames, type SampleRun } from './sample-run.ts';
import { writeBook, writeLog, writeStore } from './write-sample.ts';
import { writeViews } from './write-views.ts';

export type Databases = Record<(typeof names)[number], string>;
const names = [...storeNames, 'provider', 'order_history', 'notifications', 'brokers'] as const;
const world = { clock: systemClock, random: systemRandom, wakeup: localWakeup() };

/** Tables that tests change. */
const store = ['events', 'outbox_log', 'relay_position'];
const tables: Record<keyof Databases, string[]> = {
  orders: [...store, 'timers'],
  customers: store,
  inventory: [...store, 'levels'],
  payments: store,
  provider: ['entries'],
  order_history: ['views.rows', 'views.positions'],
  notifications: ['events'],
  brokers: ['log.entries'],
};
const saved = (table: string) => `saved_${table.replace('.', '_')}`;

export interface SampleDatabases {
  databases: Databases;
  /** Restores the tables of a database. */
  restore(name: keyof Databases): Promise<void>;
  drop(): Promise<void>;
}

/** Writes a run to real databases through the adapters that services use, and closes these. */
export async function writeSampleDatabases(run: SampleRun): Promise<SampleDatabases> {
  const made = await Promise.all(names.map(async (name) => [name, await testDatabase()] as const));
  const databases = Object.fromEntries(made.map(([name, { url }]) => [name, url])) as Databases;
  await Promise.all([
    ...storeNames.map(async (name) => {
      const store = await openPostgresEventStore({
        url: databases[name],
        topic: topics[name],
        name,
        clock: systemClock,
      });
      await writeStore(run, name, store);
      await store.close();
    }),
    brokers(run, databases.brokers),
    book(run, databases.provider),
    history(run, databases.order_history),
    notifications(run, databases.notifications),
  ]);
  for (const url of [databases.orders, databases.order_history]) await (await openPostgresParkingLot({ url })).close();
  await Promise.all(
    names.map((name) =>
      execute(databases[name], tables[name].map((table) => `create table ${saved(table)} as table ${table}`).join(';')),
    ),
  );
  return {
    databases,
    restore: (name) =>
      execute(
        databases[name],
        tables[name].map((table) => `delete from ${table}; insert into ${table} table ${saved(table)}`).join(';'),
      ),
    drop: async () => {
      await Promise.all(made.map(([, { drop }]) => drop()));
    },
  };
}

export async function execute(url: string, statement: string): Promise<void> {
  const client = await connectTo(url);
  await client.query(statement).finally(() => client.end());
}

export async function openBrokers(url: string) {
  const [log, tasks] = await Promise.all([openPostgresLog({ url, ...world }), openPostgresTasks({ url, ...world })]);
  return {
    log,
    tasks,
    close: async () => {
      await Promise.all([log.close(), tasks.close()]);
    },
  };
}

async function brokers(run: SampleRun, url: string): Promise<void> {
  const { log, close } = await openBrokers(url);
  await writeLog(run, log);
  await close();
}

async function book(run: SampleRun, url: string): Promise<void> {
  const opened = await openPostgresChargeStore({ url });
  await writeBook(run, opened);
  await opened.close();
}

async function history(run: SampleRun, url: string): Promise<void> {
  const store = await openPostgresViewStore({ url });
  await writeViews(run, 'order-history', store);
  await store.close();
}

async function notifications(run: SampleRun, url: string): Promise<void> {
  const name = 'notifications';
  const store = await openPostgresEventStore({ url, topic: `tradewind.${name}`, name, clock: systemClock });
  await migrateStoredRows(url);
  const views = await openPostgresViewStore({ url });
  await Promise.all([writeStore(run, name, store), writeViews(run, 'notifications', views)]);
  await Promise.all([store.close(), views.close(), (await openPostgresParkingLot({ url })).close()]);
}
