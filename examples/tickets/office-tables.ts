import { sql } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/node-postgres';
import { bigint, integer, pgTable, primaryKey, text, timestamp } from 'drizzle-orm/pg-core';
import { tables } from 'tradewind';

export const officeTables = tables({
  migrations: new URL('migrations', import.meta.url),
  orm: ({ pool }) => drizzle(pool),
});

/** The database fills this column in, and filters by it. Each key needs it. */
const tenant = () =>
  text()
    .notNull()
    .default(sql`current_setting('tradewind.tenant')`);

export const people = pgTable(
  'people',
  { tenant: tenant(), id: text().notNull(), name: text(), email: text() },
  (row) => [primaryKey({ columns: [row.tenant, row.id] })],
);

export const titles = pgTable('titles', { tenant: tenant(), id: text().notNull(), title: text().notNull() }, (row) => [
  primaryKey({ columns: [row.tenant, row.id] }),
]);

export const orders = pgTable(
  'orders',
  {
    tenant: tenant(),
    id: text().notNull(),
    customerId: text('customer_id').notNull(),
    status: text().notNull(),
    decidedAt: timestamp('decided_at', { withTimezone: true, mode: 'string' }).notNull(),
  },
  (row) => [primaryKey({ columns: [row.tenant, row.id] })],
);

/** A line has the seats that an order has asked of one show, and got. */
export const lines = pgTable(
  'lines',
  {
    tenant: tenant(),
    orderId: text('order_id').notNull(),
    showId: text('show_id').notNull(),
    seats: integer().notNull(),
    cents: bigint({ mode: 'number' }).notNull(),
  },
  (row) => [primaryKey({ columns: [row.tenant, row.orderId, row.showId] })],
);
