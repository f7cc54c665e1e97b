import { sql } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/node-postgres';
import { bigint, integer, pgTable, text, timestamp } from 'drizzle-orm/pg-core';
import { tables } from 'tradewind';

export const officeTables = tables({
  migrations: new URL('migrations', import.meta.url),
  orm: ({ pool }) => drizzle(pool, { casing: 'snake_case' }),
});

/** The database fills this column in, and filters by it. */
const tenant = () =>
  text()
    .notNull()
    .default(sql`current_setting('tradewind.tenant')`);

export const people = pgTable('people', { tenant: tenant(), id: text().notNull(), name: text(), email: text() });

export const titles = pgTable('titles', { tenant: tenant(), id: text().notNull(), title: text().notNull() });

export const orders = pgTable('orders', {
  tenant: tenant(),
  id: text().notNull(),
  customerId: text().notNull(),
  status: text().notNull(),
  decidedAt: timestamp({ withTimezone: true, mode: 'string' }).notNull(),
});

/** A line has the seats that an order has asked of one show, and got. */
export const lines = pgTable('lines', {
  tenant: tenant(),
  orderId: text().notNull(),
  showId: text().notNull(),
  seats: integer().notNull(),
  cents: bigint({ mode: 'number' }).notNull(),
});
