import {
  aggregate,
  contract,
  get,
  id,
  personal,
  post,
  projection,
  query,
  Refusal,
  route,
  saga,
  service,
  system,
  tables,
  worker,
  workload,
  z,
} from 'tradewind';

// A shop on plain SQL. No write of its projection or of its steps could be repeated without showing.

const reader = z.object({ readerId: id, name: personal(z.string(), { subject: 'readerId' }) });
const purchase = z.object({ readerId: id, cents: z.int() });
const sale = purchase.extend({ saleId: id });
const chain = { tenants: true } as const;

export const readers = contract('readers', {
  commands: { Name: reader, Buy: purchase },
  events: { Named: reader, Bought: purchase },
});
export const books = contract('books', {
  commands: { Invoice: sale, Void: sale },
  events: { Invoiced: sale.extend({ number: z.int() }), Voided: sale },
});

const readerAggregate = aggregate(readers, 'reader', {
  id: 'readerId',
  initial: {},
  decide: {
    Name: (data) => readers.Named(data),
    Buy(data) {
      if (data.cents > 1_000) throw new Refusal('too-dear', 'Nobody pays that much.');
      return readers.Bought(data);
    },
  },
  evolve: {},
});

export const shelves = tables({
  migrations: {
    '1': `
      create table accounts (tenant text, id text, name text, shout text, cents int not null default 0, primary key (tenant, id));
      create table invoices (tenant text, number int, sale text, is_void bool not null default false, primary key (tenant, number));
      create table counters (tenant text primary key, last int not null)`,
  },
  simulate: () => ({ invoices: new Array<{ saleId: string; isVoid: boolean }>() }),
});

export const ADD =
  'insert into accounts (id, cents) values ($1, $2) on conflict (tenant, id) do update set cents = accounts.cents + $2';
const NAME =
  'insert into accounts (id, name, shout) values ($1, $2, upper($2)) on conflict (tenant, id) do update set name = $2, shout = upper($2)';

type Db = Parameters<Parameters<typeof shelves.begin>[1]['run']>[0];

export interface Variant {
  /** The name of the projection. */
  called?: string;
  version?: number;
  revision?: number;
  /** Replaces the handler of `Bought`. */
  onBought?(db: Db, bought: z.output<typeof purchase>): Promise<unknown>;
  /** The assignments of `erase`. */
  erases?: string;
  /** Runs after the step's writes. */
  afterInvoice?(db: Db, saleId: string): Promise<unknown>;
  /** The `run` of a query that names no projection. */
  report?(db: Db, page: { limit: number; offset: number }): Promise<{ n: number }[] | { rows: { n: number }[] }>;
}

export function bookshop({
  called = 'accounts',
  version = 1,
  onBought,
  erases = 'name = null, shout = null',
  revision = 0,
  afterInvoice,
  report,
}: Variant = {}) {
  const accounts = projection(called, {
    from: [readers],
    into: shelves,
    fills: ['accounts'],
    version,
    revision,
    on: {
      Named: (db, { readerId, name }) => db.query(NAME, [readerId, name]),
      Bought: onBought ?? ((db, { readerId, cents }) => db.query(ADD, [readerId, cents])),
    },
    erase: (db, readerId) => db.query(`update accounts set ${erases} where id = $1`, [readerId]),
  });

  const row = z.object({ readerId: id, name: z.string().optional(), cents: z.int() });
  const ACCOUNTS = 'select id as "readerId", name, cents::bigint from accounts';
  const list = query('accounts', {
    from: accounts,
    input: z.object({ least: z.int().min(0).default(0), readerId: id.optional() }),
    row,
    // The query forgets to filter by `readerId`.
    run: (db, { least }, { limit, offset }) =>
      db.query(`${ACCOUNTS} where cents >= $1 order by id limit $2 offset $3`, [least, limit, offset]),
  });
  const one = query('account', {
    from: accounts,
    input: z.object({ readerId: id, limit: z.int().default(1) }),
    row,
    single: true,
    run: (db, { readerId, limit }) => db.query(`${ACCOUNTS} where id = $1 limit $2`, [readerId, limit]),
  });
  const invoices = query('invoices', {
    from: shelves,
    row: z.object({ number: z.int(), sale: id, is_void: z.boolean() }),
    run: (db) => db.query('select * from invoices order by number'),
  });

  const invoice = worker(books.Invoice, {
    transaction: shelves,
    confined: true,
    async run(data, { db }) {
      const counted = await db.query(
        'insert into counters (last) values (1) on conflict (tenant) do update set last = counters.last + 1 returning last',
      );
      const number: number = counted.rows[0].last;
      await db.query('insert into invoices (number, sale) values ($1, $2)', [number, data.saleId]);
      await afterInvoice?.(db, data.saleId);
      if (data.cents === 0) throw new Refusal('free', 'A gift needs no invoice.');
      return books.Invoiced({ ...data, number });
    },
    simulate(data, { db }) {
      const number = db.invoices.push({ saleId: data.saleId, isVoid: false });
      if (data.cents === 0) throw new Refusal('free', 'A gift needs no invoice.');
      return books.Invoiced({ ...data, number });
    },
  });
  const voiding = worker(books.Void, {
    transaction: shelves,
    confined: true,
    async run(data, { db }) {
      await db.query('update invoices set is_void = not is_void where sale = $1', [data.saleId]);
      return books.Voided(data);
    },
    simulate(data, { db }) {
      for (const each of db.invoices) if (each.saleId === data.saleId) each.isVoid = !each.isVoid;
      return books.Voided(data);
    },
  });
  const selling = saga(books, 'sale', { input: sale, id: 'saleId' })
    .step(books.Invoice, { done: books.Invoiced })
    .undo(books.Void, { done: books.Voided })
    .step(readers.Buy, { done: readers.Bought, mayStay: true });

  const office = service(
    books,
    [
      invoice,
      voiding,
      post('/sales', selling),
      get('/sales/{saleId}', selling),
      get('/accounts', list),
      get('/my-accounts', list, { owner: 'readerId' }),
      get('/accounts/{readerId}', one, { owner: 'readerId' }),
      get('/invoices', invoices),
      route('GET', '/statements/{readerId}', {
        owner: 'readerId',
        uses: [one, list],
        query: z.object({ withList: z.boolean().default(false) }),
        answers: { 200: z.object({ cents: z.int().optional(), listed: z.int().optional() }) },
        read: async ({ params, query: { withList } }, { use }) => ({
          status: 200,
          body: { cents: (await use(one)(params))?.cents, listed: withList ? (await use(list)({})).length : undefined },
        }),
      }),
      ...(report
        ? [
            get(
              '/report',
              query('report', { from: shelves, row: z.object({ n: z.int() }), run: (db, _, page) => report(db, page) }),
            ),
          ]
        : []),
    ],
    chain,
  );
  const front = service(
    readers,
    [readerAggregate, post('/readers', readers.Name), post('/purchases', readers.Buy)],
    chain,
  );
  const declared = system('bookshop', {
    services: [front, office],
    workload: visits,
    platformRole: 'platform',
    ...chain,
  });
  return { declared: { ...declared, services: [front, office] }, accounts, office };
}

const visits = workload({
  visits: {
    async buyer({ id: saleId, post, random }) {
      const readerId = random.pick(['r1', 'r2', 'r3']);
      await post('/readers', { readerId, name: random.pick(['Ada', 'Grace']) });
      await post('/sales', { saleId, readerId, cents: random.pick([0, 100, 250, 5_000]) });
    },
  },
  checks: {
    'a sale has one invoice at most, which is void unless the sale is confirmed': async ({ get, use, tenant }) => {
      for (const [saleId, own] of Map.groupBy(use(shelves).standIn(tenant).invoices, (each) => each.saleId)) {
        const { outcome } = (await get(`/sales/${saleId}`)).body;
        if (own.length > 1 || own[0]?.isVoid === (outcome === 'confirmed'))
          return `${saleId} is ${outcome}, with ${JSON.stringify(own)}`;
      }
      return true;
    },
  },
});

export default bookshop().declared;
