import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { storeErrors, type AppendEffects, type StreamWrite } from '@tradewind/event-store/port.ts';
import type { Log } from '@tradewind/log/port.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { Refusal } from '@tradewind/messages/decider.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { formatPrincipal } from '@tradewind/messages/principal.ts';
import { versions } from '@tradewind/messages/versions.ts';
import { check } from '@tradewind/upkeep/ledger/check.ts';
import { memorySources } from '@tradewind/upkeep/ledger/memory/sources.ts';
import express from 'express';
import { z } from 'zod';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';
import { aggregate } from '../aggregates/aggregate.ts';
import { SharedCommits } from '../commands/runtime/shared-commits/shared-commits.ts';
import { get } from '../http/route.ts';
import { part } from '../parts/custom.ts';
import { EventWriter } from '../parts/own-events.ts';
import type { PartContext } from '../parts/part.ts';
import { router } from '../routes/express/router.ts';
import { post } from '../routes/post.ts';
import type { ServicePorts } from '../services/runtime/service-ports.ts';
import { service } from '../services/service.ts';
import { assembleSystem, system } from '../systems/system.ts';
import { view } from '../views/view.ts';
import { worker } from '../workers/worker.ts';
import { listSchema, storySchema } from './inspection/schemas.ts';
import { saga, type Saga } from './saga.ts';

const ride = z.object({ tripId: z.string(), guest: z.string(), seat: z.string() });
const ofTrip = ride.pick({ tripId: true });
const seats = contract('seats', {
  commands: { Hold: ride, Release: ride, Sign: ride },
  events: { Held: ride.extend({ price: z.int() }), Refused: ride, Released: ride, Signed: ride },
});
const bank = contract('bank', {
  commands: { Charge: ofTrip.extend({ price: z.int() }), Refund: ofTrip, Screen: ofTrip, Ask: ofTrip },
  events: { Charged: ofTrip, Refunded: ofTrip, Screened: ofTrip },
});
const trips = contract('trips', { events: { Booked: ofTrip, Dropped: ofTrip.extend({ reason: z.string() }) } });

const seatService = service(seats, [
  aggregate(seats, 'seat', {
    id: 'seat',
    initial: { taken: false },
    decide: {
      Hold: (given, { taken }) => (taken ? seats.Refused(given) : seats.Held({ ...given, price: 30 })),
      Release: (given) => seats.Released(given),
      Sign: (given) => seats.Signed(given),
    },
    evolve: { Held: () => ({ taken: true }), Released: () => ({ taken: false }) },
  }),
  post('/seats/{seat}/signature', seats.Sign),
]);

/** The external bank's charges by idempotency key, and its behaviour. */
let charges: Map<string, number>;
let outside: { afterCharge?(): unknown; refusesRefunds?: boolean };
const bankService = service(bank, [
  worker(bank.Charge, {
    async run(given, { key }) {
      if (!charges.has(key)) charges.set(key, given.price);
      await outside.afterCharge?.();
      return bank.Charged(given);
    },
  }),
  worker(bank.Refund, {
    run(given, { undoes = '' }) {
      if (outside.refusesRefunds) throw new Refusal('account-closed', 'The account is closed.\0');
      charges.set(undoes, 0);
      return bank.Refunded(given);
    },
  }),
  worker(bank.Ask, { run: (_, { key }) => void charges.set(key, 1) }),
  worker(bank.Screen, { run: (given) => bank.Screened(given) }),
]);

const holding = saga(trips, 'trip', {
  input: ride,
  id: 'tripId',
  confirmed: trips.Booked,
  cancelled: (given, { reason }) => trips.Dropped({ ...given, reason }),
})
  .step(seats.Hold, { done: seats.Held, rejected: seats.Refused })
  .undo(seats.Release, { done: seats.Released });
const paying = (before: typeof holding) =>
  before
    .step(bank.Charge, {
      data: ({ tripId }, { Held }) => ({ tripId, price: Held?.price ?? 0 }),
      done: bank.Charged,
      timeout: '1s',
    })
    .undo(bank.Refund, { done: bank.Refunded });
const tripService = (trip: Saga<z.infer<typeof ride>, unknown, 'Booked' | 'Dropped'>) =>
  service(trips, [
    trip,
    post('/trips', trip, { owner: 'guest', takes: 'all' }),
    post('/trips/{id}/cancel', trip.cancel, { owner: 'guest' }),
    get('/trips/{id}', trip, { owner: 'guest', shows: 'all' }),
  ]);
const plain = tripService(paying(holding));
const screened = (retired = false) =>
  tripService(paying(holding.step(bank.Screen, { done: bank.Screened, retired, mayStay: true })));

let bed: SystemTestBed;
let api: Replica;
beforeEach(() => {
  [bed, charges, outside] = [new SystemTestBed(), new Map(), {}];
});
afterEach(() => bed.stop());

async function expectLedgerToHold(ofTrips = plain): Promise<void> {
  const services = [seatService, bankService, ofTrips];
  const travel = assembleSystem(system('travel', { services }), services);
  await bed.clock.sleep(1_000);
  const verdict = await check(travel, memorySources(travel, bed.memory, bed.clock), { now: Infinity });
  expect(verdict).toMatchObject({ holds: true, inFlight: 0 });
}

async function startAll(declared = plain) {
  const [seatReplica, bankReplica] = [await bed.start(seatService), await bed.start(bankService)];
  api = await bed.start(declared);
  return { seatReplica, bankReplica };
}
const book = (tripId = 't1', seat = tripId, to = api) =>
  bed.request(to, 'POST /trips', { body: { tripId, seat, guest: 'ada' } });
const progress = async (tripId = 't1') => (await bed.request(api, `GET /trips/${encodeURIComponent(tripId)}`)).body;
async function until(wanted: string, tripId = 't1', withinMs = 120_000) {
  await bed.clock.until(async () => {
    const { status, steps } = await progress(tripId);
    return status === wanted || String(steps) === wanted;
  }, withinMs);
  return progress(tripId);
}
const listed = async (query = '') => listSchema.parse((await bed.request(api, `GET /sagas/trip${query}`)).body);
async function stepsOf(tripId: string): Promise<string> {
  const story = storySchema.parse((await bed.request(api, `GET /sagas/trip/${tripId}`)).body);
  return story.progress.map(({ name, state }) => `${name} ${state}`).join(', ');
}
/** Lists a service's stored events, each with its principal. */
const attributed = (name: string) =>
  bed.stored(name).map((event) => `${event.type.split('.').at(-2)} by ${formatPrincipal(event)}`);
const charged = () => [...charges.values()];
const count = (name: string, what: string) => bed.happened(name).filter((each) => each === what).length;

test('a saga is stored with the response of its route, passes answers on, and publishes its outcome', async () => {
  await startAll();
  const request = { key: 'k', caller: 'customer:ada', body: { seat: 's1' } };
  const first = await bed.request(api, 'POST /trips', request);
  expect(first.status).toBe(202);
  expect(bed.stored('trips').map(({ type }) => type)).toEqual(['tradewind.engine.saga-started.v1']);
  expect(await bed.request(api, 'POST /trips', request)).toEqual(first);
  expect(await until('ended', String(first.body.id))).toMatchObject({ outcome: 'confirmed', input: { guest: 'ada' } });
  expect([bed.happened('trips'), bed.happened('seats'), charged()]).toEqual([['booked'], ['held'], [30]]);
});

test('routes refuse a used id, a wrong id, a foreign guest, and a cancellation after the confirmation', async () => {
  await startAll();
  const id = 'ada@example.org: 1 ü%';
  await book(id, 's1');
  await until('ended', id);
  const path = `/trips/${encodeURIComponent(id)}`;
  const answers = await Promise.all([
    book(id),
    book('x'.repeat(129)),
    book('a/b'),
    bed.request(api, 'POST /trips', { caller: 'customer:eve', body: { seat: 's', guest: 'ada' } }),
    bed.request(api, `GET ${path}`, { caller: 'customer:eve' }),
    bed.request(api, `POST ${path}/cancel`, { caller: 'customer:eve' }),
    bed.request(api, `POST ${path}/cancel`, { caller: 'customer:ada' }),
    bed.request(api, `POST /sagas/trip/${encodeURIComponent(id)}/resume`),
    bed.request(api, 'GET /sagas/trip', { caller: 'customer:ada' }),
  ]);
  expect(answers.map(({ body }) => body.code).join(' ')).toBe(
    'saga-exists request-invalid request-invalid forbidden saga-unknown saga-unknown saga-confirmed saga-not-failed forbidden',
  );
});

test('a rejected step cancels the saga with its reason', async () => {
  await startAll();
  await book('t0', 's1');
  await until('ended', 't0');
  await book('t1', 's1');
  expect(await until('ended')).toMatchObject({ outcome: 'cancelled', reason: 'hold-rejected', detail: 'Refused' });
  expect(bed.happened('seats')).toEqual(['held', 'refused']);
});

test('a step that was refused while its saga was cancelled is not undone', async () => {
  const { seatReplica } = await startAll();
  await book('t0', 's1');
  await until('ended', 't0');
  await seatReplica.stop();
  await book('t1', 's1');
  await bed.request(api, 'POST /trips/t1/cancel');
  await bed.start(seatService);
  expect(await until('ended')).toMatchObject({ outcome: 'cancelled', reason: 'requested' });
  expect(count('seats', 'released')).toBe(0);
  await expectLedgerToHold();
});

test('a command that its compensation overtook is refused, and neither reaches the worker', async () => {
  const { bankReplica } = await startAll();
  await bankReplica.stop();
  await book();
  await until('compensating');
  const late = Promise.withResolvers<void>();
  await bed.start(bankService, {
    ports: ({ tasks }) => ({
      tasks: Object.assign(Object.create(tasks!) as NonNullable<typeof tasks>, {
        features: tasks!.features,
        declare: tasks!.declare.bind(tasks),
        publish: tasks!.publish.bind(tasks),
        consume: ((queue, options, handle) =>
          tasks!.consume(queue, options, async (delivery) => {
            if (queue === bank.Charge.queue) await late.promise;
            return handle(delivery);
          })) as NonNullable<typeof tasks>['consume'],
      }),
    }),
  });
  expect(await until('ended')).toMatchObject({ reason: 'step-timed-out', detail: 'charge: no answer to 3 attempts' });
  late.resolve();
  await bed.clock.until(() => bed.stored('bank').some(({ data }) => Object(data).outcome === 'rejected'));
  expect([charged(), bed.happened('bank'), bed.happened('seats')]).toEqual([[], [], ['held', 'released']]);
  await expectLedgerToHold();
});

test('a charge whose outcome was lost is finished under its key, and then refunded', async () => {
  await startAll();
  outside.afterCharge = () => Promise.reject(new Error('the connection broke'));
  await book();
  await until('compensating');
  expect(charged()).toEqual([30]);
  outside = {};
  await until('ended');
  expect([charged(), bed.happened('bank')]).toEqual([[0], ['charged', 'refunded']]);
  await expectLedgerToHold();
});

test('a repeated command has no second effect, and its answer alone moves the saga on', async () => {
  await bed.start(bankService);
  await bed.start(seatService, {
    ports: ({ log }) => ({
      log: {
        ...log!,
        publish: (topic, all) =>
          log!.publish(
            topic,
            all.filter(({ envelope }) => !envelope.type.includes('held')),
          ),
      },
    }),
  });
  api = await bed.start(plain);
  await book();
  expect(await until('ended')).toMatchObject({ outcome: 'confirmed' });
  expect([bed.happened('seats'), charged()]).toEqual([['held'], [30]]);
});

test('a refused compensation waits for an operator, who resumes it', async () => {
  await startAll();
  outside = { refusesRefunds: true, afterCharge: () => bed.clock.sleep(5_000) };
  await book();
  await until('compensation-failed');
  const detail = 'account-closed: The account is closed.\uFFFD';
  expect(await listed()).toMatchObject({
    counts: { running: 0, 'compensation-failed': 1 },
    atSteps: { refund: 1 },
    sagas: [{ id: 't1', reason: 'step-timed-out', failure: { step: 'refund', detail } }],
  });
  expect(await stepsOf('t1')).toBe('hold done, charge stopped, refund failed, release not-started');
  outside = {};
  expect((await bed.request(api, 'POST /sagas/trip/t1/resume')).status).toBe(202);
  await until('ended');
  expect(await stepsOf('t1')).toBe('hold done, charge stopped, refund done, release done');
  expect([charged(), bed.happened('seats')]).toEqual([[0], ['held', 'released']]);
  expect([...attributed('trips'), ...attributed('bank')].filter((each) => !each.endsWith('system'))).toEqual([
    'saga-started by operator:olga',
    'saga-resumed by operator:olga',
  ]);
  await expectLedgerToHold();
});

test('operators count sagas by state, page through those of a state, and read the history of one', async () => {
  const { bankReplica } = await startAll();
  for (const id of ['a', 'b', 'c', 'd']) {
    await book(id, id === 'b' ? 'a' : id);
    await until('ended', id);
  }
  await bankReplica.stop();
  for (const id of ['f', 'e']) {
    await book(id);
    await until('charge', id);
  }
  const pages = async (state: string, cursor = ''): Promise<string[]> => {
    const { sagas, nextCursor } = await listed(`?state=${state}&limit=1${cursor}`);
    return [sagas.map(({ id }) => id).join(), ...(nextCursor ? await pages(state, `&cursor=${nextCursor}`) : [])];
  };
  const states = ['open', 'running', 'compensating', 'confirmed', 'cancelled', 'all'];
  expect((await Promise.all(states.map((state) => pages(state)))).map((ids) => ids.join(' '))).toEqual([
    'f e',
    'f e',
    '',
    'a c d',
    'b',
    'a b c d e f',
  ]);
  expect(await listed('?countEnded=true')).toMatchObject({
    counts: { running: 2 },
    ended: { confirmed: 3, cancelled: 1, complete: true },
  });
  expect(await stepsOf('b')).toBe('hold stopped, charge not-started');
  expect((await bed.request(api, 'GET /sagas/trip/b')).body).toMatchObject({
    state: 'cancelled',
    reason: 'hold-rejected',
    input: { seat: 'a' },
    events: ['SagaStarted', 'SagaCompensating', 'SagaEnded', 'Dropped'].map((name) => ({ name })),
  });
  expect((await bed.request(api, 'GET /sagas/trip/g')).body.code).toBe('saga-unknown');
  expect((await bed.request(api, 'GET /sagas/trip?cursor=x')).body.code).toBe('cursor-invalid');
});

test('stores that lose their answers, and two replicas of each service, make nothing happen twice', async () => {
  let appends = 0;
  const losing: Parameters<SystemTestBed['start']>[1] = {
    ports: ({ store }) => ({
      store: {
        ...store!,
        async append(writes, effects) {
          const versions = await store!.append(writes, effects);
          if (writes.length > 0 && (appends += 1) % 3 === 0) throw storeErrors.error('store-unavailable');
          return versions;
        },
      },
    }),
  };
  for (const declared of [seatService, seatService, bankService, bankService, plain, plain])
    api = await bed.start(declared, losing);
  const ids = Array.from({ length: 12 }, (_, at) => `t${at}`);
  for (const [at, id] of ids.entries()) expect((await book(id, `s${at % 8}`)).status).toBe(202);
  for (const id of ids) await until('ended', id);
  expect([count('trips', 'booked'), count('trips', 'dropped'), count('seats', 'held')]).toEqual([8, 4, 8]);
  expect(charged()).toEqual(Array(8).fill(30));
  await expectLedgerToHold();
});

test('a saga waits for days and for an event, also across a restart, and is cancelled if the event does not come', async () => {
  const waiting = tripService(holding.wait('2d').waitFor(seats.Signed, { key: 'tripId', timeout: '1d' }));
  const { seatReplica } = await startAll(waiting);
  for (const id of ['t1', 't2']) await book(id);
  await until('wait', 't2');
  await bed.request(seatReplica, 'POST /seats/t1/signature', { body: { tripId: 't1', guest: 'ada' } });
  const pause = async (hours: number) => {
    await bed.clock.sleep(15_000);
    await bed.stop();
    await bed.clock.sleep(hours * 3_600_000);
    await startAll(waiting);
    await bed.clock.sleep(15_000);
  };
  await pause(47);
  expect([await progress('t1'), await progress('t2')]).toMatchObject([{ steps: ['wait'] }, { steps: ['wait'] }]);
  expect(await api.metrics.getSingleMetricAsString('saga_oldest_step_seconds')).not.toContain('"wait"');
  await pause(1);
  expect([await progress('t1'), await progress('t2')]).toMatchObject([{ outcome: 'confirmed' }, { steps: ['signed'] }]);
  await pause(24);
  // After an outage, the relay of the other service gets 30 s to publish a signature that came in time.
  expect(await progress('t2')).toMatchObject({ steps: ['signed'] });
  await bed.clock.sleep(20_000);
  expect(await progress('t2')).toMatchObject({ status: 'ended', reason: 'step-timed-out' });
  await expectLedgerToHold(waiting);
});

test('a new step is used only once every process knows it, and sagas in flight keep their steps', async () => {
  const { seatReplica } = await startAll();
  const old = api;
  api = await bed.start(screened());
  await bed.clock.sleep(5_000);
  await seatReplica.stop();
  await book('t1');
  await old.stop();
  await bed.clock.sleep(3_000);
  await book('t2');
  await bed.start(seatService);
  for (const id of ['t1', 't2']) expect(await until('ended', id)).toMatchObject({ outcome: 'confirmed' });
  expect(bed.stored('bank').flatMap(({ type, data }) => (type.includes('screened') ? [data] : []))).toEqual([
    { tripId: 't2' },
  ]);
  await expectLedgerToHold(screened());
});

test('a process without a step starts once the others have finished the sagas that have it', async () => {
  const { seatReplica } = await startAll(screened());
  await seatReplica.stop();
  await book('t1');
  let started = false;
  const starting = bed.start(plain).then(() => (started = true));
  await bed.clock.sleep(8_000);
  await book('t2');
  expect(started).toBe(false);
  await bed.start(seatService);
  await starting;
  for (const id of ['t1', 't2']) expect(await until('ended', id)).toMatchObject({ outcome: 'confirmed' });
  expect(count('bank', 'screened')).toBe(1);
  await expectLedgerToHold(screened());
});

test('alone, such a process refuses to start and names the cure, which works', async () => {
  const { seatReplica } = await startAll(screened());
  await seatReplica.stop();
  await book('t1');
  await api.stop();
  await expect(bed.start(plain)).rejects.toThrow(
    '1 saga of trip has not ended, and may need the step screen: keep it, with retired: true',
  );
  api = await bed.start(screened(true));
  await book('t2');
  await bed.start(seatService);
  for (const id of ['t1', 't2']) await until('ended', id);
  expect([count('bank', 'screened'), count('bank', 'charged')]).toEqual([1, 2]);
  await expectLedgerToHold(screened(true));
});

test('a step that replaces another beside running processes is refused, so that no saga goes without both', async () => {
  await startAll();
  const replaced = tripService(holding.step(bank.Screen, { done: bank.Screened, mayStay: true }));
  await expect(bed.start(replaced)).rejects.toThrow('other processes still give the saga trip the step charge');
});

test('a saga in flight keeps its input, upcast; a new version is stored only once every process reads it', async () => {
  const { seatReplica } = await startAll(tripService(holding));
  await seatReplica.stop();
  await book();
  const old = api;
  const input = versions(ride).next(ride.extend({ cabin: z.string() }), (old) => ({ ...old, cabin: 'second' }));
  const trip = saga(trips, 'trip', {
    input,
    id: 'tripId',
    confirmed: trips.Booked,
    cancelled: (given, { reason }) => trips.Dropped({ ...given, reason }),
  })
    .step(seats.Hold, { done: seats.Held })
    .undo(seats.Release, { done: seats.Released });
  api = await bed.start(service(trips, [trip, post('/trips', trip), get('/trips/{id}', trip)]));
  expect(await progress()).toMatchObject({ input: { cabin: 'second' } });
  const bookCabin = () => bed.request(api, 'POST /trips', { body: { seat: 's', guest: 'ada', cabin: 'first' } });
  expect((await bookCabin()).status).toBe(503);
  await old.stop();
  await bed.clock.sleep(3_000);
  expect((await bookCabin()).status).toBe(202);
  await api.stop();
  await expect(bed.start(tripService(holding))).rejects.toThrow('with version 2 of its input');
});

test('a worker without an event leaves a step with a key waiting for its answer, and is undone', async () => {
  const asking = tripService(
    holding
      .step(bank.Ask, { done: bank.Charged, key: 'tripId', timeout: '1s' })
      .undo(bank.Refund, { done: bank.Refunded }),
  );
  await startAll(asking);
  await book();
  expect(await until('ended')).toMatchObject({ outcome: 'cancelled', reason: 'step-timed-out' });
  expect(charged()).toEqual([0]);
  await expectLedgerToHold(asking);
});

test('an answer that the step does not list cancels the saga, is named, and counts as an effect', async () => {
  await startAll(
    tripService(holding.step(bank.Screen, { done: bank.Charged }).undo(bank.Refund, { done: bank.Refunded })),
  );
  await book();
  expect((await until('ended')).detail).toContain(
    'answered by tradewind.bank.screened.v1, which the step lists neither',
  );
  expect(bed.happened('bank')).toEqual(['screened', 'refunded']);
  expect(bed.logged.join()).toMatch(
    /lists neither.*the step screen of the saga trip is declared here.*sagas\.test\.ts/,
  );
});

test("data that does not fit a step's command is logged with its field, and the line of that step", async () => {
  const wrong = saga(trips, 'trip', { input: ride, id: 'tripId' });
  await startAll(
    tripService(wrong.step(bank.Screen, { done: bank.Screened, mayStay: true, data: () => ({ tripId: 7 as never }) })),
  );
  await book().catch(() => undefined);
  expect(bed.logged.join()).toMatch(
    /screen\.v1: tripId: .*the step screen of the saga trip is declared here.*sagas\.test\.ts/,
  );
});

test("a rejection that the step has forgotten to list is not undone, so another's seat stays taken", async () => {
  const forgetful = saga(trips, 'trip', {
    input: ride,
    id: 'tripId',
    confirmed: trips.Booked,
    cancelled: (given, { reason }) => trips.Dropped({ ...given, reason }),
  })
    .step(seats.Hold, { done: seats.Held })
    .undo(seats.Release, { done: seats.Released });
  await startAll(tripService(forgetful));
  await book('first', 'a1');
  await until('ended', 'first');
  await book('second', 'a1');
  expect(await until('ended', 'second')).toMatchObject({ outcome: 'cancelled' });
  expect(bed.happened('seats')).toEqual(['held', 'refused']);
  await expectLedgerToHold(tripService(forgetful));
});

test('sagas whose timers cannot be handled hold up no others', async () => {
  const data = ({ tripId }: { tripId: string }) => ({ tripId, price: tripId === 'good' ? 1 : 0.5 });
  await startAll(tripService(holding.wait('1s').step(bank.Charge, { data, done: bank.Charged, mayStay: true })));
  for (let at = 0; at < 101; at += 1) await book(`bad${at}`);
  await bed.clock.sleep(3_000);
  await book('good');
  expect(await until('ended', 'good', 10_000)).toMatchObject({ outcome: 'confirmed' });
});

test('a new saga beside an old process gets every event that starts it, and its faults hold up no other saga', async () => {
  await startAll();
  const review = saga(trips, 'review', { input: ofTrip, id: 'tripId' })
    .startOn(seats.Held, ({ tripId }) => ({ tripId: tripId === 't0' ? '' : tripId }))
    .step(bank.Screen, { done: bank.Screened, mayStay: true });
  await bed.start(service(trips, [paying(holding), review]));
  const ids = Array.from({ length: 8 }, (_, at) => `t${at}`);
  for (const id of ids) await book(id);
  for (const id of ids) expect(await until('ended', id)).toMatchObject({ outcome: 'confirmed' });
  await bed.clock.until(() => count('bank', 'screened') === 7);
});

test('a compensation is part of the stored steps: a process that lacks it does not take such sagas over', async () => {
  const { bankReplica } = await startAll();
  await bankReplica.stop();
  await book();
  await api.stop();
  const bare = holding.step(bank.Charge, {
    data: ({ tripId }) => ({ tripId, price: 1 }),
    done: bank.Charged,
    mayStay: true,
  });
  await expect(bed.start(tripService(bare))).rejects.toThrow('may need the step refund');
  await bed.start(tripService(bare.undo(bank.Refund, { done: bank.Refunded, retired: true })));
});

test('a process with shorter timeouts leaves the longer ones of sagas in flight as they are', async () => {
  const screening = (timeout: '2h' | '1s') =>
    tripService(holding.step(bank.Screen, { done: bank.Screened, timeout, mayStay: true }));
  const { bankReplica } = await startAll(screening('2h'));
  await bankReplica.stop();
  await book();
  await until('screen');
  await bed.start(screening('1s'));
  await bed.clock.sleep(120_000);
  expect(await progress()).toMatchObject({ status: 'running', steps: ['screen'] });
});

test.each<[string, () => unknown]>([
  ['two steps called hold', () => holding.step(seats.Hold, { done: seats.Held, mayStay: true })],
  ['has one already', () => holding.undo(seats.Sign, { done: seats.Signed })],
  [
    'must go to seats',
    () => holding.step(seats.Sign, { done: seats.Signed }).undo(bank.Refund, { done: bank.Refunded }),
  ],
  ['where nothing is undone', () => paying(holding.confirm())],
  ['no timeout can cancel it', () => holding.confirm().waitFor(seats.Signed, { key: 'tripId', timeout: '1s' })],
  ['no step to run alongside', () => holding.confirm().wait('1s', { alongside: true })],
  [
    'has the option parallel',
    () => holding.step(seats.Sign, { done: seats.Signed, ...{ parallel: true }, mayStay: true }),
  ],
  ['not a field of the input of a trip', () => get('/trips/{id}', holding, { owner: 'host', shows: 'all' })],
  ['write 1ms to 3650d', () => holding.wait('-1s')],
  [
    'as done and as rejected',
    () => holding.step(seats.Sign, { done: seats.Signed, rejected: seats.Signed, mayStay: true }),
  ],
  ['needs a step', () => service(contract('trips'), [saga(trips, 'trip', { input: ride, id: 'tripId' })])],
])('a saga that cannot work is refused: %s', (fault, declare) => {
  expect(declare).toThrow(fault);
});

test('mistakes that types can tell are type errors', () => {
  // @ts-expect-error The input lacks the price, so the step needs `data`.
  holding.step(bank.Charge, { done: bank.Charged, mayStay: true });
  // @ts-expect-error Only bank can answer a command of bank.
  holding.step(bank.Screen, { done: seats.Signed, mayStay: true });
  // @ts-expect-error No part publishes Booked or Dropped.
  service(trips, [saga(trips, 'trip', { input: ride, id: 'tripId' }).wait('1s')]);
  // @ts-expect-error The input has no such field.
  expect(() => saga(trips, 'trip', { input: ride, id: 'id' })).toThrow('needs an id');
});

test('a saga that runs its course leaves no inbox row, and its answers change nothing when the log is read again', async () => {
  await startAll();
  await book();
  await until('ended');
  expect(bed.memory.of('trips').store.inbox.size).toBe(0);
  const stored = bed.stored('trips').length;
  const { log } = api.ports;
  for (const name of ['seats', 'bank'])
    await log?.publish(
      topicOf(name),
      bed.stored(name).map((envelope) => ({ key: envelope.partitionkey, envelope })),
    );
  await expectLedgerToHold();
  expect(bed.stored('trips')).toHaveLength(stored);
});

/**
 * Wraps a service's store to record each append that has events in `commits`, as `STREAM:COUNT` for each of its
 * streams.
 */
function noteCommits(commits: string[], refuses?: (writes: StreamWrite[]) => boolean) {
  const ports = ({ store }: ServicePorts) => ({
    store: store && {
      ...store,
      async append(writes: StreamWrite[], effects?: AppendEffects) {
        if (refuses?.(writes)) throw storeErrors.error('event-invalid');
        const versions = await store.append(writes, effects);
        if (writes.length > 0) commits.push(writes.map(({ stream, events }) => `${stream}:${events.length}`).join(' '));
        return versions;
      },
    },
  });
  return { ports };
}

test.each([
  ['are one commit, and each is the cause of its own event', false, ['trip-t1:1', 'trip-t1:4']],
  ['are handled one by one if that commit is refused', true, ['trip-t1:1', 'trip-t1:1', 'trip-t1:3']],
])('answers that come together %s', async (_, isRefused, wanted) => {
  const commits: string[] = [];
  const both = tripService(holding.step(bank.Screen, { done: bank.Screened, alongside: true, mayStay: true }));
  const options = noteCommits(commits, (writes) => isRefused && writes[0]?.events.length === 4);
  const gate = Promise.withResolvers<void>();
  const gated = (log: Log): Log => ({
    ...log,
    subscribe: (subscription, handle) => log.subscribe(subscription, (batch) => gate.promise.then(() => handle(batch))),
  });
  api = await bed.start(both, { ports: (real) => ({ ...options.ports(real), log: real.log && gated(real.log) }) });
  await Promise.all([bed.start(seatService), bed.start(bankService)]);
  await book();
  await bed.clock.sleep(1_000);
  gate.resolve();
  await until('ended');
  expect(commits).toEqual(wanted);
  const answers = [...bed.stored('seats'), ...bed.stored('bank')].map(({ id }) => id);
  const steps = bed.stored('trips').filter(({ type }) => type.includes('step-done'));
  expect(steps.map(({ causationid }) => causationid).sort()).toEqual(answers.sort());
  await expectLedgerToHold(both);
});

describe('a saga that an event of its own service starts', () => {
  const wishes = contract('trips', {
    commands: { Wish: ride.extend({ wishId: z.string() }) },
    events: { Wished: ride },
  });
  const wishing = service(wishes, [
    aggregate(wishes, 'wish', {
      id: 'wishId',
      initial: {},
      decide: { Wish: (given) => wishes.Wished(given) },
      evolve: {},
    }),
    post('/wishes', wishes.Wish),
    saga(wishes, 'trip', { input: ride, id: 'tripId' })
      .startOn(wishes.Wished, (given) => {
        if (given.guest === 'alias') given.guest = 'ada';
        return given.guest === 'nobody' ? ride.parse({}) : given;
      })
      .step(seats.Hold, { done: seats.Held, rejected: seats.Refused })
      .undo(seats.Release, { done: seats.Released }),
  ]);
  let commits: string[];
  const ends = () => bed.stored('trips').filter(({ type }) => type.includes('saga-ended')).length;
  const start = (declared: typeof wishing, sharedCommits = new SharedCommits(bed.clock, {}, 'service')) =>
    bed.start(declared, { ports: (real) => ({ ...noteCommits(commits).ports(real), sharedCommits }) });
  const wish = (tripId: string, more = {}) =>
    bed.request(api, 'POST /wishes', { body: { tripId, wishId: tripId, seat: tripId, guest: 'ada', ...more } });

  beforeEach(async () => {
    commits = [];
    await Promise.all([bed.start(seatService), bed.start(bankService)]);
    api = await start(wishing);
    await wish('t0');
    await bed.clock.until(() => ends() === 1);
    commits.length = 0;
  });

  test('starts in the commit of that event while answers flow, and from the log after a silence', async () => {
    await wish('t1');
    await bed.clock.sleep(2_000);
    await wish('t2');
    await bed.clock.until(() => ends() === 3);
    expect(commits).toEqual(['wish-t1:1 trip-t1:1', 'trip-t1:2', 'wish-t2:1', 'trip-t2:1', 'trip-t2:2']);
    expect(attributed('trips').filter((each) => !each.endsWith('system'))).toEqual(
      Array(3).fill('wished by operator:olga'),
    );
    await expectLedgerToHold(wishing);
  });

  test('starts once, though another process reads that event', async () => {
    await wish('t1');
    await api.stop();
    api = await start(wishing);
    const placed = bed.stored('trips').filter(({ subject }) => subject === 'wish-t1');
    await api.ports.log?.publish(
      topicOf('trips'),
      placed.map((envelope) => ({ key: 't1', envelope })),
    );
    await bed.clock.until(() => ends() === 2);
    await expectLedgerToHold(wishing);
    expect(commits.filter((each) => each.includes('trip-t1'))).toEqual(['wish-t1:1 trip-t1:1', 'trip-t1:2']);
  });

  test('never fails the request: a start that throws, or whose id is taken, is left to the log', async () => {
    await api.ports.store?.append([{ stream: 'trip-t2', expected: 0, events: bed.stored('trips').slice(1, 2) }]);
    const answers = [await wish('t1', { guest: 'nobody' }), await wish('t2'), await wish('t0', { wishId: 'again' })];
    expect(answers.map(({ status }) => status < 300)).toEqual([true, true, true]);
    expect(commits.filter((each) => each.startsWith('wish'))).toEqual(['wish-t1:1', 'wish-t2:1', 'wish-again:1']);
  });

  test('leaves that event as it was decided, though the saga changes the data that it is given', async () => {
    await wish('t1', { guest: 'alias' });
    expect(commits).toEqual(['wish-t1:1 trip-t1:1']);
    expect(bed.stored('trips').find(({ subject }) => subject === 'wish-t1')?.data).toMatchObject({ guest: 'alias' });
  });

  test('waits with that event behind a parked one of its key', async () => {
    const future = bed
      .stored('trips')
      .filter(({ subject }) => subject.startsWith('wish-'))
      .slice(0, 1)
      .map((each) => ({ ...each, type: `${each.type}9`, correlationid: 't1' }));
    await api.ports.log?.publish(
      topicOf('trips'),
      future.map((envelope) => ({ key: 't1', envelope })),
    );
    await bed.clock.sleep(100);
    await wish('t1');
    await bed.clock.sleep(2_000);
    expect(commits).toEqual(['wish-t1:1']);
  });

  test('starts from the log if the event is not the first of its stream', async () => {
    await wish('t1', { wishId: 't0' });
    await bed.clock.until(() => ends() === 2);
    expect(commits).toEqual(['wish-t0:1', 'trip-t1:1', 'trip-t1:2']);
  });
});

test('a dormant saga reads the log only once it is in use, and then goes on without the process that used it', async () => {
  const outcomes = { confirmed: trips.Booked, cancelled: () => trips.Dropped({ tripId: 't1', reason: 'any' }) };
  const sleeping = (value: boolean) =>
    service(trips, [
      saga(trips, 'trip', { ...outcomes, input: ride, id: 'tripId', dormant: part({ create: () => ({ value }) }) })
        .startOn(seats.Signed, (given) => given, { from: 'beginning' })
        .step(seats.Hold, { done: seats.Held, mayStay: true }),
    ]);
  const seatReplica = await bed.start(seatService);
  api = await bed.start(sleeping(true));
  await bed.request(seatReplica, 'POST /seats/s1/signature', { body: { tripId: 't1', guest: 'ada' } });
  await bed.clock.sleep(20_000);
  expect(await api.ports.log?.groups()).toEqual([]);
  await seatReplica.stop();
  const awake = await bed.start(sleeping(false));
  await bed.clock.until(() => bed.stored('trips').length > 0);
  await awake.stop();
  await bed.start(seatService);
  await bed.clock.until(() => bed.stored('trips').some(({ type }) => type.includes('saga-ended')), 9_000);
});

describe('who caused an event', () => {
  const sign = (seat: string) => ({ tripId: 't', guest: 'ada', seat });
  const writerIn = (context: PartContext, id: string) =>
    new EventWriter(context, id, { correlationid: id, causationid: 'by-hand' });

  test("a customer's start and an operator's cancellation name them, and the steps between name the system", async () => {
    await startAll();
    outside = { afterCharge: () => bed.clock.sleep(500) };
    await bed.request(api, 'POST /trips', { caller: 'customer:ada', body: { tripId: 't1', seat: 's1' } });
    await until('charge');
    await bed.request(api, 'POST /trips/t1/cancel', { caller: 'operator:bo' });
    await until('ended');
    expect(attributed('trips').filter((each) => !each.endsWith('system'))).toEqual([
      'saga-started by customer:ada',
      'saga-compensating by operator:bo',
      'dropped by operator:bo',
    ]);
    expect(attributed('seats')).toEqual(['held by system', 'released by system']);
    const story = storySchema.parse((await bed.request(api, 'GET /sagas/trip/t1')).body);
    expect(story.events.slice(0, 2).map(({ by }) => by)).toEqual(['customer:ada', 'system']);
  });

  test('requests at the same time each name their own caller, through code that passes nothing on', async () => {
    const write = (context: PartContext, tripId: string) => {
      const events = writerIn(context, tripId).events([trips.Booked({ tripId })]);
      return context.store.append([{ stream: `note-${tripId}`, expected: 0, events }]);
    };
    const notes = router(
      '/notes',
      (context) =>
        express.Router().post('/', express.json(), async ({ body: { id } }, response) => {
          await bed.clock.sleep(id === 'slow' ? 50 : 1);
          await write(context, id);
          if (id === 'slow') void bed.clock.sleep(500).then(() => write(context, 'afterwards'));
          response.json({});
        }),
      { store: true, roles: [], shared: true },
    );
    const bookers = view('bookers', {
      from: [trips],
      row: z.object({ by: z.string() }),
      key: 'tripId',
      on: { Booked: (_row, _data, { by }) => ({ by }) },
    });
    api = await bed.start(service(trips, [notes, bookers, get('/bookers/{id}', bookers)]));
    const callers = { slow: 'customer:ada', quick: 'operator:bo', open: '' };
    await Promise.all(
      Object.entries(callers).map(([id, caller]) => bed.request(api, 'POST /notes', { caller, body: { id } })),
    );
    await bed.clock.sleep(2_000);
    expect(Object.fromEntries(bed.stored('trips').map((each) => [each.partitionkey, formatPrincipal(each)]))).toEqual({
      ...callers,
      open: 'anonymous',
      afterwards: 'unknown',
    });
    expect((await bed.request(api, 'GET /bookers/slow')).body).toMatchObject({ by: 'customer:ada' });
  });

  test('a command passes its sender on, and one of an earlier release passes on that nobody knows', async () => {
    const taskFor = (context: PartContext, seat: string) => ({
      exchange: seats.Sign.exchange.name,
      routingKey: seats.Sign.queue,
      envelope: { ...writerIn(context, seat).message(seats.Sign, sign(seat)), subject: seat },
    });
    let context: PartContext;
    const sending = part({
      sends: [seats.Sign],
      create(given) {
        context = given;
        const handle = () => given.tasks.publish([taskFor(given, 's1')]).then(() => ({ status: 200, body: {} }));
        const described = { operationId: 'ask', summary: '', tag: '', responses: {}, problems: [] };
        return {
          routes: [{ ...described, method: 'POST', path: '/ask', audience: 'public', roles: [], shared: true, handle }],
        };
      },
    });
    await bed.start(seatService);
    api = await bed.start(service(contract('desk'), [sending]));
    await bed.request(api, 'POST /ask', { caller: 'customer:ada' });
    await bed.clock.sleep(100);
    await api.ports.tasks?.publish([taskFor(context!, 's2')]);
    await bed.clock.sleep(100);
    expect(attributed('seats')).toEqual(['signed by customer:ada', 'signed by unknown']);
  });

  test('what a redriven record causes names the operator who redrove it', async () => {
    let isBroken = true;
    const following = saga(trips, 'trip', { input: ride, id: 'tripId' })
      .startOn(seats.Signed, (given) => (isBroken ? ride.parse({}) : given))
      .step(seats.Hold, { done: seats.Held, mayStay: true });
    const seatReplica = await bed.start(seatService);
    api = await bed.start(service(contract('trips'), [following]));
    await bed.request(seatReplica, 'POST /seats/s1/signature', { body: { tripId: 't1', guest: 'ada' } });
    await bed.clock.sleep(60_000);
    isBroken = false;
    const { body } = await bed.request(api, 'POST /parked/trips.trip/redrive', { caller: 'operator:bo', body: {} });
    expect(body).toMatchObject({ records: 1 });
    await bed.clock.sleep(3_000);
    expect(attributed('trips').filter((each) => !each.endsWith('system'))).toEqual(['saga-started by operator:bo']);
    expect(attributed('seats')).toEqual(['signed by operator:olga', 'held by system']);
  });
});

test('declared routes answer a retry as before, though their responses were lost, and refuse another request', async () => {
  const { seatReplica } = await startAll();
  outside = { afterCharge: () => bed.clock.sleep(500) };
  const send = async (guest: string) => [
    await bed.request(api, 'POST /trips', { key: 'k', body: { seat: 's1', guest } }),
    await bed.request(seatReplica, 'POST /seats/s1/signature', { key: 'k', body: { tripId: 't1', guest } }),
  ];
  const first = await send('ada');
  const tripId = String(first[0]?.body['id']);
  const cancel = () => bed.request(api, `POST /trips/${tripId}/cancel`, { key: 'k' });
  const cancelled = await cancel();
  await until('ended', tripId);
  const before = [bed.stored('trips'), bed.stored('seats')];
  for (const name of ['trips', 'seats']) bed.loseResponses(name);

  expect([...(await send('ada')), await cancel()]).toEqual([...first, cancelled]);
  expect((await send('bo')).map(({ body }) => body['code'])).toEqual(Array(2).fill('idempotency-key-reused'));
  expect([bed.stored('trips'), bed.stored('seats')]).toEqual(before);
  await expectLedgerToHold();
});
