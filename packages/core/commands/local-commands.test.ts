import { afterEach, beforeEach, expect, test } from '@jest/globals';
import {
  aggregate,
  contract,
  counter,
  get,
  personal,
  post,
  Refusal,
  route,
  saga,
  service,
  settings,
  versions,
  withLocalCommands,
  z,
} from 'tradewind';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';
import { privacyErrors } from '../privacy/errors.ts';
import { taskTopologyOf } from '../services/access.ts';

const memberId = z.string();
const visit = z.object({ memberId, visitId: z.string(), room: z.enum(['pool', 'sauna']) });
const gym = contract('gym', {
  commands: { Enter: visit },
  events: {
    Joined: z.object({ memberId, name: personal(z.string(), { subject: 'memberId' }) }),
    Entered: visit,
    Closed: z.object({ memberId }),
  },
});
const desk = withLocalCommands(gym, { Join: z.object({ memberId, name: z.string() }), Close: z.object({ memberId }) });

const member = aggregate(desk, 'member', {
  id: 'memberId',
  initial: { name: '' },
  snapshots: '1',
  leavesSealed: true,
  correlatedBy: 'visitId',
  decide: {
    Join: (data) => gym.Joined(data),
    Enter: (data) => gym.Entered(data),
    Close(data, { name }) {
      if (name === '') throw new Refusal('member-unknown', 'Nobody has joined.');
      return gym.Closed(data);
    },
  },
  evolve: { Joined: (_, { name }) => ({ name }) },
});

const greeting = settings({ GREETING: z.string().default('Hello') });
const text = z.object({ text: z.string() });
const closing = (path: string, kept: boolean) =>
  route('POST', `${path}/{memberId}`, {
    uses: [member],
    answers: { 200: z.object({}) },
    refusals: { 'member-unknown': { status: 404, kept } },
    write: ({ params }) => desk.Close(params),
    answer: () => ({ status: 200, body: {} }),
  });
const visiting = saga(gym, 'visit', { input: visit, id: 'visitId' }).step(gym.Enter, {
  done: gym.Entered,
  mayStay: true,
});

const declared = service(gym, [
  member,
  visiting,
  post('/visits', visiting),
  counter('visits_total', gym.Entered, { by: 'room' }),
  closing('/kept', true),
  closing('/free', false),
  route('PUT', '/members/{memberId}', {
    uses: [member, greeting],
    body: z.object({ name: z.string() }),
    answers: { 200: text },
    write: ({ params, body }) => desk.Join({ ...params, ...body }),
    answer: ({ state }, _, { use }) => ({ status: 200, body: { text: `${use(greeting).GREETING} ${state.name}` } }),
  }),
  route('GET', '/members/{memberId}', {
    uses: [member],
    answers: { 200: text },
    read: async ({ params }, { use }) => ({
      status: 200,
      body: { text: (await use(member).load(params.memberId))!.state.name },
    }),
  }),
]);

let bed: SystemTestBed;
let first: Replica;
beforeEach(async () => {
  bed = new SystemTestBed();
  first = await bed.start(declared);
});
afterEach(() => bed.stop());

const join = () => bed.request(first, 'PUT /members/ada', { body: { name: 'Lovelace' } });
async function enter(to: Replica, count: number) {
  for (let at = 0; at < count; at += 1)
    await bed.request(to, 'POST /visits', { body: { memberId: 'ada', visitId: `v${at}`, room: 'pool' } });
  await bed.clock.until(async () => bed.happened('gym').filter((each) => each === 'entered').length === count);
}

test('a local command has no queue, and only a route can send it', () => {
  expect(taskTopologyOf(declared).queues.map(({ name }) => name)).toEqual(['gym.enter']);
  const joining = saga(gym, 'joining', { input: desk.Join.definition.schema, id: 'memberId' }).step(desk.Join, {
    done: gym.Joined,
    mayStay: true,
  });
  expect(() => service(gym, [member, joining])).toThrow('gym.Join is local');
  expect(() => service(desk, [member])).toThrow('needs its contract itself');
  expect(() => withLocalCommands(gym, { Enter: visit })).toThrow('two messages that are called Enter');
});

test('a sealed value is in clear only for routes, and commands go on without its key', async () => {
  expect((await join()).body).toEqual({ text: 'Hello Lovelace' });
  await enter(first, 205);
  const { store } = bed.memory.of('gym');
  expect([store.snapshots.size, JSON.stringify([...store.snapshots, store.events]).includes('Lovelace')]).toEqual([
    1,
    false,
  ]);
  expect((await bed.request(await bed.start(declared), 'GET /members/ada')).body).toEqual({ text: 'Lovelace' });

  await bed.stop();
  const find = () => Promise.reject(privacyErrors.error('keys-unavailable'));
  const keyless = await bed.start(declared, { ports: () => ({ keys: { ...bed.memory.keys, find } }) });
  await enter(keyless, 206);
  expect((await bed.request(keyless, 'GET /members/ada')).status).toBe(503);
});

test('a counter starts at 0 for each value, and counts what was committed', async () => {
  await enter(first, 3);
  await enter(first, 3);
  const { values } = await first.metrics.getSingleMetric('visits_total')!.get();
  expect(values.map(({ labels, value }) => [labels['room'], value])).toEqual([
    ['pool', 3],
    ['sauna', 0],
  ]);
  expect(() => counter('visits_total', gym.Entered, { by: 'visitId' })).toThrow('must be a z.enum');
});

test('a command that has the field of correlatedBy gives its value to its events', async () => {
  await join();
  const tours = saga(gym, 'tour', { input: visit, id: 'memberId' }).step(gym.Enter, {
    done: gym.Entered,
    mayStay: true,
  });
  await bed.stop();
  const touring = await bed.start(service(gym, [member, tours, post('/tours', tours)]));
  await bed.request(touring, 'POST /tours', { body: { memberId: 'ada', visitId: 'v7', room: 'pool' } });
  await bed.clock.until(async () => bed.happened('gym').includes('entered'));
  const own = bed.stored('gym').filter(({ subject }) => subject === 'member-ada');
  expect(own.map(({ correlationid }) => correlationid)).toEqual(['ada', 'v7']);
});

test.each([
  ['/kept', 404],
  ['/free', 200],
])('a repeat of what %s has refused gets %i once the state allows it', async (path, status) => {
  const close = () => bed.request(first, `POST ${path}/ada`, { key: 'same' });
  expect((await close()).status).toBe(404);
  await join();
  expect((await close()).status).toBe(status);
});

test('an aggregate that leaves values sealed can write the old version of an event, and stores it sealed', async () => {
  const joined = z.object({ memberId, name: personal(z.string(), { subject: 'memberId' }) });
  const next = versions(joined).next(joined.extend({ level: z.int() }), (old) => ({ ...old, level: 1 }), {
    writeOld: ({ level, ...old }) => old,
  });
  const club = contract('club', { commands: { Join: joined }, events: { Joined: next } });
  const members = aggregate(club, 'member', {
    id: 'memberId',
    initial: { name: '' },
    leavesSealed: true,
    decide: { Join: (data) => club.Joined({ ...data, level: 1 }) },
    evolve: { Joined: (_, { name }) => ({ name }) },
  });
  const replica = await bed.start(service(club, [members, post('/members', club.Join), get('/members/{id}', members)]));
  expect((await bed.request(replica, 'POST /members', { body: { memberId: 'm1', name: 'Lovelace' } })).status).toBe(
    200,
  );
  expect((await bed.request(replica, 'GET /members/m1')).body).toMatchObject({ state: { name: 'Lovelace' } });
  expect(bed.stored('club')).toMatchObject([{ type: 'tradewind.club.joined.v1', data: { name: { subject: 'm1' } } }]);
  expect(JSON.stringify(bed.stored('club'))).not.toContain('Lovelace');
});
