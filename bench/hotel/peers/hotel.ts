import express, { type Request } from 'express';
import pg from 'pg';

export type Outcome = 'confirmed' | 'cancelled';

/** A step that the engine checkpoints: once its result is kept, it is not run again. */
export type Step = <T>(name: string, work: () => Promise<T>) => Promise<T>;

export interface Stay {
  bookingId: string;
  roomId: string;
  card: string;
}

/** Has a workflow engine run the saga once for each key, and resolves with its outcome. */
type Book = (stay: Stay, key: string) => Promise<Outcome>;

const TABLES = `
  create table if not exists rooms (room_id text primary key, booking_id text);
  create table if not exists bookings (booking_id text primary key, room_id text not null, status text not null);
  create index if not exists by_room on bookings (room_id);
  create index if not exists by_status on bookings (status)`;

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

/** Lists the bookings that disagree with their rooms. */
export async function findMismatches(url: string): Promise<string[]> {
  const pool = new pg.Pool({ connectionString: url });
  const { rows } = await pool.query<{ breach: string }>(MISMATCHES).finally(() => pool.end());
  return rows.map(({ breach }) => breach);
}

/** Opens the hotel in a process of a peer: two tables, and a bank in memory. */
export async function openHotel(url: string) {
  const pool = new pg.Pool({ connectionString: url, max: 10 });
  await pool.query(TABLES);
  const run = async (name: keyof typeof STATEMENTS, ...values: string[]) =>
    (await pool.query({ name, text: STATEMENTS[name], values })).rowCount === 1;
  const hold = ({ bookingId, roomId }: Omit<Stay, 'card'>) => run('hold', bookingId, roomId);
  const charges = new Set<string>();

  async function saga({ bookingId, roomId, card }: Stay, step: Step): Promise<Outcome> {
    const charge = async () => card !== 'expired' && charges.add(bookingId).has(bookingId);
    const isPaid = (await step('hold', () => hold({ bookingId, roomId }))) && (await step('charge', charge));
    if (isPaid) await step('confirm', () => run('confirm', bookingId));
    else await step('cancel', () => run('cancel', bookingId, roomId));
    return isPaid ? 'confirmed' : 'cancelled';
  }

  /** Serves the routes that the guests use. */
  function serve(port: number, book: Book): void {
    const app = express().disable('x-powered-by').use(express.json());
    app.get('/health/ready', (_, response) => void response.end());
    app.post('/rooms', async ({ body }: Request<object, unknown, Stay>, response) => {
      response.json({ added: await run('add', body.roomId) });
    });
    app.post('/bookings', async (request: Request<object, unknown, Stay>, response) => {
      response.json({ outcome: await book(request.body, request.header('idempotency-key') ?? '') });
    });
    app.listen(port, '127.0.0.1');
  }

  return { saga, serve, hold };
}
