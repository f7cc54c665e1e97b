import type { WatchConnections } from '@tradewind/chassis/connections.ts';
import type { AuditEntry } from '../../domain/changes.ts';
import { streamKinds } from '../../domain/order-stream.ts';
import type { ReadModel } from '../port.ts';
import { connect } from './database.ts';
import { postgresGenerations } from './generations.ts';
import { listSql } from './list.ts';
import { migrate } from './migrate.ts';
import { postgresProjection } from './projection.ts';
import { toCounts, ORDER_COLUMNS, toOrderView, type OrderRow } from './rows.ts';

interface AuditRow {
  kind: number;
  first_version: number;
  last_version: number;
  entries: AuditEntry[];
}

/**
 * Opens the read model in PostgreSQL.
 * @param url of a database of its own. `connections` at most, default 3, and two more while it is rebuilt.
 */
export async function openPostgresReadModel({
  url,
  connections = 3,
  watch,
}: {
  url: string;
  connections?: number;
  watch?: WatchConnections;
}): Promise<ReadModel> {
  await migrate(url);
  const database = connect(url, connections, watch);
  const { query } = database;
  return {
    ...postgresProjection(database, 'live'),

    async order(orderId) {
      const [row] = await query<OrderRow>(
        `select ${ORDER_COLUMNS} from live.orders where order_id = $1 and placed_at is not null`,
        [orderId],
      );
      return row && toOrderView(row);
    },

    async list(filter, cursor, limit) {
      const { text, values } = listSql(filter, cursor, limit);
      const orders = (await query<OrderRow>(text, values)).map(toOrderView);
      const shown = orders.slice(0, limit);
      const last = shown.at(-1);
      return {
        orders: shown,
        ...(last && orders.length > limit && { next: { placedAt: last.placedAt, orderId: last.orderId } }),
      };
    },

    async audit(orderId) {
      const rows = await query<AuditRow>(
        'select kind, first_version, last_version, entries from live.audit where order_id = $1',
        [orderId],
      );
      return rows.flatMap(({ kind: index, first_version: first, last_version: last, entries }) => {
        const kind = streamKinds[index];
        return kind ? [{ kind, orderId, first, last, entries }] : [];
      });
    },

    counts: async () => toCounts(await query('select name, sum(count)::bigint as count from live.tally group by name')),
    positions: () => query('select topic, partition, next from live.positions order by topic, partition'),
    generations: postgresGenerations(database),
    ping: () => database.ping(),
    close: () => database.close(),
  };
}
