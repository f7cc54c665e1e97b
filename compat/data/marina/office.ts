import { aggregate, contract, get, id, post, projection, query, saga, service, worker, z } from 'tradewind';
import { berths, staff } from './berths.ts';
import { officeTables } from './office-tables.ts';

const registration = z.object({ boatId: id, callSign: z.string() });
const bill = z.object({ berthId: id, item: z.string() });

const office = contract('office', {
  commands: { Register: registration, Invoice: bill, Void: bill },
  events: { Registered: registration, Invoiced: bill, Voided: bill },
});

const boat = aggregate(office, 'boat', {
  id: 'boatId',
  initial: { callSign: '' },
  unique: { callSign: (state) => state.callSign.toUpperCase() },
  decide: { Register: office.Registered },
  evolve: { Registered: (_, { callSign }) => ({ callSign }) },
});

const takings = projection('takings', {
  from: [berths],
  into: officeTables,
  fills: ['takings'],
  on: {
    Leased: (db, { berthId }) => db.query('insert into takings (berth, cents) values ($1, 0)', [berthId]),
    Paid: (db, { berthId, cents }) =>
      db.query('update takings set cents = cents + $2 where berth = $1', [berthId, cents]),
  },
});

const invoice = worker(office.Invoice, {
  transaction: officeTables,
  async run(data, { db }) {
    const { rows } = await db.query('insert into invoices (berth) values ($1) returning number', [data.berthId]);
    await db.query('insert into lines (invoice, item) values ($1, $2)', [rows[0].number, data.item]);
    return office.Invoiced(data);
  },
  simulate: (data) => office.Invoiced(data),
});

const voiding = worker(office.Void, {
  transaction: officeTables,
  async run(data, { db }) {
    await db.query('delete from invoices where berth = $1', [data.berthId]);
    return office.Voided(data);
  },
  simulate: (data) => office.Voided(data),
});

const billing = saga(office, 'billing', { input: bill, id: 'berthId' })
  .step(office.Invoice, { done: office.Invoiced, attempts: Infinity })
  .undo(office.Void, { done: office.Voided })
  .wait('1d');

const takingsList = query('takings', {
  from: takings,
  input: z.object({ berth: z.string().default('%') }),
  row: z.object({ berth: id, cents: z.int() }),
  run: (db, { berth }, { limit, offset }) =>
    db.query('select * from takings where berth like $1 order by berth limit $2 offset $3', [berth, limit, offset]),
});

const lines = query('lines', {
  from: officeTables,
  row: z.object({ invoice: z.int(), berth: id.nullable(), item: z.string(), cents: z.int() }),
  run: (db) =>
    db.query('select * from lines join tariffs using (item) left join invoices on number = invoice order by invoice'),
});

export default service(
  office,
  [
    boat,
    invoice,
    voiding,
    post('/boats', office.Register, staff),
    post('/bills', billing, staff),
    post('/bills/{berthId}/cancel', billing.cancel, staff),
    get('/takings', takingsList, staff),
    get('/lines', lines, staff),
  ],
  { tenants: true },
);
