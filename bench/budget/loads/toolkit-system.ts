import { createHash, createHmac } from 'node:crypto';
import {
  aggregate,
  contract,
  get,
  id,
  identify,
  on,
  post,
  projection,
  query,
  RetryAfter,
  route,
  saga,
  service,
  system,
  tables,
  view,
  webhook,
  worker,
  z,
} from 'tradewind';

// A system with each feature of the budget. A feature has a service of its own wherever its readers would otherwise
// fetch the events of another feature.

const line = z.object({ productId: id, quantity: z.int(), cents: z.int() });
const lines = z.array(line);

/** A text that does not compress. In an event with a long text, one further copy is a large share of the bytes. */
const TEXT = createHash('shake256', { outputLength: 50_000 }).digest('hex');

// Nobody reads the events of the notes: a command, a read, a webhook and a session.

const note = z.object({ noteId: id, lines, text: z.string().optional() });
const session = z.object({ sessionId: id, userId: id });
const notes = contract('notes', {
  commands: { Write: note, WriteMany: note.extend({ count: z.int() }), Open: session },
  events: { Written: note, Opened: session },
});

const notebook = aggregate(notes, 'note', {
  id: 'noteId',
  initial: { edits: 0 },
  decide: {
    Write: (data) => notes.Written(data),
    WriteMany: ({ count, ...data }) => Array.from({ length: count }, () => notes.Written(data)),
  },
  evolve: { Written: ({ edits }) => ({ edits: edits + 1 }) },
});

const sessions = aggregate(notes, 'session', {
  id: 'sessionId',
  initial: { userId: '' },
  decide: { Open: (data) => notes.Opened(data) },
  evolve: { Opened: (_, { userId }) => ({ userId }) },
});

const notesService = service(notes, [
  post('/notes', notes.Write),
  post('/notes/many', notes.WriteMany),
  route('POST', '/notes/large', {
    uses: [notebook],
    body: z.object({ noteId: id, length: z.int() }),
    answers: { 204: null },
    write: ({ body }) => notes.Write({ noteId: body.noteId, lines: [], text: TEXT.slice(0, body.length) }),
    answer: () => ({ status: 204 }),
  }),
  get('/notes/{noteId}', notebook),
  sessions,
  post('/sessions', notes.Open),
  identify({
    cookies: ['session'],
    uses: [sessions],
    async caller({ cookies }, { use }) {
      const found = await use(sessions).load(cookies.session ?? '');
      return found && { customer: found.state.userId };
    },
  }),
  route('GET', '/me', {
    roles: ['customer'],
    checksCaller: true,
    answers: { 200: z.object({ userId: id }) },
    read: ({ caller }) => ({ status: 200, body: { userId: caller.id ?? '' } }),
  }),
  webhook(notes, 'provider', {
    path: '/webhooks/provider',
    headers: ['x-signature'],
    verify: ({ body, headers }) =>
      headers['x-signature'] === createHmac('sha256', 'not-a-secret').update(body).digest('hex') &&
      note.parse(JSON.parse(new TextDecoder().decode(body))),
    id: ({ noteId }) => noteId,
    handle: (delivery) => notes.Write(delivery),
  }),
]);

// The catalog has a view: a page, a stream and a rebuild.

const item = z.object({ itemId: id, shelfId: id, lines, text: z.string() });
const catalog = contract('catalog', {
  commands: { Stock: z.object({ shelfId: id, count: z.int(), lines, length: z.int() }) },
  events: { Stocked: item },
});

const items = view('items', {
  from: [catalog],
  row: z.object({ itemId: id, shelfId: id, cents: z.int() }),
  key: 'itemId',
  by: ['shelfId'],
  on: {
    Stocked: (_, data) => ({ ...data, cents: data.lines.reduce((sum, { cents }) => sum + cents, 0) }),
  },
});

const catalogService = service(catalog, [
  aggregate(catalog, 'shelf', {
    id: 'shelfId',
    initial: {},
    decide: {
      Stock({ shelfId, count, length, ...data }) {
        const text = TEXT.slice(0, length);
        return Array.from({ length: count }, (_, at) =>
          catalog.Stocked({ ...data, shelfId, itemId: `${shelfId}-${at}`, text }),
        );
      },
    },
    evolve: {},
  }),
  post('/shelves', catalog.Stock),
  get('/items', items),
  get('/items/{itemId}', items),
]);

// The office has tables of its own: a projection's event, and a query with `after`.

const bill = z.object({ billId: id, clientId: id });
const office = contract('office', {
  commands: { Bill: z.object({ clientId: id, count: z.int() }) },
  events: { Billed: bill },
});

const bills = projection('bills', {
  from: [office],
  into: tables({
    migrations: { '1': 'create table bills (client_id text, id text, primary key (client_id, id))' },
  }),
  fills: ['bills'],
  on: { Billed: (db, { clientId, billId }) => db.query('insert into bills values ($1, $2)', [clientId, billId]) },
});

const billsOfClient = query('bills-of-client', {
  from: bills,
  input: z.object({ clientId: id }),
  row: z.object({ id }),
  run: (db, { clientId }, { limit, offset }) =>
    db.query('select id from bills where client_id = $1 order by id limit $2 offset $3', [clientId, limit, offset]),
});

const officeService = service(office, [
  aggregate(office, 'client', {
    id: 'clientId',
    initial: {},
    decide: {
      Bill: ({ clientId, count }) =>
        Array.from({ length: count }, (_, at) => office.Billed({ clientId, billId: String(at) })),
    },
    evolve: {},
  }),
  post('/bills', office.Bill),
  get('/bills', billsOfClient),
]);

// The fleet has rows that a route writes: a row's write, and a row's stream.

const fleetTables = tables({
  migrations: { '1': 'create table positions (courier_id text primary key, place int not null)' },
  people: 'none',
});

const positionOf = query('position', {
  from: fleetTables,
  input: z.object({ courierId: id }),
  about: 'courierId',
  row: z.object({ place: z.int() }),
  single: true,
  run: (db, { courierId }) => db.query('select place from positions where courier_id = $1', [courierId]),
});

const MOVE = 'insert into positions values ($1, $2) on conflict (courier_id) do update set place = $2';

const fleetService = service(contract('fleet', {}), [
  route('POST', '/positions', {
    uses: [fleetTables],
    key: 'none',
    body: z.object({ courierId: id, place: z.int() }),
    answers: { 204: null },
    write: ({ body }) =>
      fleetTables.write({ about: body.courierId, run: (db) => db.query(MOVE, [body.courierId, body.place]) }),
    answer: () => ({ status: 204 }),
  }),
  route('GET', '/positions/{courierId}', {
    uses: [positionOf],
    answers: { 200: z.object({ place: z.int().optional() }) },
    read: async ({ params }, { use }) => ({ status: 200, body: (await use(positionOf)(params)) ?? {} }),
  }),
]);

// The mails have workers: a reaction, and a command that waits for its key's limit.

const mail = z.object({ readerId: id, lines });
const mails = contract('mails', {
  commands: { Join: mail, Notify: z.object({ readerId: id, count: z.int() }) },
  events: { Joined: mail, Notified: z.object({ readerId: id }) },
});

/** The readers to whom this process has sent something, with the number of mails. */
const sent = new Map<string, number>();

function send({ readerId }: { readerId: string }): void {
  if (readerId.startsWith('away')) throw new RetryAfter('1h', { holds: 'key', effect: 'none' });
  sent.set(readerId, (sent.get(readerId) ?? 0) + 1);
}

const mailsService = service(mails, [
  aggregate(mails, 'reader', {
    id: 'readerId',
    initial: {},
    decide: {
      Join: (data) => mails.Joined(data),
      Notify: ({ readerId, count }) => Array.from({ length: count }, () => mails.Notified({ readerId })),
    },
    evolve: {},
  }),
  on(mails.Joined).run(send),
  on(mails.Notified).run(send, { limits: { each: { by: 'readerId', atOnce: 1 } } }),
  post('/readers', mails.Join),
  post('/notices', mails.Notify),
  route('GET', '/mails/{readerId}', {
    answers: { 200: z.object({ count: z.int() }) },
    read: ({ params }) => ({ status: 200, body: { count: sent.get(params.readerId) ?? 0 } }),
  }),
]);

// The trips have sagas, whose steps go to the seats: a saga, a list and a child.

const seat = z.object({ seatId: id });
const seats = contract('seats', { commands: { Hold: seat, Release: seat }, events: { Held: seat, Released: seat } });

const seatsService = service(seats, [
  aggregate(seats, 'seat', {
    id: 'seatId',
    initial: { isHeld: false },
    decide: { Hold: (data) => seats.Held(data), Release: (data) => seats.Released(data) },
    evolve: { Held: () => ({ isHeld: true }), Released: () => ({ isHeld: false }) },
  }),
]);

const group = z.object({ groupId: id, seats: z.array(seat) });
const trips = contract('trips', { commands: { Charge: seat }, events: { Charged: seat, Offered: seat, Taken: seat } });

const booking = saga(trips, 'booking', { input: seat, id: 'seatId' })
  .step(seats.Hold, { done: seats.Held })
  .undo(seats.Release, { done: seats.Released })
  .step(trips.Charge, { done: trips.Charged, pivot: true });

const groupBooking = saga(trips, 'group', { input: group, id: 'groupId' })
  .step(seats.Hold, { each: (input) => input.seats, by: 'seatId', done: seats.Held })
  .undo(seats.Release, { done: seats.Released });

const leg = saga(trips, 'leg', { input: seat, id: 'seatId' })
  .step(seats.Hold, { done: seats.Held })
  .undo(seats.Release, { done: seats.Released });

const tour = saga(trips, 'tour', { input: group, id: 'groupId' }).child(leg, { each: (input) => input.seats });

const offer = saga(trips, 'offer', { input: seat, id: 'seatId' }).waitForReply(trips.Taken, {
  from: () => 'guest',
  asked: (input) => trips.Offered(input),
  timeout: '1h',
});

/** Open sagas belong to the system's past. */
const reminder = saga(trips, 'reminder', { input: seat, id: 'seatId' }).wait('1d');

const tripsService = service(trips, [
  worker(trips.Charge, { run: (data) => trips.Charged(data) }),
  post('/bookings', booking),
  route('POST', '/own-bookings', {
    uses: [booking],
    body: seat,
    answers: { 200: z.object({ outcome: z.string().optional() }) },
    write: ({ body }) => ({ start: booking, input: body }),
    answer: ({ outcome }) => ({ status: 200, body: { outcome } }),
  }),
  post('/groups', groupBooking),
  post('/tours', tour),
  post('/reminders', reminder),
  post('/offers', offer),
  post('/offers/{seatId}/take', offer.reply(trips.Taken)),
]);

export default system('budget', {
  services: [notesService, catalogService, officeService, fleetService, mailsService, seatsService, tripsService],
});
