import { aggregate, contract, id, post, service, system, z } from 'tradewind';

// A system with tenants, and without personal data.

const locker = z.object({ lockerId: id });
const lockers = contract('lockers', { commands: { Rent: locker }, events: { Rented: locker } });
const rented = aggregate(lockers, 'locker', {
  id: 'lockerId',
  initial: {},
  decide: { Rent: lockers.Rented },
  evolve: {},
});

const services = [service(lockers, [rented, post('/lockers', lockers.Rent)], { tenants: true })];

export default { ...system('lockers', { services, tenants: true, platformRole: 'platform' }), services };
