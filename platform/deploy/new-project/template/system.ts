import { invariant, system } from 'tradewind';
import { accounts } from './contracts.ts';

// `tradewind simulate` checks this after each seed, and `tradewind ledger check` on a system that runs.
const pointsAreKept = invariant('a transfer neither makes nor loses points', {
  from: [accounts],
  key: 'transferId',
  initial: { sum: 0 },
  on: {
    Withdrawn: ({ sum }, { points }) => ({ sum: sum - points }),
    Restored: ({ sum }, { points }) => ({ sum: sum + points }),
    Deposited: ({ sum }, { points }) => ({ sum: sum + points }),
    Reclaimed: ({ sum }, { points }) => ({ sum: sum - points }),
  },
  holds: ({ sum }) => sum === 0 || `the accounts together have changed by ${sum}`,
});

export default system('my-system', {
  services: ['./accounts.ts', './transfers.ts'],
  invariants: [pointsAreKept],
  // Once this system has tenants, only an operator with this role as well reaches all of them.
  platformRole: 'platform',
  workload: './workload.ts',
});
