import { invariant, system } from 'tradewind';
import { billing, sales, shows, venues } from './contracts.ts';

const soldOnce = invariant('a seat is held by one order at a time', {
  from: [shows],
  key: 'showId',
  initial: new Array<number>(),
  on: {
    Held: (taken, { seat }) => [...taken, seat],
    Released: (taken, { seat }) => taken.filter((each) => each !== seat),
  },
  holds: (taken) => new Set(taken).size === taken.length,
  always: true,
});

const heldIfConfirmed = invariant('an order holds seats if, and only if, it is confirmed', {
  from: [shows, sales],
  key: 'orderId',
  expiresWith: 'sales.order',
  initial: { seats: 0, isConfirmed: false },
  on: {
    Held: (state) => ({ ...state, seats: state.seats + 1 }),
    Released: (state) => ({ ...state, seats: state.seats - 1 }),
    Confirmed: (state) => ({ ...state, isConfirmed: true }),
  },
  holds: ({ seats, isConfirmed }) => (isConfirmed ? seats > 0 : seats === 0),
});

const chargedOnce = invariant('a payment is charged once at most', {
  from: [billing],
  key: 'paymentId',
  expiresWith: ['sales.order', 'sales.renewal'],
  initial: 0,
  on: { Charged: (times) => times + 1 },
  holds: (times) => times <= 1,
  always: true,
});

export default system('tickets', {
  services: ['./shows.ts', './sales.ts', './billing.ts', './customers.ts', './office.ts'],
  ...venues,
  roles: ['organiser'],
  platformRole: 'platform',
  invariants: [soldOnce, heldIfConfirmed, chargedOnce],
  workload: './workload.ts',
});
