import { invariant, system } from 'tradewind';
import { billing, shipping } from './contracts.ts';

const invoicedIfShipped = invariant('a shipped parcel has one invoice', {
  from: [billing, shipping],
  key: 'parcelId',
  initial: { owed: 0 },
  on: { Shipped: ({ owed }) => ({ owed: owed + 1 }), InvoiceSent: ({ owed }) => ({ owed: owed - 1 }) },
  holds: ({ owed }) => owed === 0,
});

export default system('billing', {
  partOf: 'parcels',
  services: ['./billing.ts'],
  external: [shipping],
  standIns: ['./shipping-stand-in.ts'],
  invariants: [invoicedIfShipped],
});
