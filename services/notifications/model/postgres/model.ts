import { mapTransientErrors } from '@tradewind/chassis/postgres/errors.ts';
import type { WatchConnections } from '@tradewind/chassis/connections.ts';
import { MigrationWatch } from '@tradewind/chassis/postgres/migration-watch.ts';
import { StandardPool } from '@tradewind/chassis/postgres/pool.ts';
import { Batcher } from '@tradewind/chassis/system/batcher.ts';
import { storeErrors } from '@tradewind/event-store/port.ts';
import type pg from 'pg';
import type { Notification } from '../../domain/notification.ts';
import { toPage } from '../page.ts';
import type { NotificationCursor, NotificationModel } from '../port.ts';
import { migrate } from './migrate.ts';

const toStoreError = mapTransientErrors(storeErrors, 'store-unavailable');

/**
 * The statement that stores notifications. It inserts rows in a fixed order, so that two processes with the same rows
 * cannot deadlock.
 */
const KEEP_FIRST = {
  name: 'keep-first',
  text: `
  insert into notifications (order_id, kind, customer_id, subject, text, at)
  select "orderId", kind, "customerId", subject, text, at
  from json_to_recordset($1::json) as given ("orderId" text, kind text, "customerId" text, subject text, text text, at bigint)
  order by "orderId" collate "C", kind collate "C"
  on conflict (order_id, kind) do nothing
  returning order_id, kind`,
};

interface Row {
  order_id: string;
  kind: Notification['kind'];
  customer_id: string;
  subject: string;
  text: string;
  at: string;
}

/**
 * Notifications in PostgreSQL.
 * @param url of a database of its own. `connections` at most, default 2.
 */
export async function openPostgresNotifications({
  url,
  connections = 2,
  watch,
}: {
  url: string;
  connections?: number;
  watch?: WatchConnections;
}): Promise<NotificationModel> {
  await migrate(url);
  const pool = new StandardPool({
    url,
    connections,
    settings: { synchronous_commit: 'on' },
    queryTimeoutMs: 30_000,
    idleTimeoutMs: 60_000,
    watch,
    migrations: new MigrationWatch('notifications_migrations', () => migrate(url)),
  });
  const query: Query = async <Result extends pg.QueryResultRow>(statement: Statement, values: unknown[] = []) => {
    try {
      return (await pool.query<Result>({ ...statement, values })).rows;
    } catch (error) {
      throw toStoreError(error);
    }
  };
  const keeping = new Batcher<Notification, boolean>({
    send: (notifications) => keepAll(notifications, query),
    weigh: () => 1,
    maxWeight: 1_000,
    everyMs: 25,
  });
  return {
    keep: (notification) => keeping.add(notification),
    async list({ customerId }, cursor, limit) {
      const { text, values } = listSql(customerId, cursor, limit + 1);
      return toPage((await query<Row>({ text }, values)).map(toNotification), limit);
    },
    ping: () =>
      pool.ping().catch((error: unknown) => {
        throw toStoreError(error);
      }),
    close: () => pool.close(),
  };
}

/** An SQL statement. One with a name is prepared once for each connection. */
interface Statement {
  name?: string;
  text: string;
}
type Query = <Result extends pg.QueryResultRow>(statement: Statement, values: unknown[]) => Promise<Result[]>;

/**
 * Stores a batch of notifications. Of several with the same order and kind, only the first goes to the database, since
 * the statement would keep an arbitrary one.
 */
async function keepAll(notifications: Notification[], query: Query): Promise<boolean[]> {
  const firsts = new Map<string, Notification>();
  for (const each of notifications) if (!firsts.has(keyOf(each))) firsts.set(keyOf(each), each);
  const rows = await query<Pick<Row, 'order_id' | 'kind'>>(KEEP_FIRST, [JSON.stringify([...firsts.values()])]);
  const kept = new Set(rows.map(({ order_id: orderId, kind }) => firsts.get(keyOf({ orderId, kind }))));
  return notifications.map((each) => kept.has(each));
}

function keyOf({ orderId, kind }: Pick<Notification, 'orderId' | 'kind'>): string {
  return `${orderId} ${kind}`;
}

function listSql(
  customerId: string | undefined,
  cursor: NotificationCursor | undefined,
  limit: number,
): { text: string; values: unknown[] } {
  const values: unknown[] = [];
  const add = (value: unknown) => `$${values.push(value)}`;
  const conditions = ['true'];
  if (customerId !== undefined) conditions.push(`customer_id = ${add(customerId)}`);
  if (cursor)
    conditions.push(`(at, order_id, kind) < (${add(cursor.at)}, ${add(cursor.orderId)}, ${add(cursor.kind)})`);
  const text = `select order_id, kind, customer_id, subject, text, at from notifications where ${conditions.join(' and ')}
    order by at desc, order_id desc, kind desc limit ${add(limit)}`;
  return { text, values };
}

function toNotification({ order_id: orderId, customer_id: customerId, kind, subject, text, at }: Row): Notification {
  return { orderId, customerId, kind, subject, text, at: Number(at) };
}
