import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { aggregate, contract, id, personal, post, Refusal, route, service, z } from 'tradewind';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';

let bed: SystemTestBed;
beforeEach(() => void (bed = new SystemTestBed()));
afterEach(() => bed.stop());

const room = z.object({ roomId: id });

/** A room takes one guest at a time, and a refusal names the guest who has it. */
function innWith(name: z.ZodType<string>) {
  const stay = room.extend({ guestId: id, name });
  const inn = contract('inn', { commands: { Take: stay, Free: room }, events: { Taken: stay, Freed: room } });
  const rooms = aggregate(inn, 'room', {
    id: 'roomId',
    initial: { name: '' },
    decide: {
      Take(data, state) {
        if (state.name) throw new Refusal('room-taken', `${state.name} has the room.`);
        return inn.Taken(data);
      },
      Free: inn.Freed,
    },
    evolve: { Taken: (_, data) => ({ name: data.name }), Freed: () => ({ name: '' }) },
  });
  const visit = route('POST', '/visits', {
    uses: [rooms],
    body: stay,
    refusals: { 'room-taken': 409 },
    answers: { 200: z.object({}) },
    write: ({ body }) => inn.Take(body),
    answer: () => ({ status: 200, body: {} }),
  });
  return service(inn, [rooms, visit, post('/stays', inn.Take), post('/departures', inn.Free)]);
}

const inn = innWith(z.string());
const take = (to: Replica, guestId: string, key = guestId) =>
  bed.request(to, 'POST /stays', { key, body: { roomId: 'r1', guestId, name: `Guest ${guestId}` } });
const free = (to: Replica) => bed.request(to, 'POST /departures', { body: { roomId: 'r1' } });

/** Starts a replica that stands still for ten seconds before each of its loads or appends. */
function startStalled(at: 'load' | 'append') {
  const stall = (store: NonNullable<Replica['ports']['store']>) => ({
    ...store,
    [at]: async (...args: [never]) => {
      await bed.clock.sleep(10_000);
      return store[at](...args);
    },
  });
  return bed.start(inn, { ports: ({ store }) => ({ store: stall(store!) }) });
}

test('an attempt that has stalled has no effect after its repeat was refused', async () => {
  const stalled = await startStalled('load');
  const healthy = await bed.start(inn);
  await take(healthy, 'ada');
  const first = take(stalled, 'bob');
  const repeat = await take(healthy, 'bob');
  await free(healthy);

  expect(repeat).toMatchObject({ status: 409, body: { code: 'room-taken', detail: 'Guest ada has the room.' } });
  expect(await first).toEqual(repeat);
  expect(bed.happened('inn')).toEqual(['taken', 'freed']);
});

test('an attempt that has stalled sends no refusal after its repeat has taken effect', async () => {
  const stalled = await startStalled('append');
  const healthy = await bed.start(inn);
  await take(healthy, 'ada');
  const first = take(stalled, 'bob');
  await bed.clock.sleep(1_000);
  await free(healthy);
  const repeat = await take(healthy, 'bob');

  expect(repeat.status).toBe(200);
  expect(await first).toEqual(repeat);
});

test('a refused request gets a new decision with a new key, or when its key has expired', async () => {
  const replica = await bed.start(inn, { settings: { IDEMPOTENCY_KEYS_KEPT: '1m' } });
  await take(replica, 'ada');
  await take(replica, 'bob');
  await free(replica);

  expect((await take(replica, 'bob')).status).toBe(409);
  expect((await take(replica, 'bob', 'another')).status).toBe(200);
  await free(replica);
  await bed.clock.sleep(15 * 60_000);
  expect((await take(replica, 'bob')).status).toBe(200);
});

test("a route of its own shape keeps its aggregate's refusal too", async () => {
  const replica = await bed.start(inn);
  const body = { roomId: 'r1', guestId: 'bob', name: 'Bob' };
  const visit = async (key: string) => (await bed.request(replica, 'POST /visits', { key, body })).status;
  await take(replica, 'ada');
  const refused = await visit('first');
  await free(replica);

  expect([refused, await visit('first'), await visit('second')]).toEqual([409, 409, 200]);
});

test('a service with personal data stores a refusal without its text', async () => {
  const replica = await bed.start(innWith(personal(z.string(), { subject: 'guestId' })));
  await take(replica, 'ada');
  const first = await take(replica, 'bob');

  expect(first.body['detail']).toBe('Guest ada has the room.');
  expect(await take(replica, 'bob')).toEqual({ status: 409, body: { ...first.body, detail: undefined } });
  expect(JSON.stringify([...bed.memory.of('inn').store.responses.values()])).not.toContain('Guest');
});
