import { contract, id, post, projection, saga, service, system, tables, worker, z } from 'tradewind';

// A later release of the kennels, which has neither of their services, and lists only the office as gone. Its worker and its
// projection wait for the test.

export const waiting = { calls: new Set<string>(), ...Promise.withResolvers<void>() };
const wait = (call: string) => (waiting.calls.add(call), waiting.promise);

const owners = { tenants: { first: 'home' } };
const cat = z.object({ catId: id });
const cattery = contract('cattery', { commands: { Brush: cat }, events: { Arrived: cat, Brushed: cat } });

const brush = worker(cattery.Brush, {
  deadline: '4m',
  limits: { each: { by: 'catId', atOnce: 1 } },
  async run(data) {
    await wait('worker');
    if (data.catId.endsWith('north')) throw new Error(`${data.catId} scratches`);
    return cattery.Brushed(data);
  },
});

const visit = saga(cattery, 'visit', { input: cat, id: 'catId', started: cattery.Arrived }).step(cattery.Brush, {
  done: cattery.Brushed,
  timeout: '5m',
  mayStay: true,
});

const book = projection('book', {
  from: [cattery],
  into: tables({ migrations: { '1': 'create table cats (tenant text, id text)' } }),
  fills: ['cats'],
  on: {
    Arrived: (db, { catId }) => wait('projection').then(() => db.query('insert into cats (id) values ($1)', [catId])),
  },
});

const services = [service(cattery, [brush, book, post('/visits', visit)], owners)];

export default {
  ...system('kennels', { services, abandoned: ['office'], platformRole: 'platform', ...owners }),
  services,
};
