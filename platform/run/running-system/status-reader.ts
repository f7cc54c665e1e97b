import { StandardPool } from '@tradewind/chassis/postgres/pool.ts';
import type { PlatformStatus } from '@tradewind/console/status.ts';
import { databaseName } from '@tradewind/core/services/access.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { slowCallsLevel, type SlowCalls } from '@tradewind/core/workers/runtime/slow-calls.ts';
import { COUNT_BACKLOGS } from '@tradewind/event-store/postgres/backlog.ts';
import type { Waiting } from '@tradewind/tasks/add-waiting.ts';
import type { BrokerConnections } from './brokers.ts';
import { parks, readStatus, type StatusSources } from './read-status.ts';

const COUNT_PARKED = "select count(*)::int as records from parking.records where state = 'parked' and group_name = $1";
const READ_LEVEL = 'select data from levels where name = $1';

/** Reads the status that the console shows, through connections separate from the services'. */
export interface StatusReader {
  status(gateway: StatusSources['gateway']): Promise<PlatformStatus>;
  close(): Promise<void>;
}

/** @param databases the connection string of each database, for a user that may read it */
export function openStatusReader(
  system: System,
  databases: Record<string, string>,
  { log, tasks }: BrokerConnections,
): StatusReader {
  // A pool connects on first use, so a service without a database costs nothing.
  const services = system.services.map(({ name, needs }) => ({
    name,
    needs,
    pool: openPool(databases[databaseName(name)] ?? ''),
  }));
  const outboxes = () =>
    Promise.all(
      services
        .filter(({ needs }) => needs.store)
        .map(async ({ name, pool }) => ({ name, ...(await countOutbox(pool)) })),
    );
  const backlogs = async () => {
    const counting = services
      .filter(({ needs }) => needs.store)
      .map(({ pool }) => pool.query<Waiting>({ text: COUNT_BACKLOGS }));
    return (await Promise.all(counting)).flatMap(({ rows }) => rows);
  };
  const parkedRecords = async (group: string) => {
    const owner = services.find(({ needs }) => parks(needs, group));
    return (await owner?.pool.query<{ records: number }>({ text: COUNT_PARKED, values: [group] }))?.rows[0]?.records;
  };
  const slowCalls = async (service: string) => {
    const { pool } = services.find(({ name }) => name === service) ?? {};
    return (
      (await pool?.query<{ data: SlowCalls }>({ text: READ_LEVEL, values: [slowCallsLevel.nameOf()] }))?.rows[0]
        ?.data ?? {}
    );
  };
  return {
    status: (gateway) => readStatus(system, { log, tasks, backlogs, gateway, outboxes, parkedRecords, slowCalls }),
    async close() {
      await Promise.all(services.map(({ pool }) => pool.close()));
    },
  };
}

async function countOutbox(pool: StandardPool): Promise<{ log: number; tasks: number }> {
  const { rows } = await pool.query<{ log: number; tasks: number }>({
    text: `select (select count(*)::int from waiting_events(0, null)) as log, (select count(*)::int from outbox_tasks) as tasks`,
  });
  return rows[0] ?? { log: 0, tasks: 0 };
}

function openPool(url: string): StandardPool {
  return new StandardPool({
    url,
    schemas: ['parking'],
    connections: 1,
    settings: {},
    queryTimeoutMs: 10_000,
    idleTimeoutMs: 10_000,
  });
}
