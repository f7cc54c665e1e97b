import {
  aggregate,
  contract,
  get,
  id,
  post,
  projection,
  query,
  Refusal,
  route,
  service,
  system,
  tables,
  z,
} from 'tradewind';

const courierTables = tables({
  migrations: {
    '001': `
      create table positions (tenant text, courier_id text, lat float8 not null, primary key (tenant, courier_id));
      create table shifts (tenant text, courier_id text, primary key (tenant, courier_id));
      create table notes (tenant text, id serial, courier_id text not null, text text not null, primary key (tenant, id))`,
  },
  people: {
    export: (db, person) => db.query('select lat from positions where courier_id = $1', [person]),
    erase: (db, person) => db.query('delete from positions where courier_id = $1', [person]),
  },
  simulate: () => ({ notes: new Array<string>() }),
});

/** How often this process has run the query of a position, by its courier. */
export const positionReads = new Map<string, number>();

const position = query('position', {
  from: courierTables,
  input: z.object({ courierId: id }),
  about: 'courierId',
  row: z.object({ lat: z.number() }),
  single: true,
  run(db, { courierId }) {
    positionReads.set(courierId, (positionReads.get(courierId) ?? 0) + 1);
    return db.query('select lat from positions where courier_id = $1', [courierId]);
  },
});

const notes = query('notes', {
  from: courierTables,
  row: z.object({ text: z.string() }),
  run: (db) => db.query('select text from notes order by id'),
});

const courier = z.object({ courierId: id });
const fleet = contract('couriers', { commands: { Begin: courier }, events: { Begun: courier } });

const shifts = projection('shifts', {
  from: [fleet],
  into: courierTables,
  fills: ['shifts'],
  on: { Begun: (db, { courierId }) => db.query('insert into shifts (courier_id) values ($1)', [courierId]) },
});

const shiftsOf = query('shifts-of', {
  from: shifts,
  input: courier,
  about: 'courierId',
  row: z.object({ id }),
  run: (db, { courierId }) => db.query('select courier_id as id from shifts where courier_id = $1', [courierId]),
});

const note = z.object({ text: z.string() });

export const couriersService = service(
  fleet,
  [
    route('PUT', '/position', {
      uses: [courierTables],
      owner: 'courierId',
      body: z.object({ lat: z.number() }),
      answers: { 204: null },
      write: ({ caller, body }) =>
        courierTables.write({
          about: caller.id,
          run: (db) =>
            db.query(
              `insert into positions (courier_id, lat) values ($1, $2)
             on conflict (tenant, courier_id) do update set lat = $2 returning courier_id`,
              [caller.id, body.lat],
            ),
        }),
      answer: () => ({ status: 204 }),
    }),
    route('POST', '/notes', {
      uses: [courierTables],
      owner: 'courierId',
      body: note,
      answers: { 201: note.extend({ id: z.int().optional() }) },
      write: ({ caller, body: { text } }) =>
        courierTables.write({
          row: z.object({ id: z.int() }),
          async run(db) {
            const made = await db.query('insert into notes (courier_id, text) values ($1, $2) returning *', [
              caller.id,
              text,
            ]);
            if (text === '') throw new Refusal('note-empty', 'A note needs a text.');
            return made;
          },
          simulate: (db) => [{ id: db.notes.push(text), courierId: caller.id }],
        }),
      answer: ({ rows }, { body }) => ({ status: 201, body: { id: rows[0]?.id, text: body.text } }),
    }),
    route('PUT', '/notes/{id}', {
      uses: [courierTables],
      owner: 'courierId',
      body: note.extend({ returns: z.boolean(), unwraps: z.boolean().optional() }),
      answers: { 204: null },
      write: ({ params, body }) =>
        courierTables.write({
          async run(db) {
            const statement = `update notes set text = $2 where id = $1 ${body.returns ? 'returning courier_id' : ''}`;
            const result = await db.query(statement, [params.id, body.text]);
            return body.unwraps ? result.rows : result;
          },
        }),
      answer: () => ({ status: 204 }),
    }),
    route('GET', '/positions/{courierId}', {
      uses: [position],
      answers: { 200: z.object({ lat: z.number().optional() }) },
      read: async ({ params }, { use }) => ({ status: 200, body: (await use(position)(params)) ?? {} }),
    }),
    get('/notes', notes),
    aggregate(fleet, 'courier', { id: 'courierId', initial: {}, decide: { Begin: fleet.Begun }, evolve: {} }),
    post('/shifts', fleet.Begin),
    get('/shifts/{courierId}', shiftsOf),
  ],
  { tenants: true },
);

export const couriers = system('delivery', { services: [couriersService], tenants: true, platformRole: 'platform' });
