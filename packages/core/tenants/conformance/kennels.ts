import {
  aggregate,
  contract,
  get,
  id,
  on,
  personal,
  post,
  projection,
  saga,
  schedule,
  service,
  system,
  tables,
  view,
  webhook,
  worker,
  z,
} from 'tradewind';

// A system that leaves a tenant's data in each kind of row. A dog called `bad-…` also leaves a parked record.

const owners = { tenants: { first: 'home' } };
const dog = z.object({ dogId: id });
const admitted = dog.extend({ owner: personal(z.string(), { subject: 'dogId' }), chip: z.string() });

const kennel = contract('kennel', {
  commands: { Admit: admitted, Feed: dog, Walk: dog },
  events: { Admitted: admitted, Fed: dog, Walked: dog, Paid: dog },
});

const dogs = aggregate(kennel, 'dog', {
  id: 'dogId',
  initial: { chip: '' },
  unique: { chip: { value: ({ chip }) => chip || undefined, acrossTenants: true } },
  decide: { Admit: (data) => kennel.Admitted(data), Feed: (data) => kennel.Fed(data) },
  evolve: { Admitted: (_, { chip }) => ({ chip }) },
});

const stay = saga(kennel, 'stay', { input: dog, id: 'dogId' })
  .step(kennel.Walk, { done: kennel.Walked, mayStay: true })
  .waitFor(kennel.Paid, { key: 'dogId', timeout: '1d' });

const list = view('dogs', {
  from: [kennel],
  row: admitted,
  key: 'dogId',
  by: ['chip'],
  totals: { perChip: { by: ['chip'] } },
  on: { Admitted: (_, data) => data },
});

const bank = webhook(kennel, 'bank', {
  path: '/webhooks/bank',
  headers: [],
  verify: ({ body }) => dog.extend({ account: z.string() }).parse(JSON.parse(body.toString())),
  id: ({ dogId }) => dogId,
  tenant: ({ account }) => account,
  key: 'dogId',
  handle: ({ dogId }) => kennel.Paid({ dogId }),
});

const cards = projection('cards', {
  from: [kennel],
  into: tables({
    migrations: {
      '1': `
        create table cards (tenant text, id text check (id not like 'bad-%'), owner text, big bigint default 9007199254740993, primary key (tenant, id));
        create table meals (tenant text, dog text, foreign key (tenant, dog) references cards on delete restrict);
        create table plans (customer text);
        comment on table plans is 'shared by all tenants';
        insert into plans values ('home'), ('north'), ('far-north')`,
    },
  }),
  fills: ['cards', 'meals'],
  on: {
    Admitted: (db, { dogId, owner }) => db.query('insert into cards (id, owner) values ($1, $2)', [dogId, owner]),
    Fed: (db, { dogId }) => db.query('insert into meals (dog) values ($1)', [dogId]),
  },
  erase: (db, dogId) => db.query('update cards set owner = null where id = $1', [dogId]),
});

const front = service(
  kennel,
  [
    dogs,
    bank,
    worker(kennel.Walk, { run: (data) => kennel.Walked(data) }),
    on(kennel.Walked, { from: 'beginning' }).send(kennel.Feed, (data) => data),
    schedule('feast', {
      key: 'dogId',
      startOn: kennel.Admitted,
      every: 'year',
      atStart: true,
      missed: 'all',
      send: kennel.Feed,
      data: (_, { dogId }) => ({ dogId }),
    }),
    post('/dogs', kennel.Admit),
    post('/stays', stay),
    get('/dogs', list),
  ],
  owners,
);

const services = [front, service(contract('office'), [cards], owners)];

export default { ...system('kennels', { services, platformRole: 'platform', ...owners }), services };
