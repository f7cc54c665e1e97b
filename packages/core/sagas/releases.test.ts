import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { contract, type Contract } from '@tradewind/messages/contract.ts';
import { personal } from '@tradewind/messages/personal.ts';
import { versions } from '@tradewind/messages/versions.ts';
import { check } from '@tradewind/upkeep/ledger/check.ts';
import { memorySources } from '@tradewind/upkeep/ledger/memory/sources.ts';
import { z } from 'zod';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';
import { aggregate } from '../aggregates/aggregate.ts';
import { get } from '../http/route.ts';
import { SagaDirectory } from '../parts/runtime/saga-directory.ts';
import { on } from '../reactions/on.ts';
import { post } from '../routes/post.ts';
import { service, type DeclaredService } from '../services/service.ts';
import { assembleSystem, system } from '../systems/system.ts';
import { view } from '../views/view.ts';
import { worker } from '../workers/worker.ts';
import { saga } from './saga.ts';

// Processes of two releases run beside each other, or one after the other, and no operator helps.

let bed: SystemTestBed;
beforeEach(() => void (bed = new SystemTestBed()));
afterEach(() => bed.stop());

async function expectLedgerToHold(...services: DeclaredService[]): Promise<void> {
  const whole = assembleSystem(system('rentals', { services }), services);
  await bed.clock.sleep(2_000);
  const verdict = await check(whole, memorySources(whole, bed.memory, bed.clock), { now: Infinity });
  expect(verdict.invariants.filter(({ holds }) => !holds)).toEqual([]);
}

const price = z.object({ itemId: z.string(), cents: z.int() });
const withUnit = price.extend({ unit: z.string() });
const toUnit = (old: z.infer<typeof price>) => ({ ...old, unit: 'day' });
const FORMS = {
  first: price,
  reading: versions(price).next(withUnit, toUnit, { writeOld: ({ itemId, cents }) => ({ itemId, cents }) }),
  second: versions(price).next(withUnit, toUnit),
};
type Form = keyof typeof FORMS;

/** Declares a fleet whose event and command have these forms, and whose view lists the prices of an item in order. */
function fleetOf(form: Form, { command = 'first' as Form, failsOn = 0, cuts = false } = {}) {
  const fleet = contract('fleet', {
    commands: { Price: FORMS[command] as typeof price, ...(cuts && { Cut: price }) },
    events: { Priced: FORMS[form] as typeof withUnit, ...(cuts && { WasCut: price }) },
  });
  const item = aggregate(fleet, 'item', {
    id: 'itemId',
    initial: {},
    decide: { Price: (data) => fleet.Priced({ unit: data.cents === 700 ? 'week' : 'day', ...data }) },
    evolve: {},
  });
  const cut = cuts && aggregate(fleet, 'cut', { id: 'itemId', initial: {}, decide: { Cut: fleet.WasCut }, evolve: {} });
  const add = (row: { prices: number[] } | undefined, { itemId, cents }: z.infer<typeof price>) => {
    if (cents === failsOn) throw new TypeError('a bug');
    return { itemId, prices: [...(row?.prices ?? []), cents] };
  };
  const items = view('items', {
    from: [fleet],
    row: z.object({ itemId: z.string(), prices: z.array(z.int()) }),
    revision: failsOn,
    key: 'itemId',
    on: { Priced: add, ...((cuts && { WasCut: add }) as { WasCut: typeof add }) },
  });
  const routes = [post('/prices', fleet.Price), get('/items/{itemId}', items)];
  return { fleet, declared: service(fleet, [item, ...routes, ...(cut ? [cut, post('/cuts', fleet.Cut)] : [])]) };
}

const send = (to: Replica, cents: number, path = '/prices', itemId = 'i1') =>
  bed.request(to, `POST ${path}`, { body: { itemId, cents } });
const pricesAt = async (replica: Replica, itemId = 'i1') =>
  (await bed.request(replica, `GET /items/${itemId}`)).body.prices;
const parked = () => [...bed.memory.of('fleet').lot.groups.values()].flatMap((group) => group.parked());
/** Starts a process that gets no partition, so that another one reads the log. */
const startWithoutPartitions = (declared: DeclaredService) =>
  bed.start(declared, {
    ports: ({ log }) => ({ log: { ...log!, subscribe: async () => ({ stop: async () => {}, assigned: () => [] }) } }),
  });

describe('an event', () => {
  test('that an older process cannot read is taken up by a newer one, in order', async () => {
    await bed.start(fleetOf('first').declared);
    await bed.clock.sleep(1_000);
    const { declared } = fleetOf('second');
    const newer = await startWithoutPartitions(declared);
    for (const cents of [1, 2, 3]) await send(newer, cents);
    await bed.clock.sleep(3_000);
    expect(bed.warnings).toContain('a record is parked: its key waits for a process that can read it');
    expect([await pricesAt(newer), parked()]).toEqual([[1, 2, 3], []]);
    await expectLedgerToHold(declared);
  });

  test('that a bug has parked is tried once by each later process, until one has the fix', async () => {
    const buggy = fleetOf('first', { failsOn: 2 }).declared;
    const first = await bed.start(buggy);
    for (const cents of [1, 2, 3]) await send(first, cents);
    await bed.clock.sleep(10_000);
    await first.stop();
    const second = await bed.start(buggy);
    await bed.clock.sleep(60_000);
    expect(parked().map(({ attempts }) => attempts)).toEqual([2, 0]);
    await second.stop();
    const { declared } = fleetOf('first');
    const fixed = await bed.start(declared);
    await bed.clock.sleep(2_000);
    expect([await pricesAt(fixed), parked()]).toEqual([[1, 2, 3], []]);
    await expectLedgerToHold(declared);
  });

  test('of a type that an older process does not know is left to the one that reads it', async () => {
    await bed.start(fleetOf('first').declared);
    await bed.clock.sleep(1_000);
    const { declared } = fleetOf('first', { cuts: true });
    const newer = await startWithoutPartitions(declared);
    await bed.clock.sleep(100);
    await send(newer, 1, '/cuts');
    await send(newer, 2);
    await bed.clock.sleep(3_000);
    expect(await pricesAt(newer)).toEqual([1, 2]);
    expect(bed.logged.join()).not.toContain('declaration-doubtful');
    await expectLedgerToHold(declared);
  });

  test.each([
    ['is skipped once its release is taken back', 0, [2], 0],
    ['stays parked after a rollback if a bug of its release has parked it', 1, undefined, 2],
  ])('of such a type %s', async (_, failsOn, prices, left) => {
    const older = await bed.start(fleetOf('first').declared);
    await bed.clock.sleep(1_000);
    const newer = await startWithoutPartitions(fleetOf('first', { cuts: true, failsOn }).declared);
    await bed.clock.sleep(100);
    await send(newer, 1, '/cuts');
    await bed.clock.sleep(failsOn ? 3_000 : 50);
    await newer.stop();
    await send(older, 2);
    await bed.clock.sleep(20_000);
    expect(parked()).toHaveLength(2);
    await bed.clock.sleep(20_000);
    expect([await pricesAt(older), parked().length]).toEqual([prices, left]);
  });
});

describe('a saga that gets a trigger for an event of a topic that it reads', () => {
  const { fleet, declared: ofFleet } = fleetOf('first', { cuts: true });
  const desk = contract('desk');
  const waiting = saga(desk, 'lease', { input: price, id: 'itemId' }).waitFor(fleet.Priced, { key: 'itemId' });
  const cancelled = waiting.cancelOn(fleet.WasCut, ({ itemId }) => ({ id: itemId, reason: 'cut' }));
  const deskOf = (lease: typeof waiting) => service(desk, [post('/leases', lease), get('/leases/{itemId}', lease)]);
  const dropped = () =>
    [...bed.memory.of('desk').lot.group('desk.lease').records.values()].map((each) => each.dropped?.by ?? 'parked');

  async function overlap() {
    const [owner, older] = [await bed.start(ofFleet), await bed.start(deskOf(waiting))];
    await send(older, 1, '/leases');
    await send(owner, 1, '/cuts', 'another');
    await bed.clock.sleep(1_100);
    const newer = await startWithoutPartitions(deskOf(cancelled));
    const outcome = async () => (await bed.request(older, 'GET /leases/i1')).body.outcome;
    return { owner, newer, outcome };
  }

  test('gets it although an older process has the partition', async () => {
    const { owner, outcome } = await overlap();
    await send(owner, 1, '/cuts');
    await bed.clock.sleep(3_000);
    expect([await outcome(), dropped()]).toEqual(['cancelled', []]);
    await expectLedgerToHold(ofFleet, deskOf(cancelled));
  });

  test('has it dropped on record if that release is taken back first, and then goes on', async () => {
    const { owner, newer, outcome } = await overlap();
    await send(owner, 1, '/cuts');
    await bed.clock.sleep(50);
    await newer.stop();
    await send(owner, 2);
    await bed.clock.sleep(40_000);
    expect([await outcome(), dropped()]).toEqual(['confirmed', ['system']]);
  });

  test('parks nothing once the release with that trigger has stopped', async () => {
    const { owner, newer } = await overlap();
    await newer.stop();
    await bed.clock.sleep(2_000);
    await send(owner, 1, '/cuts');
    await bed.clock.sleep(1_000);
    expect([dropped(), bed.warnings]).toEqual([[], []]);
  });
});

describe('a command', () => {
  const ordersOf = ({ fleet }: ReturnType<typeof fleetOf>, timeout: '1h' | '1s' = '1h') => {
    const desk = contract('desk');
    const repricing = saga(desk, 'repricing', { input: price, id: 'itemId' }).step(fleet.Price, {
      data: (input) => ({ ...input, unit: 'day' }),
      done: fleet.Priced,
      timeout,
      attempts: 1,
      mayStay: true,
    });
    return service(desk, [post('/repricings', repricing)]);
  };
  const dead = () => [...bed.memory.tasks.queues.values()].flatMap((queue) => queue.dead).map(({ reason }) => reason);

  test.each<[string, Form]>([
    ['of a newer version', 'second'],
    ['for an aggregate with a newer event', 'first'],
  ])('%s leaves the dead letters once a process can read it', async (_, command) => {
    const next = fleetOf('second', { command });
    const before = await bed.start(next.declared);
    await bed.request(before, 'POST /prices', {
      body: { itemId: 'i1', cents: 1, ...(command === 'second' && { unit: 'day' }) },
    });
    await before.stop();
    const older = await bed.start(fleetOf('first').declared);
    const desk = ordersOf(next);
    await send(await bed.start(desk), 2, '/repricings');
    await bed.clock.sleep(30_000);
    expect(dead()).toEqual([expect.stringMatching(/^message-from-the-future/)]);
    expect((await send(older, 9)).status).toBe(503);
    await bed.start(next.declared);
    await bed.clock.sleep(15_000);
    expect([dead(), bed.happened('fleet')]).toEqual([[], ['priced', 'priced']]);
    await expectLedgerToHold(next.declared, desk);
  });

  test('with a new optional field waits for a process that knows the field', async () => {
    const fleetWith = (fields: z.ZodRawShape) => {
      const fleet = contract('fleet', { commands: { Price: price.extend(fields) }, events: { Priced: price } });
      return {
        fleet,
        declared: service(fleet, [
          worker(fleet.Price, { run: (data) => (got.push(data), fleet.Priced(price.parse(data))) }),
        ]),
      };
    };
    const got: unknown[] = [];
    const next = fleetWith({ unit: z.string().optional() });
    const repricing = saga(contract('desk'), 'repricing', { input: price, id: 'itemId' }).step(next.fleet.Price, {
      data: (input) => ({ ...input, unit: 'day' }),
      done: next.fleet.Priced,
      mayStay: true,
      timeout: '1h',
    });
    const older = await bed.start(fleetWith({}).declared);
    await send(await bed.start(service(contract('desk'), [post('/repricings', repricing)])), 2, '/repricings');
    await bed.clock.sleep(30_000);
    expect([got, dead()]).toEqual([[], [expect.stringContaining('This release lacks its field unit.')]]);
    expect(bed.logged.filter((line) => line.includes('back in their queue'))).toEqual([]);
    await older.stop();
    await bed.start(next.declared);
    await bed.clock.sleep(15_000);
    expect([got, dead()]).toEqual([[expect.objectContaining({ unit: 'day' })], []]);
  });

  test('whose saga has ended without it stays a dead letter', async () => {
    const sagaDirectory = new SagaDirectory();
    const start = (declared: DeclaredService) => bed.start(declared, { ports: () => ({ sagaDirectory }) });
    const next = fleetOf('second', { command: 'second' });
    const older = await start(fleetOf('first').declared);
    const desk = await start(ordersOf(next, '1s'));
    await send(desk, 2, '/repricings');
    await bed.clock.sleep(3_000);
    await older.stop();
    await start(next.declared);
    await bed.clock.sleep(15_000);
    expect([dead().length, bed.happened('fleet')]).toEqual([1, []]);
  });

  test('on which a worker has failed stays a dead letter', async () => {
    const mail = contract('mail', { commands: { Send: price }, events: { Sent: price } });
    let calls = 0;
    const run = (): Promise<ReturnType<typeof mail.Sent>> =>
      Promise.reject(new Error(`call ${(calls += 1)} is refused`));
    const sending = saga(mail, 'sending', { input: price, id: 'itemId' }).step(mail.Send, {
      done: mail.Sent,
      timeout: '1h',
      mayStay: true,
    });
    const declared = service(mail, [worker(mail.Send, { run, retries: { attempts: 1 } }), post('/mails', sending)]);
    await send(await bed.start(declared), 1, '/mails');
    await bed.clock.sleep(1_000);
    await bed.start(declared);
    await bed.clock.sleep(60_000);
    expect([dead().length, calls]).toEqual([1, 1]);
  });
});

describe('writeOld', () => {
  const types = () => bed.stored('fleet').map(({ type, data }) => [type.slice(-2), data]);

  test('lets each of three releases follow the next one', async () => {
    for (const [cents, form] of (['reading', 'first', 'reading', 'second', 'reading'] as const).entries()) {
      const replica = await bed.start(fleetOf(form).declared);
      expect((await send(replica, cents + 1)).status).toBe(200);
      await bed.clock.sleep(1_000);
      expect(await pricesAt(replica)).toHaveLength(cents + 1);
      await replica.stop();
    }
    expect(types().map(([version]) => version)).toEqual(['v1', 'v1', 'v1', 'v2', 'v1']);
    expect([types()[0], bed.warnings]).toEqual([['v1', { itemId: 'i1', cents: 1 }], []]);
    await expectLedgerToHold(fleetOf('reading').declared);
  });

  test('refuses a value that the old version would lose', async () => {
    expect(await send(await bed.start(fleetOf('reading').declared), 700)).toMatchObject({
      status: 422,
      body: { detail: expect.stringContaining('cannot carry this value of unit') },
    });
    expect(types()).toEqual([]);
  });

  test('lets a reaction pass on a value that the next release has written', async () => {
    const units: string[] = [];
    const reaction = on(fleetOf('reading').fleet.Priced).run(({ unit }) => void units.push(unit));
    await bed.start(service(contract('mail'), [reaction]));
    const writer = await bed.start(fleetOf('second').declared);
    for (const cents of [1, 700]) await send(writer, cents);
    await bed.clock.sleep(1_000);
    expect(units).toEqual(['day', 'week']);
  });

  test('gets a warning if only the unwritten version marks a personal field', () => {
    const marked = price.extend({ unit: personal(z.string(), { subject: 'itemId' }) });
    const Priced = versions(withUnit).next(marked, (old) => old, { writeOld: (data) => data });
    expect((contract('fleet', { events: { Priced } }) as Contract).warnings).toEqual([
      expect.stringContaining('stored in clear'),
    ]);
  });

  test('lets sagas start beside a process that lacks the new version of their input', async () => {
    const desk = contract('desk');
    const deskOf = (input: unknown) =>
      service(desk, [post('/waits', saga(desk, 'waiting', { input: input as typeof price, id: 'itemId' }).wait('1s'))]);
    await bed.start(deskOf(FORMS.first));
    const newer = await bed.start(deskOf(FORMS.reading));
    const { status } = await bed.request(newer, 'POST /waits', { body: { itemId: 'i1', cents: 1, unit: 'day' } });
    await newer.stop();
    await bed.clock.sleep(3_000);
    expect([status, bed.stored('desk').at(-1)?.data]).toEqual([202, { outcome: 'confirmed' }]);
    await expectLedgerToHold(deskOf(FORMS.first));
  });

  test.each<[string, () => unknown]>([
    ['takes only the option', () => versions(price).next(withUnit, toUnit, { writesOld: toUnit } as never)],
    ['takes only the option', () => versions(price).next(withUnit, toUnit, toUnit as never)],
    ['follows one with writeOld', () => FORMS.reading.next(withUnit, (old) => old)],
  ])('is refused if a version %s', (message, declare) => expect(declare).toThrow(message));
});

describe('a release that lacks a step', () => {
  const job = z.object({ jobId: z.string() });
  const jobs = contract('jobs', { commands: { Notify: job, Retract: job }, events: { Notified: job, Retracted: job } });
  const base = saga(jobs, 'job', { input: job, id: 'jobId' });
  const workers = [worker(jobs.Notify, { run: jobs.Notified }), worker(jobs.Retract, { run: jobs.Retracted })];
  const jobsOf = (flow: typeof base) =>
    service(jobs, [
      ...workers,
      post('/jobs', flow),
      post('/jobs/{jobId}/cancel', flow.cancel),
      get('/jobs/{jobId}', flow),
    ]);
  const done = { done: jobs.Notified };
  const notified = base.step(jobs.Notify, { ...done, mayStay: true });
  const former = jobsOf(base.wait('1m'));

  async function runThenStop(flow: unknown): Promise<void> {
    const newer = await bed.start(jobsOf(flow as typeof base));
    for (const jobId of ['j1', 'j2']) await bed.request(newer, 'POST /jobs', { body: { jobId } });
    await bed.clock.sleep(3_000);
    await newer.stop();
  }

  test.each<[string, unknown]>([
    ['is done', notified.wait('1m')],
    ['was left out by its condition', base.step(jobs.Notify, { ...done, when: () => false, mayStay: true }).wait('1m')],
    [
      'is done for each item',
      base.step(jobs.Notify, { ...done, each: () => [1, 2], data: (input) => input, mayStay: true }).wait('1m'),
    ],
    ['is done beside a wait', base.wait('1m').step(jobs.Notify, { ...done, alongside: true, mayStay: true })],
  ])('starts, and ends the sagas, if that step %s', async (_, flow) => {
    await runThenStop(flow);
    const older = await bed.start(former);
    await bed.request(older, 'POST /jobs/j2/cancel', { body: {} });
    for (const path of ['/jobs/j1', '/sagas/job/j1', '/sagas/job'])
      expect((await bed.request(older, `GET ${path}`)).status).toBe(200);
    await bed.clock.sleep(60_000);
    const outcomes = await Promise.all(
      ['j1', 'j2'].map(async (id) => (await bed.request(older, `GET /jobs/${id}`)).body.outcome),
    );
    expect([outcomes, bed.warnings]).toEqual([['confirmed', 'cancelled'], []]);
    await expectLedgerToHold(former);
  });

  test('has a ledger that holds, though it does not know the answers to that step', async () => {
    await runThenStop(notified.wait('1m'));
    const bare = contract('jobs');
    const without = service(bare, [saga(bare, 'job', { input: job, id: 'jobId' }).wait('1m')]);
    await bed.start(without);
    await bed.clock.sleep(60_000);
    await expectLedgerToHold(without);
  });

  test.each<[string, unknown]>([
    ['is still ahead', base.wait('1m').step(jobs.Notify, { ...done, mayStay: true })],
    ['may have to be undone', notified.undo(jobs.Retract, { done: jobs.Retracted }).wait('1m')],
    [
      'may come in another round',
      base.repeat('again', (round) => round.step(jobs.Notify, { ...done, mayStay: true }).wait('1m'), {
        atMost: 3,
        until: () => false,
      }),
    ],
  ])('is refused if that step %s', async (_, flow) => {
    await runThenStop(flow);
    await expect(bed.start(former)).rejects.toThrow('2 sagas of job have not ended, and may need the step notify');
  });
});
