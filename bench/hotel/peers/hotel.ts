import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { startPostgres } from '@tradewind/embedded/postgres/server.ts';
import express, { type Request } from 'express';
import pg from 'pg';
import { serveMeasuredProgram } from '../embedded/measured-program.ts';
import type { Outcome, Step } from '../shop/saga.ts';

export interface Stay {
  bookingId: string;
  roomId: string;
  card: string;
}

/** A workflow engine that runs the hotel's saga. */
interface Engine {
  /** Runs a saga once for each key, and resolves with its outcome. */
  book(stay: Stay, key: string): Promise<Outcome>;
  stop(): Promise<void>;
}

const TABLES = `
  create table rooms (room_id text primary key, booking_id text);
  create table bookings (booking_id text primary key, room_id text not null, status text not null);
  create index on bookings (room_id);
  create index on bookings (status)`;

/** Each statement may run twice, as a step may. */
const STATEMENTS = {
  add: 'insert into rooms values ($1) on conflict do nothing',
  hold: `
    with requested as (insert into bookings values ($1, $2, 'pending') on conflict do nothing)
    update rooms set booking_id = $1 where room_id = $2 and coalesce(booking_id, $1) = $1`,
  confirm: `update bookings set status = 'confirmed' where booking_id = $1`,
  cancel: `
    with released as (update rooms set booking_id = null where room_id = $2 and booking_id = $1)
    update bookings set status = 'cancelled' where booking_id = $1`,
};

const MISMATCHES = `
  select b.booking_id || ' is ' || status as breach from bookings b left join rooms r using (room_id)
  where (status = 'confirmed') <> (r.booking_id is not distinct from b.booking_id) or status = 'pending'`;

/** Opens the hotel of a peer: two tables in a PostgreSQL with the platform's settings, and a bank in memory. */
export async function openHotel(folder: string) {
  const postgres = await startPostgres({ folder: `${folder}/postgres`, say: () => undefined });
  await postgres.createDatabases(['hotel']);
  const url = postgres.url('hotel');
  const pool = new pg.Pool({ connectionString: url, max: 10 });
  pool.on('error', () => undefined); // The server ends idle connections as it stops, which is no error here.
  await pool.query(TABLES);
  const run = async (name: keyof typeof STATEMENTS, ...values: string[]) =>
    (await pool.query({ name, text: STATEMENTS[name], values })).rowCount === 1;
  const charges = new Set<string>();

  async function saga({ bookingId, roomId, card }: Stay, step: Step): Promise<Outcome> {
    const charge = async () => card !== 'expired' && charges.add(bookingId).has(bookingId);
    const isPaid = (await step('hold', () => run('hold', bookingId, roomId))) && (await step('charge', charge));
    if (isPaid) await step('confirm', () => run('confirm', bookingId));
    else await step('cancel', () => run('cancel', bookingId, roomId));
    return isPaid ? 'confirmed' : 'cancelled';
  }

  /** Serves the routes that the guests use, until the benchmark stops the program. */
  async function serve(engine: Engine): Promise<void> {
    const app = express().disable('x-powered-by').use(express.json());
    app.post('/rooms', async ({ body }: Request<object, unknown, Stay>, response) => {
      response.json({ added: await run('add', body.roomId) });
    });
    app.post('/bookings', async (request: Request<object, unknown, Stay>, response) => {
      response.json({ outcome: await engine.book(request.body, request.header('idempotency-key') ?? '') });
    });
    const server = app.listen(0, '127.0.0.1');
    await once(server, 'listening');
    const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    await serveMeasuredProgram(
      { origin, token: 'none' },
      {
        check: async () => (await pool.query<{ breach: string }>(MISMATCHES)).rows.map(({ breach }) => breach),
        async stop() {
          server.closeAllConnections();
          server.close();
          await engine.stop();
          await pool.end();
          await postgres.stop();
        },
      },
    );
  }

  return { url, saga, serve };
}
