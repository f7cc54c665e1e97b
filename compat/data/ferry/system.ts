import { invariant, system } from 'tradewind';
import { tickets } from './contracts.ts';

const refundsNameTheirCharge = invariant('a ticket is charged once, and a refund names that charge', {
  from: [tickets],
  key: 'ticketId',
  initial: { charges: [] as string[], refunds: [] as string[] },
  on: {
    Charged: (state, { key }) => ({ ...state, charges: [...state.charges, key] }),
    Refunded: (state, { key }) => ({ ...state, refunds: [...state.refunds, key] }),
  },
  holds: ({ charges, refunds }) => charges.length <= 1 && refunds.every((key, at) => key === charges[at]),
});

export default system('ferry', { services: ['./decks.ts', './tickets.ts'], invariants: [refundsNameTheirCharge] });
