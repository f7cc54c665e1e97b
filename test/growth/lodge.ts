import {
  aggregate,
  contract,
  get,
  id,
  invariant,
  on,
  personal,
  post,
  projection,
  saga,
  schedule,
  service,
  system,
  tables,
  view,
  worker,
  z,
} from 'tradewind';

// A system with each kind of part that stores something. A guest's id says what becomes of the stay: that of `open-…`
// waits, that of `stuck-…` fails to compensate, and `bad-…` leaves a parked record.

const options = { tenants: { first: 'home' }, retention: '30d' } as const;
const guest = z.object({ guestId: id });
const named = guest.extend({ name: personal(z.string(), { subject: 'guestId' }), card: z.string() });

const guests = contract('guests', {
  commands: { Admit: named, Dismiss: guest, Greet: guest, Note: guest },
  events: { Admitted: named, Dismissed: guest, Refused: guest, Greeted: guest, Noted: guest },
});
const desk = contract('desk', {
  commands: { Charge: guest, File: guest },
  events: { Charged: guest, Declined: guest, Left: guest, Filed: guest },
});

const hundred = <Event>(event: Event) => Array.from({ length: 100 }, () => event);

const register = aggregate(guests, 'guest', {
  id: 'guestId',
  initial: { card: '' },
  unique: { card: { value: ({ card }) => card || undefined } },
  decide: {
    Admit: (data) => guests.Admitted(data),
    Dismiss: (data) => (data.guestId.startsWith('stuck') ? guests.Refused : guests.Dismissed)(data),
    Greet: (data) => guests.Greeted(data),
    Note: (data) => hundred(guests.Noted(data)),
  },
  evolve: { Admitted: (_, { card }) => ({ card }) },
});

// The timers of this name sort before those of schedules, whose review reads a page of the timers behind them.
const stay = saga(desk, 'booking', { input: named, id: 'guestId', confirmed: desk.Left })
  .step(guests.Admit, { done: guests.Admitted, timeout: '1h' })
  .undo(guests.Dismiss, { done: guests.Dismissed, rejected: guests.Refused })
  .step(desk.Charge, { done: desk.Charged, rejected: desk.Declined, timeout: '1h', mayStay: true })
  .waitFor(guests.Dismissed, { key: 'guestId', timeout: '1d', when: ({ guestId }) => guestId.startsWith('open') });

const list = view('list', {
  from: [guests],
  row: named,
  key: 'guestId',
  by: ['card'],
  search: ['card'],
  on: { Admitted: (_, data) => data },
});

const cards = projection('cards', {
  from: [guests],
  into: tables({
    migrations: {
      '1': `create table cards (tenant text, id text check (id not like 'bad-%'), name text, primary key (tenant, id))`,
    },
  }),
  fills: ['cards'],
  on: {
    Admitted: (db, { guestId, name }) => db.query('insert into cards (id, name) values ($1, $2)', [guestId, name]),
  },
  erase: (db, guestId) => db.query('update cards set name = null where id = $1', [guestId]),
});

const deskParts = [
  cards,
  aggregate(desk, 'file', {
    id: 'guestId',
    initial: {},
    decide: { File: (data) => hundred(desk.Filed(data)) },
    evolve: {},
  }),
  post('/files', desk.File),
  post('/stays', stay),
  worker(desk.Charge, { run: (data) => (data.guestId.startsWith('stuck') ? desk.Declined : desk.Charged)(data) }),
  on(desk.Left).send(guests.Greet, (data) => data),
  // The number of schedules is the same at each size, since their review after a start would count for some other act.
  schedule('reminder', {
    key: 'guestId',
    startOn: desk.Declined,
    every: 'year',
    missed: 'all',
    send: guests.Greet,
    data: (_, { guestId }) => ({ guestId }),
  }),
];

/** Each stuck stay breaks this invariant, so that the ledger has something to acknowledge. */
const paid = invariant('paid', {
  from: [desk],
  key: 'guestId',
  initial: true,
  on: { Declined: () => false },
  holds: (isPaid) => isPaid,
  always: true,
  expiresWith: 'desk.booking',
});

const services = [
  service(guests, [register, post('/notes', guests.Note), get('/guests', list)], options),
  service(desk, deskParts, options),
];

export default { ...system('lodge', { services, invariants: [paid], platformRole: 'platform', ...options }), services };
