import { invariant, system } from 'tradewind';
import { billing, orders } from './contracts.ts';

const paidIfDelivered = invariant('only delivered orders are paid', {
  from: [orders, billing],
  key: 'orderId',
  initial: { payments: 0, deliveries: 0 },
  on: {
    Charged: (state) => ({ ...state, payments: state.payments + 1 }),
    Refunded: (state) => ({ ...state, payments: state.payments - 1 }),
    Delivered: (state) => ({ ...state, deliveries: state.deliveries + 1 }),
  },
  holds: ({ payments, deliveries }) => payments === deliveries,
});

const oneCourier = invariant('only the courier who was asked last takes an order', {
  from: [orders],
  key: 'orderId',
  always: true,
  initial: { asked: '', takers: new Array<string>() },
  on: {
    Offered: (state, { courierId }) => ({ ...state, asked: courierId }),
    Taken: (state, { courierId }) => ({ ...state, takers: [...state.takers, courierId] }),
  },
  holds: ({ asked, takers }) => takers.length <= 1 && takers.every((taker) => taker === asked),
});

export default system('delivery', {
  services: ['./orders.ts', './billing.ts'],
  roles: ['restaurant', 'courier'],
  invariants: [paidIfDelivered, oneCourier],
  workload: './workload.ts',
});
