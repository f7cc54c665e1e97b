import { RestatePromise, workflow, type WorkflowContext } from '@restatedev/restate-sdk';
import pg from 'pg';
import { deployHandlers } from '../../restate/handlers.ts';
import { connectToRestate } from '../../restate/server.ts';
import type { PeerSettings } from '../peers/processes.ts';
import { acceptOrders, forwardTo, serve, type Order } from '../peers/serve.ts';
import { Tally } from '../peers/tally.ts';
import { defineParticipants, TABLES, type Report } from './participants.ts';
import type { RestateSettings } from './site.ts';

/** One process of the shop on Restate. */
const { role, ports, restateFolder, databaseUrl } = JSON.parse(
  process.env['SHOP_PEER'] ?? '',
) as PeerSettings<RestateSettings>;
const PRICE = 1_000;
const restate = connectToRestate(restateFolder);
const pool = new pg.Pool({ connectionString: databaseUrl, max: 10 });
const tally = new Tally();
const participants = defineParticipants(pool, tally);

/** The history gets three reports without a wait. */
async function run(ctx: WorkflowContext, { placedAt, ...order }: Order & { placedAt: string }): Promise<void> {
  const { customers, inventory, payments, notifications, history } = participants;
  const terms = { ...order, total: order.lines.reduce((sum, { quantity }) => sum + PRICE * quantity, 0) };
  const report = (state: Report['state'], at: string, happened: string[]) => {
    const entries = happened.map((what) => ({ what, at }));
    ctx.serviceSendClient(history).record({ terms, state, placedAt, settledAt: at, entries });
  };
  report('placed', placedAt, ['order placed', 'saga started']);
  await ctx.serviceClient(customers).reserve(terms);
  await ctx.serviceClient(inventory).reserve(terms);
  await ctx.serviceClient(payments).take(terms);
  const settledAt = await ctx.date.toJSON();
  report('confirmed', settledAt, ['credit reserved', 'stock reserved', 'payment taken', 'order confirmed']);
  ctx.serviceSendClient(notifications).notify(terms);
  await RestatePromise.all([ctx.serviceClient(customers).use(terms), ctx.serviceClient(inventory).sell(terms)]);
  report('ended', settledAt, ['credit used', 'stock sold', 'saga ended']);
}

async function submit(order: Order): Promise<void> {
  const { statusCode, body } = await restate.ingress.request({
    method: 'POST',
    path: `/orders/${order.orderId}/run/send`,
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ ...order, placedAt: new Date().toISOString() }),
  });
  const text = await body.text();
  if (statusCode >= 300) throw new Error(`Restate answered ${statusCode}: ${text}`);
}

if (role === 'gateway') {
  const [place, read] = [acceptOrders(submit), forwardTo(ports.history)];
  serve(ports.gateway, (asked, response) => (asked.method === 'POST' ? place : read)(asked, response));
} else if (role === 'orders') {
  await deployHandlers([workflow({ name: 'orders', handlers: { run } })], restate);
  serve(ports.orders);
} else {
  await pool.query(TABLES);
  await deployHandlers([participants[role]], restate);
  serve(ports[role], tally.handle);
}
