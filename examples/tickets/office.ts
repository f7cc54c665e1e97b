import { desc, eq, sql } from 'drizzle-orm';
import { contract, get, id, projection, query, service, z } from 'tradewind';
import { customers, sales, shows, venues } from './contracts.ts';
import { lines, officeTables, orders, people, titles } from './office-tables.ts';

export const desk = projection('desk', {
  from: [customers, shows, sales],
  into: officeTables,
  fills: ['people', 'titles', 'orders', 'lines'],
  on: {
    SignedUp: (db, { customerId, name, email }) => db.insert(people).values({ id: customerId, name, email }),
    Renamed: (db, { customerId, name }) => db.update(people).set({ name }).where(eq(people.id, customerId)),
    EmailChanged: (db, { customerId, email }) => db.update(people).set({ email }).where(eq(people.id, customerId)),
    Announced: (db, { showId, title }) => db.insert(titles).values({ id: showId, title }),
    Held: (db, { orderId, showId, price }) =>
      db
        .insert(lines)
        .values({ orderId, showId, seats: 1, cents: price })
        .onConflictDoUpdate({
          target: [lines.tenant, lines.orderId, lines.showId],
          set: { seats: sql`${lines.seats} + 1`, cents: sql`${lines.cents} + ${price}` },
        }),
    Confirmed: (db, { orderId, customerId }, { time }) =>
      db.insert(orders).values({ id: orderId, customerId, status: 'confirmed', decidedAt: time }),
    Cancelled: (db, { orderId, customerId }, { time }) =>
      db.insert(orders).values({ id: orderId, customerId, status: 'cancelled', decidedAt: time }),
  },
  expiresWith: {
    'sales.order': {
      key: 'orderId',
      remove: (db, orderId) =>
        Promise.all([
          db.delete(orders).where(eq(orders.id, orderId)),
          db.delete(lines).where(eq(lines.orderId, orderId)),
        ]),
    },
  },
  erase: (db, customerId) => db.delete(people).where(eq(people.id, customerId)),
});

/** With this collation, sorting and `lower` know all letters, whatever the locale of the database. */
const UNICODE = sql`collate "und-x-icu"`;
const SORTS = {
  newest: desc(orders.decidedAt),
  name: sql`${people.name} ${UNICODE}`,
  title: sql`${titles.title} ${UNICODE}`,
  amount: desc(lines.cents),
};
const searched = sql`lower(concat_ws(' ', ${people.name}, ${people.email}, ${titles.title}) ${UNICODE})`;

export const orderList = query('orders', {
  from: desk,
  input: z.object({
    search: z.string().max(200).optional(),
    sort: z.enum(['newest', 'name', 'title', 'amount']).default('newest'),
  }),
  row: z.object({
    orderId: id,
    name: z.string().nullable(),
    title: z.string().nullable(),
    seats: z.int().nullable(),
    cents: z.int().nullable(),
    status: z.string(),
    decidedAt: z.iso.datetime(),
  }),
  run: (db, { search, sort }, { limit, offset }) =>
    db
      .select({
        orderId: orders.id,
        name: people.name,
        title: titles.title,
        seats: lines.seats,
        cents: lines.cents,
        status: orders.status,
        decidedAt: orders.decidedAt,
      })
      .from(orders)
      .leftJoin(people, eq(people.id, orders.customerId))
      .leftJoin(lines, eq(lines.orderId, orders.id))
      .leftJoin(titles, eq(titles.id, lines.showId))
      .where(search ? sql`strpos(${searched}, ${search.toLowerCase()}) > 0` : undefined)
      .orderBy(SORTS[sort], orders.id, lines.showId)
      .limit(limit)
      .offset(offset),
});

export default service(
  contract('office'),
  [get('/office/orders', orderList, { roles: ['organiser'], shared: true })],
  venues,
);
