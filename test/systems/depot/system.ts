// A system whose saga has a list, branches, rounds, dates and children, so that the simulation finds the bugs planted in them.
import { aggregate, contract, get, id, invariant, post, saga, service, system, z } from 'tradewind';

const DAY_MS = 86_400_000;

const ofOrder = z.object({ orderId: id });
const crate = ofOrder.extend({ crateId: id });
const bill = ofOrder.extend({ total: z.int(), declines: z.int() });
const parcel = ofOrder.extend({ parcelId: id, isHeavy: z.boolean() });
const stamped = { at: z.number() };
const order = bill.extend({ crates: z.array(z.object({ crateId: id })), heavy: z.array(z.boolean()) });

export const stock = contract('stock', {
  commands: { Take: crate, Return: crate },
  events: { Taken: crate.extend(stamped), Missing: crate, Returned: crate },
});
export const orders = contract('orders', {
  commands: {
    Charge: bill,
    Refund: bill,
    Waive: ofOrder,
    Judge: ofOrder.extend({ accepts: z.boolean() }),
    Remind: ofOrder,
    Book: parcel,
    Unbook: parcel,
  },
  events: {
    Charged: bill,
    Declined: bill,
    Refunded: bill,
    Waived: ofOrder,
    Accepted: ofOrder,
    Objected: ofOrder,
    Reminded: ofOrder.extend(stamped),
    Booked: parcel,
    TooHeavy: parcel,
    Unbooked: parcel,
    Shipped: parcel,
    Confirmed: order,
    Cancelled: ofOrder,
  },
});

export const crates = aggregate(stock, 'crate', {
  id: 'crateId',
  initial: false,
  decide: {
    Take: (data, isTaken, { now }) => (isTaken ? stock.Missing(data) : stock.Taken({ ...data, at: now })),
    Return: stock.Returned,
  },
  evolve: { Taken: () => true, Returned: () => false },
});

export const accounts = aggregate(orders, 'account', {
  id: 'orderId',
  initial: 0,
  decide: {
    Charge: (data, declined) => (declined < data.declines ? orders.Declined(data) : orders.Charged(data)),
    Refund: orders.Refunded,
    Waive: orders.Waived,
    Judge: (data) => (data.accepts ? orders.Accepted(data) : orders.Objected(data)),
    Remind: (data, _, { now }) => orders.Reminded({ ...data, at: now }),
  },
  evolve: { Declined: (declined) => declined + 1 },
});

export const vans = aggregate(orders, 'van', {
  id: 'parcelId',
  initial: null,
  decide: { Book: (data) => (data.isHeavy ? orders.TooHeavy(data) : orders.Booked(data)), Unbook: orders.Unbooked },
  evolve: {},
});

export const shipping = saga(orders, 'shipping', { input: parcel, id: 'parcelId', confirmed: orders.Shipped })
  .step(orders.Book, { done: orders.Booked, rejected: orders.TooHeavy, timeout: '1s' })
  .undo(orders.Unbook, { done: orders.Unbooked });

export const ordering = saga(orders, 'ordering', {
  input: order,
  id: 'orderId',
  confirmed: orders.Confirmed,
  cancelled: orders.Cancelled,
})
  .step(stock.Take, {
    each: (input) => input.crates,
    by: 'crateId',
    atOnce: 2,
    done: stock.Taken,
    rejected: stock.Missing,
    timeout: '1s',
  })
  .undo(stock.Return, { done: stock.Returned, timeout: '1s' })
  .branch('paying', {
    when: ({ total }) => total > 0,
    then: (paying) =>
      paying.repeat(
        'dunning',
        (round) =>
          round
            .step(orders.Charge, { done: orders.Charged, tolerated: orders.Declined })
            .undo(orders.Refund, { done: orders.Refunded })
            .wait((_, __, { round }) => `${round}s`, { when: orders.Declined }),
        { until: orders.Charged, atMost: 3 },
      ),
    otherwise: (free) => free.step(orders.Waive, { done: orders.Waived, mayStay: true }),
  })
  .child(shipping, {
    each: ({ heavy }) => heavy.map((isHeavy) => ({ isHeavy })),
    atOnce: 2,
  })
  .waitFor([orders.Accepted, orders.Objected], {
    key: 'orderId',
    until: (_, __, { now }) => now + 5_000,
    tolerated: true,
  })
  .cancelIf('objected', orders.Objected)
  .confirm()
  .waitUntil((_, { Taken }) => Math.max(...Object.values(Taken).map(({ at }) => at)) + DAY_MS, { name: 'a-day' })
  .step(orders.Remind, { done: orders.Reminded });

const nothing = { crates: 0, paid: 0, vans: 0 };
const count = (field: keyof typeof nothing, by: number) => (state: { has: typeof nothing; owed: typeof nothing }) => ({
  ...state,
  has: { ...state.has, [field]: state.has[field] + by },
});

const allOrNothing = invariant('an order has all that it asked for, or nothing', {
  from: [stock, orders],
  key: 'orderId',
  initial: { has: nothing, owed: nothing },
  on: {
    Taken: count('crates', 1),
    Returned: count('crates', -1),
    Charged: count('paid', 1),
    Refunded: count('paid', -1),
    Booked: count('vans', 1),
    Unbooked: count('vans', -1),
    Confirmed: (state, { crates, total, heavy }) => ({
      ...state,
      owed: { crates: crates.length, paid: Math.sign(total), vans: heavy.length },
    }),
  },
  holds: ({ has, owed }) => JSON.stringify(has) === JSON.stringify(owed),
});

const shipsWhenConfirmed = invariant('parcels are shipped only for a confirmed order, and then all', {
  from: [orders],
  key: 'orderId',
  initial: 0,
  on: { Shipped: (open) => open - 1, Confirmed: (open, { heavy }) => open + heavy.length },
  holds: (open) => open === 0,
});

const remindsOnTime = invariant('a reminder comes a day after the crates were taken', {
  from: [stock, orders],
  key: 'orderId',
  initial: { taken: 0, reminded: Number.MAX_SAFE_INTEGER },
  on: {
    Taken: (state, { at }) => ({ ...state, taken: at }),
    Reminded: (state, { at }) => ({ ...state, reminded: at }),
  },
  holds: ({ taken, reminded }) => reminded - taken > DAY_MS / 2,
});

export default system('depot', {
  services: [
    service(stock, [crates]),
    service(orders, [
      accounts,
      vans,
      post('/judgements', orders.Judge),
      post('/orders', ordering),
      get('/orders/{id}', ordering),
      post('/orders/{id}/cancel', ordering.cancel),
    ]),
  ],
  invariants: [allOrNothing, shipsWhenConfirmed, remindsOnTime],
  workload: './workload.ts',
});
