import { invariant, standIn, system, upstream } from 'tradewind';
import { billing, routing, shipping } from './contracts.ts';

const paidIfShipped = invariant('a parcel is paid and routed if, and only if, it is shipped', {
  from: [shipping, billing, routing],
  key: 'parcelId',
  initial: { charges: 0, slots: 0, shipments: 0 },
  on: {
    Charged: (state) => ({ ...state, charges: state.charges + 1 }),
    Refunded: (state) => ({ ...state, charges: state.charges - 1 }),
    Routed: (state) => ({ ...state, slots: state.slots + 1 }),
    // After a restore, a lost saga may release a slot that it never got.
    Released: (state) => ({ ...state, slots: Math.max(0, state.slots - 1) }),
    Shipped: (state) => ({ ...state, shipments: state.shipments + 1 }),
  },
  holds: ({ charges, slots, shipments }) => charges === shipments && slots === shipments,
});

const claims = upstream('claims', {
  roles: ['customer'],
  checksCaller: true,
  start: 'node claims/app.js',
  build: './claims',
});

export default system('parcels', {
  services: ['./shipping.ts', './routing.ts'],
  upstreams: [claims],
  external: [billing],
  standIns: [standIn(routing, { Routed: () => ({ slot: 1 }) })],
  invariants: [paidIfShipped],
  workload: './workload.ts',
});
