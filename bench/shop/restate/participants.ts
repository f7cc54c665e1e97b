import { setTimeout as sleep } from 'node:timers/promises';
import { service, type Context } from '@restatedev/restate-sdk';
import type pg from 'pg';
import { PROVIDER_MS, type Order } from '../peers/serve.ts';
import { STOCK_TABLE } from '../peers/stock.ts';
import type { Tally } from '../peers/tally.ts';

export type Terms = Order & { total: number };

/** What the workflow tells the history: the order's new state, and what has happened since the last report. */
export interface Report {
  terms: Terms;
  state: 'placed' | 'confirmed' | 'ended';
  placedAt: string;
  settledAt?: string;
  entries: { what: string; at: string }[];
}

export const TABLES = `
  create table done (id text collate "C" primary key, data json);
  create table credit (customer_id text collate "C" primary key, held bigint, used bigint) with (fillfactor = 70);
  ${STOCK_TABLE};
  create table orders (order_id text collate "C" primary key, rank int, data json) with (fillfactor = 90);
  create table trail (order_id text collate "C", rank int, entries json, primary key (order_id, rank))`;

/** A step may run twice, so each statement takes effect only together with its row in `done`. */
const ONCE = 'with first as (insert into done values ($1, $2) on conflict do nothing returning 1)';
const STATEMENTS = {
  note: `${ONCE} select`,
  credit: `${ONCE} update credit set held = held + $4, used = used + $5 where customer_id = $3 and exists (table first)`,
  // The rows are locked in one order, since concurrent orders would deadlock otherwise.
  stock: `${ONCE}, locked as (
      select product_id, quantity from stock join json_to_recordset($2) as l("productId" text, quantity int) on product_id = "productId"
      where exists (table first) order by product_id for no key update of stock)
    update stock s set free = free + $3 * quantity, held = held + $4 * quantity from locked l where s.product_id = l.product_id`,
  report: `with entered as (insert into trail values ($1, $2, $4) on conflict do nothing)
    insert into orders as o values ($1, $2, $3) on conflict (order_id) do update set rank = $2, data = $3 where o.rank < $2`,
};
const RANKS = { placed: 1, confirmed: 2, ended: 3 };

/** Defines the services that an order calls. Each process deploys one of them, on its own database. */
export function defineParticipants(pool: pg.Pool, tally: Tally) {
  const run = (ctx: Context, name: keyof typeof STATEMENTS, values: unknown[]) =>
    ctx.run(name, async () => void (await pool.query({ name, text: STATEMENTS[name], values })));
  const credit = (step: string, held: number, used: number) => (ctx: Context, terms: Terms) =>
    run(ctx, 'credit', [`${step} ${terms.orderId}`, null, terms.customerId, held * terms.total, used * terms.total]);
  const stock = (step: string, free: number, held: number) => (ctx: Context, terms: Terms) =>
    run(ctx, 'stock', [`${step} ${terms.orderId}`, JSON.stringify(terms.lines), free, held]);

  async function take(ctx: Context, { orderId, total }: Terms): Promise<void> {
    await ctx.run('provider', () => sleep(PROVIDER_MS * Math.random()));
    await run(ctx, 'note', [orderId, { total }]);
  }

  async function record(ctx: Context, { entries, ...report }: Report): Promise<void> {
    const { terms, state, placedAt, settledAt = '' } = report;
    await run(ctx, 'report', [terms.orderId, RANKS[state], report, JSON.stringify(entries)]);
    if (state === 'ended') tally.add(terms.orderId, placedAt, settledAt);
  }

  const notify = (ctx: Context, { orderId, customerId }: Terms) => run(ctx, 'note', [orderId, { customerId }]);
  return {
    customers: service({
      name: 'customers',
      handlers: { reserve: credit('reserve', 1, 0), use: credit('use', -1, 1) },
    }),
    inventory: service({
      name: 'inventory',
      handlers: { reserve: stock('reserve', -1, 1), sell: stock('sell', 0, -1) },
    }),
    payments: service({ name: 'payments', handlers: { take } }),
    notifications: service({ name: 'notifications', handlers: { notify } }),
    history: service({ name: 'history', handlers: { record } }),
  };
}
