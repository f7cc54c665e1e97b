import { contract, get, query, service, system, tables, z } from 'tradewind';

const own = tables({
  migrations: {
    '1': `
      create table orders (id int primary key, name text, phone text, status text, total numeric(12, 2), placed timestamptz)`,
  },
});

const orders = query('orders', {
  from: own,
  input: z.object({ count: z.int() }),
  row: z.object({
    id: z.int(),
    name: z.string(),
    phone: z.string(),
    status: z.string(),
    total: z.string(),
    placed: z.iso.datetime(),
  }),
  run: (db, { count }, { limit, offset }) =>
    db.query('select * from orders where id <= $1 order by status limit $2 offset $3', [count, limit, offset]),
});

export default system('shop', { services: [service(contract('office'), [get('/orders', orders)])] });
