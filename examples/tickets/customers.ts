import { aggregate, get, post, Refusal, service } from 'tradewind';
import { customers, venues } from './contracts.ts';

const nobody: { name: string | null; email: string | null } = { name: null, email: null };

function refuseStranger(): never {
  throw new Refusal('customer-unknown', 'Sign up first.');
}

const customer = aggregate(customers, 'customer', {
  id: 'customerId',
  initial: nobody,
  unique: { email: (state) => state.email?.toLowerCase() },
  decide: {
    SignUp(data, { email }) {
      if (email) throw new Refusal('customer-exists', 'You have signed up already.');
      return customers.SignedUp(data);
    },
    Rename: (data, { email }) => (email ? customers.Renamed(data) : refuseStranger()),
    ChangeEmail: (data, { email }) => (email ? customers.EmailChanged(data) : refuseStranger()),
  },
  evolve: {
    SignedUp: (_, { name, email }) => ({ name, email }),
    Renamed: (state, { name }) => ({ ...state, name }),
    EmailChanged: (state, { email }) => ({ ...state, email }),
  },
});

const own = { owner: 'customerId', shows: 'all' } as const;

export default service(
  customers,
  [
    customer,
    post('/customers', customers.SignUp, { ...own, takes: ['name', 'email'] }),
    post('/customers/{customerId}/name', customers.Rename, { ...own, takes: ['name'] }),
    post('/customers/{customerId}/email', customers.ChangeEmail, { ...own, takes: ['email'] }),
    get('/customers/{customerId}', customer, own),
  ],
  venues,
);
