import {
  aggregate,
  contract,
  get,
  id,
  invariant,
  on,
  port,
  post,
  projection,
  query,
  saga,
  service,
  system,
  tables,
  view,
  worker,
  workload,
  z,
} from 'tradewind';

// A system with retention: rentals end, some lockers close, and the others outlive the rentals that have held them.

const kept = { retention: (process.env.LOCKERS_RETENTION ?? '90d') as '90d' };

const locker = z.object({ lockerId: id });
const rental = locker.extend({ rentalId: id });
const labelled = locker.extend({ label: z.string() });

export const lockers = contract('lockers', {
  commands: { Install: labelled, Scrap: locker, Hold: rental, Free: rental },
  events: { Installed: labelled, Scrapped: locker, Held: rental, Refused: rental, Freed: rental },
});

export const rentals = contract('rentals', {
  commands: { Charge: rental, Clean: z.object({ cleaningId: id }) },
  events: { Requested: rental, Confirmed: rental, Charged: rental, Cleaned: z.object({ cleaningId: id }) },
});

const box = aggregate(lockers, 'locker', {
  id: 'lockerId',
  initial: { label: '', isScrapped: false },
  unique: { label: ({ label }) => label },
  closed: ({ isScrapped }) => isScrapped,
  decide: {
    Install: (data, { label }) => (label ? [] : lockers.Installed(data)),
    Scrap: lockers.Scrapped,
    Hold: (data, { isScrapped }) => (isScrapped ? lockers.Refused(data) : lockers.Held(data)),
    Free: lockers.Freed,
  },
  evolve: {
    Installed: (state, { label }) => ({ ...state, label }),
    Scrapped: (state) => ({ ...state, isScrapped: true }),
  },
});

const till = port('till', {
  open: () => ({ ring: async () => undefined }),
  simulate: () => ({ ring: async () => undefined }),
});

const charge = worker(rentals.Charge, {
  uses: [till],
  run: (data, { use }) =>
    use(till)
      .ring()
      .then(() => rentals.Charged(data)),
});

const cleaning = saga(rentals, 'cleaning', { input: z.object({ cleaningId: id }), id: 'cleaningId' }).step(
  rentals.Clean,
  { done: rentals.Cleaned, attempts: Infinity, mayStay: true },
);

const renting = saga(rentals, 'rental', {
  input: rental.extend({ days: z.int() }),
  id: 'rentalId',
  started: rentals.Requested,
  confirmed: rentals.Confirmed,
})
  .step(lockers.Hold, { done: lockers.Held, rejected: lockers.Refused, attempts: Infinity })
  .undo(lockers.Free, { done: lockers.Freed })
  .wait(({ days }) => `${days}d`, { when: ({ days }) => days > 0 })
  .step(rentals.Charge, { done: rentals.Charged, attempts: Infinity, mayStay: true })
  .confirm()
  .child(cleaning, { tolerated: true });

/** A later saga with the id of a rental, so that a worker's stream begins again. */
const fine = saga(rentals, 'fine', { input: rental, id: 'rentalId' }).step(rentals.Charge, {
  done: rentals.Charged,
  attempts: Infinity,
  mayStay: true,
});

const progress = view('progress', {
  from: [lockers, rentals],
  row: rental.extend({ events: z.int() }),
  key: 'rentalId',
  totals: { perLocker: { by: ['lockerId'] } },
  expiresWith: 'rentals.rental',
  on: {
    Requested: (row, data) => ({ ...data, events: (row?.events ?? 0) + 1 }),
    Held: (row, data) => ({ ...data, events: (row?.events ?? 0) + 1 }),
    Confirmed: (row, data) => ({ ...data, events: (row?.events ?? 0) + 1 }),
  },
});

const uses = view('uses', {
  from: [lockers],
  row: locker.extend({ times: z.int() }),
  key: 'lockerId',
  expiresWith: 'lockers.locker',
  on: { Held: (row, { lockerId }) => ({ lockerId, times: (row?.times ?? 0) + 1 }) },
});

const takings = view('takings', {
  from: [rentals],
  row: z.object({ charges: z.int() }),
  key: () => 'all',
  expiresWith: 'never',
  on: { Charged: (row) => ({ charges: (row?.charges ?? 0) + 1 }) },
});

/** One event writes a row that goes with its rental, and a row that stays with its locker. */
const wear = projection('wear', {
  from: [lockers],
  into: tables({ migrations: { '1': 'create table marks (id text)' } }),
  fills: ['marks'],
  expiresWith: {
    'rentals.rental': { key: 'rentalId', remove: (db, of) => db.query('delete from marks where id = $1', [of]) },
    'lockers.locker': { key: 'lockerId', remove: (db, of) => db.query('delete from marks where id = $1', [of]) },
  },
  on: { Held: (db, { rentalId, lockerId }) => db.query('insert into marks values ($1), ($2)', [rentalId, lockerId]) },
});

const marks = query('marks', {
  from: wear,
  input: z.object({}),
  row: z.object({ id }),
  run: (db) => db.query('select id from marks order by id'),
});

export default system('lockers', {
  ...kept,
  services: [
    service(
      lockers,
      [
        box,
        post('/lockers', lockers.Install),
        post('/lockers/{lockerId}/scrap', lockers.Scrap),
        get('/lockers/{lockerId}', box),
      ],
      kept,
    ),
    service(
      rentals,
      [
        charge,
        worker(rentals.Clean, { run: (data) => rentals.Cleaned(data) }),
        on(lockers.Held, { from: 'beginning' }).run((_, { use }) => use(till).ring(), { uses: [till] }),
        renting,
        post('/rentals', renting),
        post('/rentals/{rentalId}/cancel', renting.cancel),
        get('/rentals/{rentalId}', renting),
        post('/fines', fine),
        get('/rentals', progress),
        get('/uses', uses),
        get('/marks', marks),
        ...(process.env.LOCKERS_RETENTION ? [get('/takings', takings)] : []),
      ],
      kept,
    ),
  ],
  invariants: [
    invariant('a rental holds its locker if, and only if, it is confirmed', {
      from: [lockers, rentals],
      key: 'rentalId',
      expiresWith: 'rentals.rental',
      initial: 0,
      on: { Held: (sum) => sum + 1, Freed: (sum) => sum - 1, Confirmed: (sum) => sum - 1 },
      holds: (sum) => sum === 0,
    }),
  ],
  workload: workload({
    async setUp({ post }) {
      for (const lockerId of ['a', 'b', 'c']) await post('/lockers', { lockerId, label: lockerId });
    },
    visits: {
      async renter({ id: rentalId, post, random, sleep }) {
        const lockerId = random.pick(['a', 'b', 'c']);
        await post('/rentals', { rentalId, lockerId, days: random.pick([0, 0, 1, 2]) });
        if (random.chance(0.1)) await post('/lockers/a/scrap', {});
        if (random.chance(0.2)) await post(`/rentals/${rentalId}/cancel`);
        if (random.chance(0.2)) await sleep('3d').then(() => post('/fines', { rentalId, lockerId }));
      },
    },
  }),
});
