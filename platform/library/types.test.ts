import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { manifestOf } from '@tradewind/core/systems/runtime/manifest.ts';
import { assembleSystem } from '@tradewind/core/systems/system.ts';
import ts from 'typescript';

// The files are checked against the types that the package ships, with the options that docs/reference/declaration.md gives.
const ROOT = path.resolve(import.meta.dirname, '../..');
const HEAD = `import { createClient } from 'tradewind/client';
import { aggregate, contract, get, id, invariant, part, post, Refusal, route, saga, service, system, versions, view, webhook, worker, z } from 'tradewind';\n`;

/** Writes a system in which each of `count` things has its own id field, five messages, and every kind of part. */
function largeSystem(count: number): string {
  const each = (text: (n: number) => string) => Array.from({ length: count }, (_, n) => text(n)).join('\n');
  return `
    ${each((n) => `const s${n} = z.object({ id${n}: id, size${n}: z.int() });`)}
    const all = contract('all', {
      commands: { ${each((n) => `Make${n}: s${n}, Ship${n}: s${n},`)} },
      events: { ${each((n) => `Made${n}: s${n}, Full${n}: s${n}, Shipped${n}: s${n},`)} },
    });
    ${each(
      (n) => `
      const thing${n} = aggregate(all, 'thing${n}', {
        id: 'id${n}',
        initial: { size: 0 },
        decide: { Make${n}: (data, { size }) => (size + data.size${n} > 9 ? all.Full${n}(data) : all.Made${n}(data)) },
        evolve: { Made${n}: ({ size }, data) => ({ size: size + data.size${n} }) },
      });
      const ship${n} = worker(all.Ship${n}, { deadline: '5s', run: async (data, { signal }) => (signal.aborted ? [] : all.Shipped${n}(data)) });
      const order${n} = saga(all, 'order${n}', { input: s${n}, id: 'id${n}' })
        .step(all.Make${n}, { done: all.Made${n}, rejected: all.Full${n}, mayStay: true })
        .step(all.Ship${n}, { done: all.Shipped${n}, pivot: true });
      const list${n} = view('list${n}', { from: [all], row: s${n}, key: 'id${n}', on: { Made${n}: (_, data) => data } });`,
    )}
    export default system('large', { services: [service(all, [
      ${each((n) => `thing${n}, ship${n}, order${n}, list${n}, post('/orders${n}', order${n}), get('/lists${n}', list${n}),`)}
    ])] });`;
}

const SHED = `
  const bike = z.object({ bikeId: id });
  const rider = z.object({ riderId: id, age: z.int() });
  const shed = contract('shed', { commands: { Lend: bike, Join: rider }, events: { Lent: bike, Joined: rider } });
  const riders = aggregate(shed, 'rider', { id: 'riderId', initial: 0, decide: { Join: shed.Joined }, evolve: {} });
  const bikes = aggregate(shed, 'bike', { id: 'bikeId', initial: 0, decide: { Lend: (data) => shed.Lent(data) }, evolve: {} });
`;
const shedWith = (parts: string) =>
  `${SHED} export default system('shed', { services: [service(shed, [riders, bikes, ${parts}])] });`;

const API = `${SHED}
  const ages = view('ages', { from: [shed], row: rider, key: 'riderId', by: ['age'], sort: ['age'], totals: { perAge: { by: ['age'] } }, on: { Joined: (_, data) => data } });
  const mine = view('mine', { from: [shed], row: rider, key: 'riderId', by: ['riderId'], on: { Joined: (_, data) => data } });
  const made = view('made', { from: [shed], row: rider, key: (data) => data.riderId + data.age, by: ['age'], on: { Joined: (_, data) => data } });
  const trip = saga(shed, 'trip', { input: rider.extend({ tripId: id, km: z.string().transform(Number).pipe(z.number()) }), id: 'tripId' }).wait('1s');
  const writes = service(shed, [riders, bikes, part({ create: () => ({}) }), post('/riders', shed.Join),
    post('/trips', trip, { owner: 'riderId', takes: 'all' }), get('/trips/{id}', trip),
    post('/juniors', shed.Join, { fixed: { age: 7 }, shows: ['age'] }), post('/laps', trip, { owner: 'riderId', takes: ['km'], fixed: { age: 7 } }),
    get('/laps/{id}', trip, { shows: ['km'] })]);
  const lists = [get('/riders', ages), get('/riders/{riderId}', ages), get('/ages/{age}', made),
    get('/counts', ages.totals.perAge), get('/mine/{riderId}', mine), get('/names', ages, { shows: ['riderId'] })];
  const reads = service(contract('reports'), lists);
  const api = createClient<typeof writes | typeof reads>({ url: '' });
`;
const callWith = (call: string) => `${API}\n${call}; // mistake`;

const OWN = `${SHED}
  const ages = view('ages', { from: [shed], row: rider, key: 'riderId', on: { Joined: (_, data) => data } });
  const trip = saga(shed, 'trip', { input: bike, id: 'bikeId' }).wait('1s');
  const joining = route('PUT', '/riders/{riderId}/{age}', { uses: [riders, bikes, ages, trip], params: z.object({ age: z.int() }),
    body: z.object({ isNew: z.boolean() }), answers: { 200: z.object({ rides: z.int() }), 204: null },
    write: async ({ params, body }, { use }) => (body.isNew || (await use(ages).get(params.riderId))?.age ? shed.Join(params) : undefined),
    answer: (written) => (written ? { status: 200, body: { rides: written.state + written.events.length } } : { status: 204 }) });
  const starting = route('POST', '/trips', { uses: [trip], answers: { 201: z.string() },
    write: (_, { newId }) => ({ start: trip, input: { bikeId: newId() } }), answer: ({ id }) => ({ status: 201, body: id }),
    read: async (_, { use, written }) => ({ status: 201, body: (await use(trip).load(written.id))?.input.bikeId ?? '' }) });
  const kinds = z.object({ kind: z.enum(['a', 'b']), tags: z.array(z.object({ of: z.enum(['x']) })) });
  const literal = route('POST', '/kinds', { uses: [bikes], answers: { 200: kinds, 202: kinds }, write: () => shed.Lend({ bikeId: 'b' }),
    answer: () => ({ status: 202, body: { kind: 'a', tags: [] } }),
    async read({ caller }) { if (caller.id) return { status: 200, body: { kind: 'b', tags: [{ of: 'x' }] } }; return { status: 202, body: { kind: 'a', tags: [] } }; } });
  const own = service(shed, [joining, starting, literal]);
  const api = createClient<typeof own>({ url: '' });
`;
const routeWith = (options: string) =>
  `${SHED} route('POST', '/riders', { uses: [riders], body: rider, answers: { 200: z.object({ age: z.int() }) },\n${options} // mistake\n});`;
const JOIN = 'write: ({ body }) => shed.Join(body),';

/** The service of the manual's page on routes, without its imports. */
const TODOS = /^const fields.*?^]\);$/ms.exec(readFileSync(path.join(ROOT, 'docs/build/routes.md'), 'utf8'))![0];

const RUNNING: Record<string, string> = {
  "the manual's routes": `${TODOS.replace('export default', 'const own =')} export default system('todos', { services: [own] });`,
  'routes of their own shape, and their client': `${OWN}
    export async function use(): Promise<number> {
      const answer = await api.request('PUT', '/riders/{riderId}/{age}', { params: { riderId: 'a', age: 7 }, body: { isNew: true } });
      return answer.status === 200 ? answer.body.rides : (await api.request('POST', '/trips')).body.length;
    }
    export default system('shed', { services: [own] });`,
  'a client of two services': `${API}
    export async function use(): Promise<number[]> {
      const { id, outcome } = await api.post('/trips', { age: 7, km: '12' }, { waitSeconds: 5 });
      const { input } = await api.get('/trips/{id}', { id });
      const [counts, sorted] = [await api.get('/counts', { age: 7 }), await api.get('/riders', { sort: '-age', 'age.gte': 1 })];
      if (id === '') return [counts.items[0]!.count, sorted.items[0]!.age, (await api.get('/mine/{riderId}', { riderId: 'a' })).age];
      for await (const { items } of api.watch('/ages/{age}', { age: 7, limit: 1 })) return items.map(({ age }) => age);
      return outcome ? [input.km] : [(await api.get('/riders/{riderId}', { riderId: 'a' })).age];
    }
    export default system('k', { services: [writes, reads] });`,
  'a client of routes that choose their fields': `${API}
    export async function use(): Promise<unknown[]> {
      const { id } = await api.post('/laps', { km: '1' });
      const [joined] = (await api.post('/juniors', { riderId: 'a' })).events;
      return [(await api.get('/laps/{id}', { id })).input.km, (await api.get('/names')).items[0]!.riderId, joined?.type === 'Joined' && joined.data.age];
    }
    export default system('k', { services: [writes, reads] });`,
  'lists of routes and of services that grow, or depend on a condition': `${SHED}
    const routes = [post('/bikes', shed.Lend)];
    routes.push(post('/riders', shed.Join));
    const services = [service(shed, routes.length > 1 ? [riders, bikes, ...routes] : [bikes, riders])];
    const path: string = '/riders/{id}';
    services.push(service(contract('other'), [get(path, view('all', { from: [shed], row: rider, key: 'age', on: { Joined: (_, data) => data } }))].slice(1)));
    export default system('k', { services });`,
  'fifty messages whose commands share no field': largeSystem(10),
  'ids that are branded, enumerated, trimmed or defaulted': `
    const a = z.object({ aId: id.brand<'a'>() }), b = z.object({ bId: z.enum(['x', 'y']) }), c = z.object({ cId: z.string().trim().default('c') });
    const k = contract('k', { commands: { A: a, B: b, C: c }, events: { DidA: a, DidB: b, DidC: c } });
    export default system('k', { services: [service(k, [
      aggregate(k, 'a', { id: 'aId', initial: {}, decide: { A: (data) => k.DidA(data) }, evolve: {} }),
      aggregate(k, 'b', { id: 'bId', initial: null, decide: { B(data) { return [k.DidB(data)]; } }, evolve: {} }),
      aggregate(k, 'c', { id: 'cId', initial: new Map<string, Date>(), decide: { C: (data, _, { now }) => (now > 0 ? k.DidC(data) : undefined) },
        evolve: { DidC: (state, { cId }) => state.set(cId, new Date(0)) } }),
    ])] });`,
  'a command that is a union, has versions, or is only ever refused': `
    const card = z.object({ payId: id, by: z.literal('card'), number: z.string() }), cash = z.object({ payId: id, by: z.literal('cash') });
    const old = z.object({ lockId: id });
    const k = contract('k', {
      commands: { Pay: z.discriminatedUnion('by', [card, cash]), Lock: versions(old).next(old.extend({ days: z.int() }), (v) => ({ ...v, days: 1 })), Pick: old },
      events: { Paid: z.object({ payId: id }), Locked: { schema: old, summary: 'It is locked.' } },
    });
    export default system('k', { services: [service(k, [
      aggregate(k, 'pay', { id: 'payId', initial: 0, decide: { Pay: (data) => (data.by === 'card' && data.number === '' ? [] : k.Paid(data)) }, evolve: {} }),
      aggregate(k, 'lock', { id: 'lockId', initial: 0, evolve: {},
        decide: { Lock: (data) => (data.days > 0 ? k.Locked(data) : []), Pick() { throw new Refusal('no', 'No.'); } } }),
    ])] });`,
  'an id that the route makes, and is optional in the schema': `
    const note = z.object({ noteId: id.optional(), text: z.string() });
    const k = contract('k', { commands: { Write: note }, events: { Written: note } });
    const writing = saga(k, 'writing', { input: note, id: 'noteId' }).step(k.Write, { done: k.Written, mayStay: true }).waitFor(k.Written, { name: 'again', key: 'noteId' });
    export default system('k', { services: [service(k, [
      aggregate(k, 'note', { id: 'noteId', initial: 0, decide: { Write: (data) => k.Written(data) }, evolve: {} }),
      view('notes', { from: [k], row: note, key: 'noteId', on: { Written: (_, data) => data } }),
      writing, post('/notes', k.Write), post('/writings', writing),
    ])] });`,
  'a saga and an aggregate that only their routes list': `
    const job = z.object({ jobId: id });
    const k = contract('k', { commands: { Do: job }, events: { Begun: job, Done: job } });
    const doer = aggregate(k, 'doer', { id: 'jobId', initial: 0, decide: { Do: k.Done }, evolve: {} });
    const doing = saga(k, 'doing', { input: job, id: 'jobId', started: k.Begun }).step(k.Do, { done: k.Done, pivot: true });
    export default system('k', { services: [service(k, [get('/doers/{id}', doer), post('/jobs', doing)])] });`,
  'a saga that counts on answers by its conditions, and reads those of lists and children': `${SHED}
    const tour = z.object({ tourId: id, riders: z.array(id) });
    const joining = saga(shed, 'joining', { input: rider, id: 'riderId' }).step(shed.Join, { done: shed.Joined, mayStay: true });
    const touring = saga(shed, 'touring', { input: tour, id: 'tourId' })
      .child(joining, { each: (input) => input.riders, data: (_, __, { item }) => ({ age: item.length }) })
      .step(shed.Lend, { done: shed.Lent, mayStay: true, data: (_, { joining }) => ({ bikeId: Object.values(joining).map((child) => child.id).join() }) })
      .waitUntil((_, { Lent }) => Lent.bikeId, { when: shed.Lent })
      .branch('lent', { when: shed.Lent, then: (arm) => arm.step(shed.Join, { done: shed.Joined, mayStay: true, data: (_, { Lent }) => ({ riderId: Lent.bikeId, age: 1 }) }) })
      .child(saga(shed, 'resting', { input: tour.extend({ restId: id }), id: 'restId' }).wait('1s'))
      .cancelIf('young', (_, { Joined }) => Joined?.age === 1);
    export default system('shed', { services: [service(shed, [riders, bikes, touring])] });`,
  'workers that return nothing, one of two events, or a list': `
    const job = z.object({ jobId: id });
    const k = contract('k', { commands: { A: job, B: job, C: job }, events: { Ok: job, Bad: job.extend({ why: z.string() }), Seen: job } });
    export default system('k', { services: [service(k, [
      worker(k.A, { limits: { each: { by: (data) => data.jobId, perSecond: 1 } }, retries: { wait: '1s' }, async run() {} }),
      worker(k.B, { async run(data) { if (data.jobId === '') return; if (data.jobId === 'x') return k.Bad({ ...data, why: 'x' }); return k.Ok(data); } }),
      worker(k.C, { run: (data) => (data.jobId === '' ? Promise.resolve([k.Seen(data), k.Ok(data)]) : k.Ok(data)) }),
    ])] });`,
  'views and invariants of some events of a contract, in a service without messages': `${SHED}
    const ages = view('ages', { from: [shed], row: rider, key: 'riderId', by: ['age'], on: { Joined: (_, data) => data } });
    const all = view('all', { from: [shed], row: z.object({ n: z.int() }), key: () => 'all',
      on: { Joined: (row) => ({ n: (row?.n ?? 0) + 1 }), Lent: (row) => row } });
    const once = invariant('a bike is lent once', { from: [shed], key: 'bikeId', initial: 0, on: { Lent: (n) => n + 1 }, holds: (n) => n < 2 });
    export default system('k', { invariants: [once], services: [service(shed, [riders, bikes]), service(contract('reports'), [ages, all])] });`,
};

const bikesWith = (options: string) => `${SHED}
  aggregate(shed, 'other', { initial: 0, evolve: {},\n${options} // mistake\n});`;
const stepWith = (step: string) => `${SHED} saga(shed, 'trip', { input: bike, id: 'bikeId' })\n${step}; // mistake`;
const hookWith = (options: string) =>
  `${SHED}\nwebhook(shed, 'hook', { path: '/hook', headers: ['signature'], ${options} }); // mistake`;

/** Each mistake, with what its one error must say. The error must be on the line that is marked. */
const MISTAKES: Record<string, [source: string, says: string]> = {
  'a status that a route does not list': [
    routeWith(`${JOIN} answer: () => ({ status: 201, body: { age: 1 } })`),
    `'201' is not assignable`,
  ],
  'an answer without a field of its schema': [
    routeWith(`${JOIN} answer: () => ({ status: 200, body: {} })`),
    `'age' is missing`,
  ],
  'a lookup of a part that a route does not use': [
    routeWith(`read: (_, { use }) => (use(bikes), { status: 200, body: { age: 1 } })`),
    'is not assignable to parameter',
  ],
  'a command that no aggregate of a route decides': [routeWith(`write: () => shed.Lend({ bikeId: 'b' })`), `"Lend"`],
  'a request without the body of its route': [
    `${OWN}\napi.request('PUT', '/riders/{riderId}/{age}', { params: { riderId: 'a', age: 7 } }); // mistake`,
    `'body' is missing`,
  ],
  'a path that no service has': [callWith(`api.get('/rider')`), `'"/rider"' is not assignable`],
  'a write to a path that is only read': [
    callWith(`api.post('/ages/{age}', { age: 1 })`),
    `'"/ages/{age}"' is not assignable`,
  ],
  'a call without the parameter of its path': [callWith(`api.get('/riders/{riderId}', {})`), `'riderId' is missing`],
  'a filter that the view lacks': [callWith(`api.get('/riders', { riderId: 'a' })`), `'riderId' does not exist`],
  'a filter that the route hides': [callWith(`api.get('/names', { 'age.gt': 1 })`), `'age.gt'' does not exist`],
  'a field that the route fixes': [callWith(`api.post('/juniors', { riderId: 'a', age: 1 })`), `'age' does not exist`],
  'a field that the route does not take': [
    callWith(`api.post('/laps', { km: '1', tripId: 'a' })`),
    `'tripId' does not exist`,
  ],
  'a field that the route does not show': [
    callWith(`api.get('/names').then(({ items }) => items[0]!.age)`),
    `'age' does not exist`,
  ],
  'a body without one of its fields': [callWith(`api.post('/trips', { km: '1' })`), `'age' is missing`],
  'a field as the schema returns it, not as it takes it': [
    callWith(`api.post('/trips', { age: 1, km: 1 })`),
    `'number' is not assignable`,
  ],
  'a wait for a command': [
    callWith(`api.post('/riders', { riderId: 'a', age: 1 }, { waitSeconds: 1 })`),
    `'waitSeconds' does not exist`,
  ],
  'a field that the answer lacks': [callWith(`(await api.get('/riders')).items[0]?.name`), `'name' does not exist`],
  'a misspelt id': [bikesWith(`id: 'bikeID', decide: { Lend: shed.Lent }`), `Did you mean '"bikeId"'`],
  'the id of another aggregate': [
    bikesWith(`id: 'riderId', decide: { Lend: (data) => shed.Lent(data) }`),
    'this command lacks the id of the aggregate',
  ],
  'a key of a limit that the command lacks': [
    `${SHED}\nworker(shed.Lend, { limits: { each: { by: 'bikeID', atOnce: 1 } }, run: shed.Lent }); // mistake`,
    `Did you mean '"bikeId"'`,
  ],
  'a command that the contract lacks': [
    bikesWith(`id: 'bikeId', decide: { Lend: shed.Lent, Sell: shed.Lent }`),
    'the contract has no such command',
  ],
  'a field that the command lacks': [
    bikesWith(`id: 'bikeId', decide: { Lend: (data) => shed.Lent({ bikeId: data.bike }) }`),
    `Property 'bike' does not exist`,
  ],
  'an event without one of its fields': [
    bikesWith(`id: 'riderId', decide: { Join: ({ riderId }) => shed.Joined({ riderId }) }`),
    `Property 'age' is missing`,
  ],
  'a decide that is async': [bikesWith(`id: 'bikeId', decide: { Lend: async (data) => shed.Lent(data) }`), 'Promise<'],
  'an event that no part publishes': [
    `${SHED}\nservice(shed, [bikes, post('/bikes', shed.Lend), get('/bikes/{id}', bikes)]); // mistake`,
    `'no part of this service publishes': "Joined"`,
  ],
  'a step whose command the input does not fit': [
    stepWith('.step(shed.Join, { done: shed.Joined })'),
    `Property 'data' is missing`,
  ],
  'a command as the answer of a step': [
    stepWith('.step(shed.Lend, { done: shed.Lend })'),
    `'"command"' is not assignable to type '"event"'`,
  ],
  'a step without an answer': [stepWith('.step(shed.Lend, { done: [] })'), 'at least one event'],
  'an undo without an answer': [
    stepWith('.step(shed.Lend, { done: shed.Lent }).undo(shed.Lend, { done: [] })'),
    'at least one event',
  ],
  'a wait for no event': [stepWith(`.waitFor([], { key: 'bikeId' as never })`), 'at least one event'],
  'a message that is no schema': [
    `\ncontract('k', { events: { Done: { parse: () => 1 } } }); // mistake`,
    `'parse' does not exist`,
  ],
  'a key that the awaited event lacks': [stepWith(`.waitFor(shed.Joined, { key: 'bikeId' })`), `'"riderId"'`],
  'an answer that the step before may not have given': [
    stepWith(
      `.step(shed.Lend, { done: shed.Lent }).step(shed.Lend, { name: 'again', done: shed.Lent, data: (_, { Lent }) => Lent })`,
    ),
    'undefined',
  ],
  'a condition on an event that no earlier step has': [stepWith(`.wait('1s', { when: shed.Lent })`), 'Condition<'],
  'items that do not fit the command': [
    stepWith('.step(shed.Join, { each: (trip) => [{ riderId: trip.bikeId }], done: shed.Joined })'),
    `Property 'data' is missing`,
  ],
  'a key that the items lack': [
    stepWith(`.step(shed.Lend, { each: (trip) => [trip], by: 'bikeID', done: shed.Lent })`),
    `'"bikeId"'`,
  ],
  'a child whose input the parent lacks': [
    stepWith(`.child(saga(shed, 'joining', { input: rider, id: 'riderId' }))`),
    `Property 'data' is missing`,
  ],
  'a deadline without a unit': [
    `${SHED}\nworker(shed.Lend, { deadline: '5', run() {} }); // mistake`,
    `Type '"5"' is not assignable`,
  ],
  'a header that a webhook does not name': [
    hookWith(`verify: ({ headers }) => ({ id: headers.signed }), id: ({ id }) => id, handle: () => undefined`),
    `Property 'signed' does not exist`,
  ],
  "a webhook's event without a key": [
    hookWith(
      `verify: () => ({ id: '1' }), id: ({ id }) => id, handle: ({ id }) => shed.Joined({ riderId: id, age: 1 })`,
    ),
    'the field that the option key names',
  ],
  'a rule that reads a field which its command lacks': [
    shedWith(`\npost('/bikes', shed.Lend, { allow: (caller, data) => caller.id === data.riderId }) // mistake\n`),
    `Property 'riderId' does not exist`,
  ],
};

let folder: string;
let program: ts.Program;
const fileOf = (name: string) => path.join(folder, `${name.replaceAll(/\W+/g, '-')}.ts`);

beforeAll(() => {
  mkdirSync(path.join(ROOT, '.cache'), { recursive: true });
  folder = mkdtempSync(path.join(ROOT, '.cache/types-'));
  const sources = [
    ...Object.entries(RUNNING),
    ...Object.entries(MISTAKES).map(([name, [text]]) => [name, text] as const),
  ];
  for (const [name, text] of sources) writeFileSync(fileOf(name), HEAD + text);
  writeFileSync(path.join(folder, 'package.json'), '{ "type": "module" }');
  const files = [path.join(ROOT, 'platform/library/generated/types.d.ts'), ...sources.map(([name]) => fileOf(name))];
  const options = {
    strict: true,
    noEmit: true,
    skipLibCheck: true,
    module: ts.ModuleKind.NodeNext,
    target: ts.ScriptTarget.ES2024,
  };
  program = ts.createProgram(files, options);
}, 120_000);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function errorsOf(name: string): { line: string; says: string }[] {
  const file = program.getSourceFile(fileOf(name))!;
  return [...program.getSyntacticDiagnostics(file), ...program.getSemanticDiagnostics(file)].map(
    ({ start, messageText }) => ({
      line: file.text.split('\n')[file.getLineAndCharacterOfPosition(start!).line]!,
      says: ts.flattenDiagnosticMessageText(messageText, '\n'),
    }),
  );
}

test.each(Object.keys(RUNNING))(
  'a system that runs type-checks: %s',
  async (name) => {
    const { default: declared } = await import(fileOf(name));
    expect(manifestOf(assembleSystem(declared, declared.services)).services).not.toEqual([]);
    expect(errorsOf(name)).toEqual([]);
  },
  120_000,
);

test.each(Object.entries(MISTAKES))('%s is one error, on its line', (name, [, says]) => {
  expect(errorsOf(name)).toEqual([
    { line: expect.stringContaining('// mistake'), says: expect.stringContaining(says) },
  ]);
});
