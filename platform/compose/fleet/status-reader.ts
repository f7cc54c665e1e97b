import type { PlatformStatus } from '@tradewind/console/status.ts';
import { parkingDatabases } from '@tradewind/access/parking-groups.ts';
import type { BrokerConnections } from '@tradewind/access/brokers.ts';
import { readStatus } from '@tradewind/access/read-status.ts';
import { storeNames } from '@tradewind/shop/ledger/ledger-sources.ts';
import { PostgresPool } from '@tradewind/chassis/postgres/pool.ts';

const COUNT_PARKED = "select count(*)::int as records from parking.records where state = 'parked'";
const COUNT_OUTBOX =
  'select (select count(*)::int from outbox_log) as log, (select count(*)::int from outbox_tasks) as tasks';

/** What the console shows, read beside the services. */
export interface StatusReader {
  status(): Promise<PlatformStatus>;
  close(): Promise<void>;
}

export interface StatusReaderOptions {
  /** Connection string of each database, by a user that may read it. */
  databases: Record<string, string>;
  brokers: BrokerConnections;
  /** Orders and sagas by state, as `GET /history/counts` tells. */
  counts(): Promise<Pick<PlatformStatus, 'orders' | 'sagas'>>;
}

export function openStatusReader({ databases, brokers: { log, tasks }, counts }: StatusReaderOptions): StatusReader {
  const pools = storeNames.map((name) => ({ name, pool: openPool(databases[name] ?? '') }));
  const lots = new Map<string, PostgresPool>(
    Object.entries(parkingDatabases).map(([group, name]) => [group, openPool(databases[name] ?? '')]),
  );
  const outboxes = () =>
    Promise.all(
      pools.map(async ({ name, pool }) => {
        const { rows } = await pool.query<{ log: number; tasks: number }>({ text: COUNT_OUTBOX });
        return { name, log: rows[0]?.log ?? 0, tasks: rows[0]?.tasks ?? 0 };
      }),
    );
  const parkedRecords = async (group: string) =>
    (await lots.get(group)?.query<{ records: number }>({ text: COUNT_PARKED }))?.rows[0]?.records;
  return {
    status: () => readStatus({ log, tasks, counts, outboxes, parkedRecords }),
    async close() {
      await Promise.all([...pools.map(({ pool }) => pool), ...lots.values()].map((pool) => pool.close()));
    },
  };
}

/** Orders and sagas by state, as the gateway tells an operator. @throws Error when it does not. */
export async function fetchOrderCounts(
  origin: string,
  token: string,
): Promise<Pick<PlatformStatus, 'orders' | 'sagas'>> {
  const answer = await fetch(`${origin}/history/counts`, {
    headers: { authorization: `Bearer ${token}` },
    signal: AbortSignal.timeout(5_000),
  });
  if (!answer.ok) throw new Error(`orders cannot be counted: status ${answer.status}`);
  return (await answer.json()) as Pick<PlatformStatus, 'orders' | 'sagas'>;
}

function openPool(url: string): PostgresPool {
  return new PostgresPool({ url, connections: 1, settings: {}, queryTimeoutMs: 10_000, idleTimeoutMs: 10_000 });
}
