import { invariant, standIn, system } from 'tradewind';
import { billing, routing, shipping } from './contracts.ts';

const paidIfShipped = invariant('a parcel is paid if, and only if, it is shipped', {
  from: [shipping, billing],
  key: 'parcelId',
  initial: { paid: false, shipped: false },
  on: {
    Charged: (state) => ({ ...state, paid: true }),
    Refunded: (state) => ({ ...state, paid: false }),
    Shipped: (state) => ({ ...state, shipped: true }),
  },
  holds: ({ paid, shipped }) => paid === shipped,
});

export default system('parcels', {
  services: ['./shipping.ts'],
  external: [billing, routing],
  standIns: [standIn(routing, { Routed: ({ town }) => ({ depot: `${town} Central` }) })],
  invariants: [paidIfShipped],
});
