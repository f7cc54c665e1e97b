import { aggregate, get, post, Refusal, service } from 'tradewind';
import { accounts } from './contracts.ts';

export const account = aggregate(accounts, 'account', {
  id: 'accountId',
  initial: { isOpen: false, balance: 0 },
  // A decision is a pure function: it gets a command and the state, and returns events or refuses.
  decide: {
    Open(opening, { isOpen }) {
      if (isOpen) throw new Refusal('account-exists', `${opening.accountId} is open already.`);
      return accounts.Opened(opening);
    },
    Withdraw(entry, { balance }) {
      if (balance < entry.points) throw new Refusal('too-few-points', `${entry.accountId} has ${balance} points.`);
      return accounts.Withdrawn(entry);
    },
    Deposit(entry, { isOpen }) {
      if (!isOpen) throw new Refusal('account-unknown', `${entry.accountId} is not open.`);
      return accounts.Deposited(entry);
    },
    // These two commands undo a step. They arrive only if that step was done, and must not refuse: a balance may go
    // below 0.
    Restore: (entry) => accounts.Restored(entry),
    Reclaim: (entry) => accounts.Reclaimed(entry),
  },
  evolve: {
    Opened: (_, { points }) => ({ isOpen: true, balance: points }),
    Withdrawn: (state, { points }) => ({ ...state, balance: state.balance - points }),
    Deposited: (state, { points }) => ({ ...state, balance: state.balance + points }),
    Restored: (state, { points }) => ({ ...state, balance: state.balance + points }),
    Reclaimed: (state, { points }) => ({ ...state, balance: state.balance - points }),
  },
});

export default service(accounts, [account, post('/accounts', accounts.Open), get('/accounts/{accountId}', account)]);
