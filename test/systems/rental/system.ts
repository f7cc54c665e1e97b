// A system whose provider fails for some rentals until an operator has done the work by hand.
import { aggregate, contract, id, invariant, port, post, saga, service, system, worker, z } from 'tradewind';

const rental = z.object({ rentalId: id, failing: z.enum(['none', 'charge', 'void']) });
const charge = rental.extend({ chargeId: z.string() });
const byHand = z.object({ rentalId: id, call: z.enum(['charge', 'void', 'writeOff']) });

const cars = contract('cars', {
  commands: { Hold: rental, Free: rental, Return: rental },
  events: { Held: rental, Freed: rental, Returned: rental },
});
const rentals = contract('rentals', {
  commands: { Charge: rental, Void: rental, Bill: charge, DoByHand: byHand },
  events: { Charged: charge, Voided: rental, Billed: charge, DoneByHand: byHand, Confirmed: rental, Dropped: rental },
});

/**
 * The keys under which a provider has made each call, such as `void r1`. A call that was made by hand no
 * longer fails, and neither does a call for a rental that was written off.
 */
function pretendProvider(keys: Map<string, Set<string>>) {
  return {
    async make(call: string, key: string, isFailing = false) {
      if (isFailing && !keys.has(call) && !keys.has(call.replace(/^\w+/, 'writeOff')))
        throw new Error('the provider answered 400');
      keys.set(call, (keys.get(call) ?? new Set<string>()).add(key));
    },
    async count() {
      return Object.fromEntries([...keys].map(([call, all]) => [call, all.size]));
    },
  };
}

export const provider = port('provider', {
  open: () => pretendProvider(new Map()),
  simulate: ({ durable }) => pretendProvider(durable(() => new Map())),
});

const uses = [provider];
const retries = { attempts: 40, wait: '2s', maxWait: '4s' } as const;
const workers = [
  worker(rentals.Charge, {
    uses,
    retries,
    async run(data, { use, key }) {
      await use(provider).make(`charge ${data.rentalId}`, key, data.failing === 'charge');
      return rentals.Charged({ ...data, chargeId: key });
    },
  }),
  worker(rentals.Void, {
    uses,
    retries,
    async run(data, { use, key }) {
      await use(provider).make(`void ${data.rentalId}`, key, data.failing === 'void');
      return rentals.Voided(data);
    },
  }),
  worker(rentals.Bill, { run: rentals.Billed }),
  worker(rentals.DoByHand, {
    uses,
    async run(data, { use }) {
      await use(provider).make(`${data.call} ${data.rentalId}`, 'by hand');
      return rentals.DoneByHand(data);
    },
  }),
] as const;

const car = aggregate(cars, 'car', {
  id: 'rentalId',
  initial: {},
  decide: { Hold: cars.Held, Free: cars.Freed, Return: cars.Returned },
  evolve: {},
});

const renting = saga(rentals, 'rental', {
  input: rental,
  id: 'rentalId',
  confirmed: rentals.Confirmed,
  cancelled: rentals.Dropped,
})
  .step(cars.Hold, { done: cars.Held, attempts: Infinity })
  .undo(cars.Free, { done: cars.Freed })
  .step(rentals.Charge, { done: rentals.Charged, attempts: Infinity })
  .undo(rentals.Void, { done: rentals.Voided })
  .step(rentals.Bill, {
    data: (input, { Charged }) => ({ ...input, chargeId: Charged?.chargeId ?? '' }),
    done: rentals.Billed,
    attempts: Infinity,
    mayStay: true,
  })
  .waitFor(cars.Returned, { key: 'rentalId' });

const carIsFreed = invariant('a rental has its car if it is confirmed, and otherwise not', {
  from: [cars, rentals],
  key: 'rentalId',
  initial: 0,
  on: { Held: (held) => held + 1, Freed: (held) => held - 1, Confirmed: (held) => held - 1 },
  holds: (held) => held === 0,
});

const atTheDesk = saga(rentals, 'desk', { input: byHand, id: 'rentalId' }).step(rentals.DoByHand, {
  done: rentals.DoneByHand,
  attempts: Infinity,
  mayStay: true,
});

export default system('rental', {
  services: [
    service(cars, [car]),
    service(rentals, [
      ...workers,
      post('/rentals', renting),
      post('/rentals/{id}/cancel', renting.cancel),
      post('/by-hand', atTheDesk),
    ]),
  ],
  invariants: [carIsFreed],
  workload: './workload.ts',
});
