// A system that uses what a declaration offers, so that the simulation finds the bugs that are planted in its runtime.
import {
  aggregate,
  contract,
  get,
  id,
  invariant,
  port,
  post,
  Refusal,
  saga,
  service,
  system,
  view,
  worker,
  z,
} from 'tradewind';

const SEATS = 5;

const cents = z
  .number()
  .transform((euros) => Math.round(euros * 100))
  .pipe(z.int());
const seat = z.object({ tripId: id, ferryId: id });
const trip = seat.extend({ riderId: id, fare: cents, slowMs: z.int() });
const topUp = z.object({ walletId: id, riderId: id, amount: cents });

const ferries = contract('ferries', {
  commands: { Reserve: seat, Free: seat, Sign: seat, TopUp: topUp },
  events: { Reserved: seat, Full: seat, Freed: seat, Signed: seat, ToppedUp: topUp },
});
const trips = contract('trips', {
  commands: { Charge: trip, Refund: trip },
  events: { Asked: trip, Confirmed: trip, Cancelled: trip, Charged: trip, Refunded: trip },
});

const ferry = aggregate(ferries, 'ferry', {
  id: 'ferryId',
  initial: { aboard: new Set<string>() },
  decide: {
    Reserve: (data, { aboard }) => (aboard.size < SEATS ? ferries.Reserved(data) : ferries.Full(data)),
    Free: ferries.Freed,
    Sign: ferries.Signed,
  },
  evolve: {
    Reserved: ({ aboard }, { tripId }) => ({ aboard: aboard.add(tripId) }),
    Freed: ({ aboard }, { tripId }) => (aboard.delete(tripId), { aboard }),
  },
});

const wallet = aggregate(ferries, 'wallet', {
  id: 'walletId',
  initial: { riderId: '', balance: 0 },
  decide: {
    TopUp(data) {
      if (data.amount <= 0) throw new Refusal('amount-too-low', 'A top-up must add something.');
      return ferries.ToppedUp(data);
    },
  },
  evolve: { ToppedUp: ({ balance }, { riderId, amount }) => ({ riderId, balance: balance + amount }) },
});

/** A bank that charges once for each key, and remembers each refund that came while its charge was running. */
function pretendBank({ charges, early }: { charges: Map<string, { tripId: string; cents: number }>; early: string[] }) {
  return {
    async charge(key: string, tripId: string, cents: number) {
      if (!charges.has(key)) charges.set(key, { tripId, cents });
    },
    async refund(key: string, isEarly: boolean) {
      if (isEarly) early.push(key);
      const charge = charges.get(key);
      if (charge) charge.cents = 0;
    },
    async statement() {
      return { charges: [...charges.values()], early };
    },
  };
}

const emptyBank = () => ({ charges: new Map(), early: [] });
export const bank = port('bank', {
  open: () => pretendBank(emptyBank()),
  simulate: ({ durable }) => pretendBank(durable(emptyBank)),
});

/** The keys that a process has tried to charge, and those of its calls that have not returned. */
const noCalls = () => ({ tried: new Set<string>(), running: [] as string[] });
const calls = port('calls', { open: noCalls, simulate: noCalls });

const charge = worker(trips.Charge, {
  uses: [bank, calls],
  deadline: '2s',
  async run(data, { use, key, runtime }) {
    const { tried, running } = use(calls);
    const slowMs = tried.has(key) ? 0 : data.slowMs;
    tried.add(key);
    running.push(key);
    try {
      await runtime.clock.sleep(slowMs);
      await use(bank).charge(key, data.tripId, data.fare);
    } finally {
      running.splice(running.indexOf(key), 1);
    }
    return trips.Charged(data);
  },
});

const refund = worker(trips.Refund, {
  uses: [bank, calls],
  async run(data, { use, undoes = '' }) {
    await use(bank).refund(undoes, use(calls).running.includes(undoes));
    return trips.Refunded(data);
  },
});

const crossing = saga(trips, 'crossing', {
  input: trip,
  id: 'tripId',
  started: trips.Asked,
  confirmed: trips.Confirmed,
  cancelled: trips.Cancelled,
})
  .step(ferries.Reserve, { done: ferries.Reserved, rejected: ferries.Full, timeout: '1s' })
  .undo(ferries.Free, { done: ferries.Freed, timeout: '1s' })
  .step(trips.Charge, { done: trips.Charged, timeout: '1s', attempts: 6 })
  .undo(trips.Refund, { done: trips.Refunded })
  .waitFor(ferries.Signed, { name: 'mate', key: 'tripId', timeout: '8s' })
  .waitFor(ferries.Signed, { name: 'captain', key: 'tripId', timeout: '8s' });

const journeys = view('journeys', {
  from: [trips],
  row: z.object({ tripId: id, riderId: id, fare: cents, status: z.string(), changes: z.int() }),
  key: 'tripId',
  by: ['riderId', 'status'],
  on: {
    Asked: (row, data) => ({ ...data, status: 'asked', changes: (row?.changes ?? 0) + 1 }),
    Confirmed: (row) => row && { ...row, status: 'confirmed', changes: row.changes + 1 },
    Cancelled: (row) => row && { ...row, status: 'cancelled', changes: row.changes + 1 },
  },
});

const signedTwice = invariant('a confirmed trip has two signatures', {
  from: [ferries, trips],
  key: 'tripId',
  initial: { signatures: 0, needed: 0 },
  on: {
    Signed: (state) => ({ ...state, signatures: state.signatures + 1 }),
    Confirmed: (state) => ({ ...state, needed: 2 }),
  },
  holds: ({ signatures, needed }) => signatures >= needed,
});

const holdsItsSeat = invariant('a trip has one seat if it is confirmed, and otherwise none', {
  from: [ferries, trips],
  key: 'tripId',
  initial: { seats: 0, confirmed: 0 },
  on: {
    Reserved: (state) => ({ ...state, seats: state.seats + 1 }),
    Freed: (state) => ({ ...state, seats: state.seats - 1 }),
    Confirmed: (state) => ({ ...state, confirmed: 1 }),
  },
  holds: ({ seats, confirmed }) => seats === confirmed,
});

const neverOverbooked = invariant('a ferry is never overbooked', {
  from: [ferries],
  key: 'ferryId',
  initial: 0,
  on: { Reserved: (taken) => taken + 1, Freed: (taken) => taken - 1 },
  holds: (taken) => taken <= SEATS,
  always: true,
});

const owner = 'riderId';
export default system('ferry', {
  services: [
    service(ferries, [
      ...[ferry, wallet, post('/signatures', ferries.Sign), get('/ferries/{id}', ferry)],
      ...[
        post('/wallets', ferries.TopUp, { owner, takes: 'all', shows: 'all' }),
        get('/wallets/{id}', wallet, { owner, shows: 'all' }),
      ],
    ]),
    service(trips, [
      ...[
        charge,
        refund,
        post('/trips', crossing, { owner, takes: 'all' }),
        post('/trips/{id}/cancel', crossing.cancel, { owner }),
      ],
      ...[get('/trips', journeys, { owner, shows: 'all' }), get('/trips/{tripId}', journeys, { owner, shows: 'all' })],
    ]),
  ],
  invariants: [signedTwice, holdsItsSeat, neverOverbooked],
  workload: './workload.ts',
});
