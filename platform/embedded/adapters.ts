import { parkingDatabases, parkingGroups, type ParkingGroup } from '@tradewind/access/parking-groups.ts';
import { databaseNames } from '@tradewind/access/service-access.ts';
import type { Clock } from '@tradewind/chassis/clock.ts';
import type { WatchConnections } from '@tradewind/chassis/connections.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import type { Tracer } from '@tradewind/chassis/tracer.ts';
import { localWakeup, type Wakeup } from '@tradewind/chassis/wakeup.ts';
import type { Outbox } from '@tradewind/event-store/outbox.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { openPostgresEventStore, type PostgresEventStoreOptions } from '@tradewind/event-store/postgres/store.ts';
import { topics } from '@tradewind/contracts/topology.ts';
import { migrate as migrateInventory } from '@tradewind/inventory/postgres/migrate.ts';
import type { ParkingLot } from '@tradewind/log/parking/port.ts';
import { openPostgresParkingLot } from '@tradewind/log/parking/postgres/lot.ts';
import type { Log } from '@tradewind/log/port.ts';
import { openPostgresLog } from '@tradewind/log/postgres/log.ts';
import type { Tasks } from '@tradewind/tasks/port.ts';
import { openPostgresTasks } from '@tradewind/tasks/postgres/tasks.ts';

/** Databases of the embedded topology: one a service that keeps something, one for log and tasks, one for the payment provider. */
export const embeddedDatabaseNames = [...databaseNames, 'brokers'] as const;
export type EmbeddedDatabaseName = (typeof embeddedDatabaseNames)[number];

export type EventStoreName = keyof typeof topics;

/** What the services are given here: every port on PostgreSQL. */
export interface Adapters {
  stores: Record<EventStoreName, EventStore & Outbox>;
  log: Log;
  parkingLots: Record<ParkingGroup, ParkingLot>;
  tasks: Tasks;
  wakeup: Wakeup;
  close(): Promise<void>;
}

interface AdapterRuntime {
  clock: Clock;
  random: Random;
  logger: Logger;
  /** Of the service that has this store. */
  tracerOf(name: EventStoreName): Tracer | undefined;
  watchOf(database: EmbeddedDatabaseName): WatchConnections;
}

/** Opens everything that several services share. @param url connection string of a database. */
export async function openAdapters(
  url: (name: EmbeddedDatabaseName) => string,
  { clock, random, logger, tracerOf, watchOf }: AdapterRuntime,
): Promise<Adapters> {
  const wakeup = localWakeup();
  const reach = (name: EmbeddedDatabaseName) => ({ url: url(name), watch: watchOf(name) });
  const store = (name: EventStoreName, more: Pick<PostgresEventStoreOptions, 'migrate'> = {}) =>
    openPostgresEventStore({
      ...more,
      ...reach(name),
      topic: topics[name],
      name,
      clock,
      wakeup,
      notify: false,
      tracer: tracerOf(name),
    });
  const lot = async (group: ParkingGroup) =>
    [group, await openPostgresParkingLot(reach(parkingDatabases[group]))] as const;
  const [orders, customers, inventory, payments, log, tasks, lots] = await Promise.all([
    store('orders'),
    store('customers'),
    store('inventory', { migrate: migrateInventory }),
    store('payments'),
    openPostgresLog({ ...reach('brokers'), clock, random, wakeup, logger }),
    // All consumers of the queues are in this process: no NOTIFY is needed to wake them.
    openPostgresTasks({ ...reach('brokers'), clock, random, wakeup, logger, notify: false }),
    Promise.all(parkingGroups.map(lot)),
  ]);
  const open = [orders, customers, inventory, payments, log, tasks, ...lots.map(([, each]) => each)];
  return {
    stores: { orders, customers, inventory, payments },
    log,
    parkingLots: Object.fromEntries(lots) as Record<ParkingGroup, ParkingLot>,
    tasks,
    wakeup,
    async close() {
      await Promise.all(open.map((each) => each.close()));
    },
  };
}
