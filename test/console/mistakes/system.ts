import {
  aggregate,
  contract,
  get,
  id,
  post,
  projection,
  query,
  route,
  saga,
  service,
  system,
  tables,
  view,
  worker,
  z,
} from 'tradewind';

/** The troubles that a test has switched on by `GET /switches`. */
const on = new Set<string>();

const entry = z.object({ tillId: id, note: z.string() });
const order = z.object({ orderId: id, note: z.string() });
const shop = contract('shop', { commands: { Enter: entry }, events: { Entered: entry } });
const mail = contract('mail', { commands: { Stamp: order, Send: order }, events: { Stamped: order, Sent: order } });

const till = aggregate(shop, 'till', {
  id: 'tillId',
  initial: { entries: 0 },
  decide: {
    Enter(data) {
      if (data.tillId === 'decide') throw new RangeError(`decide cannot take ${data.note}`);
      return shop.Entered(data);
    },
  },
  evolve: {
    Entered({ entries }, { tillId }) {
      if (tillId === 'evolve') throw new RangeError('evolve is stuck');
      return { entries: entries + 1 };
    },
  },
});

const notes = view('notes', {
  from: [shop],
  row: entry,
  key: 'tillId',
  on: {
    Entered(_, { tillId, note }) {
      if (note === 'wet' && !on.has('dry')) throw new Error('the page is smudged');
      return { tillId, note: on.has('loud') ? note.toUpperCase() : note };
    },
  },
});

const shelf = tables({ strict: true, migrations: { '001': 'create table entries (note text)' } });
const entries = projection('entries', {
  from: [shop],
  into: shelf,
  fills: ['entries'],
  on: {
    async Entered(db, { note }) {
      if (on.has('slow')) await db.query('select pg_sleep(1)');
      if (note === 'torn' && !on.has('dry')) await db.query('insert into entrys values (1)');
      await db.query('insert into entries values ($1)', [note]);
    },
  },
});
const allNotes = query('all-notes', {
  from: shelf,
  row: z.object({ note: z.string() }),
  run: (db) => db.query('select noet as note from entries'),
});

const ordering = saga(shop, 'order', { input: order, id: 'orderId' })
  .step(mail.Stamp, { done: mail.Stamped, mayStay: true, timeout: '1s', attempts: 100 })
  .step(mail.Send, { done: mail.Sent, mayStay: true, timeout: '10m' });

const routes = [
  post('/entries', shop.Enter),
  post('/orders', ordering),
  get('/notes', allNotes),
  post('/guarded', shop.Enter, {
    takes: 'all',
    allow() {
      throw new RangeError('allow is unsure');
    },
  }),
  route('GET', '/forgetful', {
    answers: { 200: z.unknown() },
    read(_, { use, logger }) {
      logger.warn('about to read the notes');
      return { status: 200, body: use(notes as never) };
    },
  }),
  route('GET', '/switches', {
    query: z.object({ on: z.string() }),
    answers: { 200: z.array(z.string()) },
    read({ query: wanted }) {
      on.clear();
      for (const each of wanted.on.split(',')) on.add(each);
      return { status: 200, body: [...on] };
    },
  }),
];

const workers = [
  worker(mail.Stamp, {
    run(data) {
      if (data.note === 'inkless' && !on.has('dry')) throw new Error('the stamp has no ink');
      return mail.Stamped(data);
    },
  }),
  worker(mail.Send, {
    retries: { attempts: 2, wait: '10ms' },
    run(data) {
      if (data.note === 'bounce') throw new Error('the mailbox is full');
      return mail.Sent(data);
    },
  }),
];

/** A system with a mistake of each kind. */
export default system('mistakes', {
  services: [service(shop, [till, notes, entries, ordering, ...routes]), service(mail, workers)],
});
