import { aggregate, contract, id, personal, post, service, z } from 'tradewind';

const email = personal(z.email(), { subject: 'userId', erased: 'erased@example.invalid' });
const address = z.object({ userId: id, email });
const users = contract('users', { commands: { SetEmail: address }, events: { EmailSet: address } });

const user = aggregate(users, 'user', {
  id: 'userId',
  initial: { email: '' },
  unique: { email: (state) => state.email.toLowerCase() },
  decide: { SetEmail: users.EmailSet },
  evolve: { EmailSet: (_, { email }) => ({ email }) },
});

export default service(users, [
  user,
  post('/users/{userId}/email', users.SetEmail, { owner: 'userId', takes: ['email'], shows: 'all' }),
]);
