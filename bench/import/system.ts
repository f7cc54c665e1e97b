import { aggregate, contract, id, money, post, Refusal, service, system, z } from 'tradewind';

const customer = z.object({
  customerId: id,
  name: z.string().min(1),
  email: z.email(),
  born: z.iso.date(),
  visits: z.int().min(0),
  newsletter: z.boolean(),
  credit: money,
  address: z.object({ city: z.string(), zip: z.string() }),
});
const people = contract('people', { commands: { Register: customer }, events: { Registered: customer } });

const person = aggregate(people, 'customer', {
  id: 'customerId',
  initial: { exists: false },
  decide: {
    Register(data, { exists }) {
      if (exists) throw new Refusal('customer-exists', 'A customer has this id already.');
      return people.Registered(data);
    },
  },
  evolve: { Registered: () => ({ exists: true }) },
});

export default system('registry', { services: [service(people, [person, post('/customers', people.Register)])] });
