import { existsSync } from 'node:fs';
import {
  aggregate,
  CallFailure,
  contract,
  id,
  post,
  projection,
  route,
  saga,
  schedule,
  service,
  settings,
  system,
  tables,
  view,
  worker,
  z,
} from 'tradewind';

// The test is the bank, and switches each other trouble on by a file, since the services may be processes of their own.
const BANK_URL = process.env['BANK_URL'] ?? '';
const SWITCHES = process.env['SWITCHES'] ?? '';
/** A process of a service gets only the variables that the service declares. */
const variables = settings({ BANK_URL: z.string(), SWITCHES: z.string() });
const isOn = (trouble: string) => existsSync(`${SWITCHES}/${trouble}`);

const stay = z.object({ bookingId: id, roomId: id, guest: z.string() });
const tick = z.object({ runId: id, at: z.string() });
const rooms = contract('rooms', { commands: { Hold: stay }, events: { Held: stay } });
const desk = contract('desk', {
  commands: { Charge: stay, Refund: stay, Greet: stay },
  events: { Requested: stay, Charged: stay, Refunded: stay, RefundRefused: stay, Greeted: stay, Unwelcome: stay },
});

const room = aggregate(rooms, 'room', { id: 'roomId', initial: {}, decide: { Hold: rooms.Held }, evolve: {} });

const booking = saga(desk, 'booking', { input: stay, id: 'bookingId', started: desk.Requested })
  .step(rooms.Hold, { done: rooms.Held, mayStay: true })
  .step(desk.Charge, { done: desk.Charged, timeout: '2s', attempts: 1_000 })
  .undo(desk.Refund, { done: desk.Refunded, rejected: desk.RefundRefused, timeout: '1s' })
  .step(desk.Greet, { done: desk.Greeted, rejected: desk.Unwelcome, mayStay: true, timeout: '1s', attempts: 1_000 });

const leg = saga(desk, 'leg', { input: stay, id: 'bookingId' })
  .step(rooms.Hold, { done: rooms.Held, mayStay: true })
  .step(desk.Greet, {
    done: desk.Greeted,
    mayStay: true,
    data(input) {
      if (isOn('smudged')) throw new Error('the card is smudged');
      return input;
    },
  });

const tour = saga(desk, 'tour', { input: stay, id: 'bookingId' }).child(leg, {
  each: (input) => [{ ...input, bookingId: `leg-of-${input.bookingId}` }],
});

const charge = worker(desk.Charge, {
  retries: { wait: '100ms', maxWait: '1s' },
  run: (data) => fetch(BANK_URL).then(() => desk.Charged(data)),
});

const refund = worker(desk.Refund, {
  run: (data) => (isOn('frozen') ? desk.RefundRefused(data) : desk.Refunded(data)),
});

const greet = worker(desk.Greet, {
  retries: { wait: '100ms', maxWait: '1s' },
  run(data) {
    if (isOn('mute')) throw new CallFailure('the language is unknown', { permanent: true });
    if (isOn('hoarse')) throw new Error('no greeting', { cause: new Error(`cannot spell ${data.guest}`) });
    if (isOn('rude')) return Promise.reject(['rude', 'word'].join(' '));
    return isOn('frozen') ? desk.Unwelcome(data) : desk.Greeted(data);
  },
});

const stays = view('stays', {
  from: [desk],
  row: z.object({ bookingId: id, roomId: id, status: z.string() }),
  key: 'bookingId',
  on: {
    Requested(_, { bookingId, roomId }) {
      if (isOn('wet')) throw new Error('the <b>book</b> is wet');
      return { bookingId, roomId: isOn(`moved-${bookingId}`) ? 'attic' : roomId, status: 'asked' };
    },
    Charged: (row) => row && { ...row, status: 'charged' },
    Greeted: (row) => row && { ...row, status: 'greeted' },
  },
});

const shelf = tables({ strict: true, migrations: { '001': 'create table requests (id text)' } });
const requests = projection('requests', {
  from: [desk],
  into: shelf,
  fills: ['requests'],
  on: {
    async Requested(db, { bookingId }) {
      if (isOn('slow')) await db.query('select pg_sleep(2)');
      await db.query('insert into requests values ($1)', [bookingId]);
    },
  },
});

const rates = route('GET', '/rates', {
  answers: { 200: z.unknown() },
  read: () => fetch(BANK_URL).then(() => ({ status: 200 as const, body: {} })),
});

const audit = saga(desk, 'audit', { input: tick, id: 'runId' }).wait('1ms');
const yearly = schedule('yearly', { cron: '0 3 29 2 *', missed: 'latest', start: audit });

const routes = [
  post('/bookings', booking),
  post('/bookings/{bookingId}/cancel', booking.cancel),
  post('/tours', tour),
  rates,
];

/** A hotel in which a test can plant an incident of each kind. */
export default system('inn', {
  services: [
    service(rooms, [room]),
    service(desk, [variables, booking, leg, tour, charge, refund, greet, stays, requests, audit, yearly, ...routes]),
  ],
});
