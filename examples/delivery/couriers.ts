import { id, query, route, tables, worker, z } from 'tradewind';
import { orders } from './contracts.ts';
import { MENU } from './menu.ts';
import { MOST_COURIERS } from './ordering.ts';

export const point = z.object({ lat: z.number().min(-90).max(90), lng: z.number().min(-180).max(180) });

// Only the key has an index, so PostgreSQL can put a new position into the page of the old one.
const positions = tables({
  migrations: {
    '001': `create table positions (
      courier_id text primary key, lat float8 not null, lng float8 not null, seen_at timestamptz not null)`,
  },
  people: {
    export: (db, person) => db.query('select lat, lng, seen_at from positions where courier_id = $1', [person]),
    erase: (db, person) => db.query('delete from positions where courier_id = $1', [person]),
  },
  simulate: () => ({ courierIds: new Set<string>() }),
});

const MOVE = `insert into positions values ($1, $2, $3, now())
  on conflict (courier_id) do update set lat = $2, lng = $3, seen_at = now() returning courier_id`;

const NEAREST = `select courier_id from positions where seen_at > now() - interval '1 minute'
  order by (lat - $1) ^ 2 + ((lng - $2) * cosd($1)) ^ 2 limit $3`;

export const move = route('PUT', '/position', {
  uses: [positions],
  roles: ['courier'],
  owner: 'courierId',
  key: 'none',
  body: point,
  answers: { 204: null },
  write: ({ caller, body }) =>
    positions.write({
      about: caller.id,
      run: (db) => db.query(MOVE, [caller.id, body.lat, body.lng]),
      simulate(db) {
        if (caller.id) db.courierIds.add(caller.id);
        return [{ courierId: caller.id }];
      },
    }),
  answer: () => ({ status: 204 }),
});

export const position = query('position', {
  from: positions,
  input: z.object({ courierId: id }),
  about: 'courierId',
  row: point,
  single: true,
  run: (db, { courierId }) => db.query('select lat, lng from positions where courier_id = $1', [courierId]),
});

export const findCouriers = worker(orders.FindCouriers, {
  transaction: positions,
  async run({ orderId, dish }, { db }) {
    const { rows } = await db.query(NEAREST, [MENU[dish].lat, MENU[dish].lng, MOST_COURIERS]);
    return orders.CouriersFound({ orderId, courierIds: rows.map((row) => row.courier_id) });
  },
  simulate: ({ orderId }, { db }) => orders.CouriersFound({ orderId, courierIds: [...db.courierIds] }),
});
