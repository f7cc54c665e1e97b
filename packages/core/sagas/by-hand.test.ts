import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { check } from '@tradewind/upkeep/ledger/check.ts';
import { formatCheckResult } from '@tradewind/upkeep/ledger/format.ts';
import { memorySources } from '@tradewind/upkeep/ledger/memory/sources.ts';
import {
  contract,
  handler,
  invariant,
  personal,
  post,
  Refusal,
  RetryAfter,
  saga,
  service,
  system,
  versions,
  worker,
  z,
} from 'tradewind';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';
import type { ArchivedLetter } from '../commands/dead-letters/schemas.ts';
import { SagaDirectory } from '../parts/runtime/saga-directory.ts';
import type { DeclaredService } from '../services/service.ts';
import { assembleSystem } from '../systems/system.ts';
import { fetchLastErrors } from './inspection/last-errors.ts';
import { listSchema, storySchema } from './inspection/schemas.ts';
import type { Saga } from './saga.ts';

const job = z.object({ jobId: z.string() });
const charged = job.extend({ chargeId: z.string(), note: z.string().optional() });
const bank = contract('bank', {
  commands: { Hold: job, Free: job, Charge: job, Void: job, Bill: charged, Stamp: job },
  events: { Held: job, Freed: job, Charged: charged, Declined: job, Voided: job, Billed: charged, Signed: job },
});
const jobs = contract('jobs', {});

/** The calls that have had an effect, and what the provider does before each. */
let made: string[];
let before: Partial<Record<string, (key: string) => unknown>>;
const call = async <Event>(name: string, key: string, event: Event) => (
  await before[name]?.(key),
  made.push(name),
  event
);
const fail = () => Promise.reject(new Error('the provider answered 400'));

/** A call that keeps failing leaves a dead letter. */
const retries = { attempts: 8 };
const bankService = service(bank, [
  worker(bank.Hold, { retries, run: (data, { key }) => call('hold', key, bank.Held(data)) }),
  worker(bank.Free, { run: (data, { key }) => call('free', key, bank.Freed(data)) }),
  worker(bank.Charge, {
    retries,
    run: (data, { key }) => call('charge', key, bank.Charged({ ...data, chargeId: 'real' })),
  }),
  worker(bank.Void, { retries, run: (data, { key }) => call('void', key, bank.Voided(data)) }),
  worker(bank.Bill, { run: (data, { key }) => call(`bill ${data.chargeId}`, key, bank.Billed(data)) }),
  handler([bank.Stamp], {
    create:
      () =>
      (_, { inbox }) =>
        call('stamp', inbox.messageId, undefined),
  }),
]);

const begin = (name = 'job') => saga(jobs, name, { input: job, id: 'jobId' });
const CHARGE = { done: bank.Charged, rejected: bank.Declined, attempts: Infinity };
const charging = begin()
  .step(bank.Hold, { done: bank.Held })
  .undo(bank.Free, { done: bank.Freed })
  .step(bank.Charge, CHARGE)
  .undo(bank.Void, { done: bank.Voided });
const waiting = charging.wait('30d');
const billing = charging
  .step(bank.Bill, { data: (_, { Charged }) => Charged!, done: bank.Billed, mayStay: true })
  .wait('30d');

const everyChargeIsVoided = invariant('a charge is voided', {
  from: [bank],
  key: 'jobId',
  initial: 0,
  on: { Charged: (open) => open + 1, Voided: (open) => open - 1 },
  holds: (open) => open === 0,
});

let bed: SystemTestBed;
let api: Replica;
let banks: Replica;
let services: DeclaredService[];
beforeEach(() => void ([bed, made, before] = [new SystemTestBed(), [], {}]));
afterEach(() => bed.stop());

/** Starts the services, together as in one process unless `isApart`, and then the job j1. */
async function start(declared: object, isApart = false) {
  const sagaDirectory = isApart ? undefined : new SagaDirectory();
  services = [bankService, service(jobs, [post('/jobs', declared as Saga)] as never)];
  banks = await bed.start(bankService, { ports: () => ({ sagaDirectory }) });
  api = await bed.start(services[1]!, { ports: () => ({ sagaDirectory }) });
  await bed.request(api, 'POST /jobs', { body: { jobId: 'j1' } });
  await pass(1);
}
const pass = (seconds: number) => bed.clock.sleep(seconds * 1_000);
const story = async () => storySchema.parse((await bed.request(api, 'GET /sagas/job/j1')).body);
const cancel = () => bed.request(api, 'POST /sagas/job/cancellations', { body: { ids: ['j1'], dryRun: false } });
const skip = (step: string, reason = 'done by hand') =>
  bed.request(api, 'POST /sagas/job/j1/skip', { body: { step, reason } });
const answer = (step: string, data: object, event?: string) =>
  bed.request(api, 'POST /sagas/job/j1/answer', { body: { step, reason: 'done by hand', event, data } });
const letters = (queue: string) => banks.ports.tasks!.deadLetters(`bank.${queue}`, 100);
const archive = async (query = '') =>
  (await bed.request(banks, `GET /dead-letters/bank/archive${query}`)).body as {
    letters: ArchivedLetter[];
    nextCursor?: string;
  };
const report = async (step: string) =>
  (await bed.request(banks, `GET /dead-letters/bank/command?id=jobs.job:${step}:0:j1`)).body;

async function ledger(...invariants: (typeof everyChargeIsVoided)[]) {
  await pass(1);
  const all = assembleSystem(system('jobs', { services, invariants }), services);
  return check(all, memorySources(all, bed.memory, bed.clock), { now: Infinity });
}
async function expectAtRest() {
  expect(await ledger()).toMatchObject({ holds: true, inFlight: 0, parkedRecords: [] });
}

test("an undo that waits for its failing step says that the error is the step's", async () => {
  before = { charge: fail };
  await start(
    begin()
      .step(bank.Charge, { ...CHARGE, attempts: 1 })
      .undo(bank.Void, { done: bank.Voided }),
  );
  await pass(180);
  const get = async (path: string) => (await bed.request(banks, `GET ${path}`)).body;
  expect(await fetchLastErrors(await story(), get)).toMatchObject([
    { step: 'charge', error: 'the provider answered 400', isOfStep: true },
  ]);
});

describe('a skip', () => {
  test('ends an undo that fails for good, lets the earlier undos run, and no dead letter does it again', async () => {
    before = { void: fail };
    await start(waiting);
    await cancel();
    await pass(60);
    expect((await story()).needsOperator).toBeUndefined();
    await pass(120);
    expect(await story()).toMatchObject({ state: 'compensating', needsOperator: { step: 'void' } });
    const listed = listSchema.parse((await bed.request(api, 'GET /sagas/job?needsOperator=true')).body);
    expect(listed).toMatchObject({
      needOperator: 1,
      sagas: [{ waits: [{ command: { service: 'bank', id: 'jobs.job:void:0:j1' } }] }],
    });
    expect(await report('void')).toMatchObject({ failure: { error: 'the provider answered 400' } });
    expect(await api.metrics.metrics()).toContain('sagas_overdue{step="void",queue="bank.void"} 1');
    expect(await banks.metrics.metrics()).toContain(
      '{queue="bank.void",error="attempt 8 of 8 failed: the provider answered 400"}',
    );

    expect((await skip('void')).status).toBe(200);
    await pass(1);
    before = {};
    expect(await banks.ports.tasks!.redrive('bank.void')).toBe(1);
    await pass(60);
    expect(made).toEqual(['hold', 'charge', 'free']);
    expect(await story()).toMatchObject({
      state: 'cancelled',
      byHand: [{ step: 'void', action: 'skipped', by: 'operator:olga', reason: 'done by hand' }],
    });
    expect((await bed.request(api, 'GET /sagas/job?needsOperator=true')).body).toMatchObject({
      needOperator: 0,
      sagas: [],
    });
    await expectAtRest();
    expect(formatCheckResult(await ledger(everyChargeIsVoided))).toMatch(
      /j1: .*\(operator:olga has skipped void: done by hand\)[^]*By hand: j1/,
    );
  });

  test('ends an undo that was refused, and a repeated request ends nothing else', async () => {
    before = { void: () => Promise.reject(new Refusal('too-late', 'It is settled.')) };
    await start(waiting);
    await cancel();
    await pass(1);
    expect(await story()).toMatchObject({ state: 'compensation-failed', needsOperator: { step: 'void' } });
    const statuses = [await skip('free'), await skip('void'), await skip('void'), await skip('void', 'another reason')];
    expect(statuses.map(({ status }) => status)).toEqual([409, 200, 200, 409]);
    await expectAtRest();
    expect(made).toEqual(['hold', 'charge', 'free']);
  });

  test('lets a call that still runs end, and its undo waits for it', async () => {
    before = { charge: () => pass(20) };
    await start(waiting);
    await skip('charge');
    await cancel();
    await pass(90);
    expect(made).toEqual(['hold', 'charge', 'void', 'free']);
    expect(await ledger(everyChargeIsVoided)).toMatchObject({ holds: true, inFlight: 0, parkedRecords: [] });
  });

  test('whose notice an older process could not read is taken up by this one', async () => {
    before = { charge: fail };
    await start(waiting);
    await banks.stop();
    const older = await api.ports.tasks!.consume('bank.charge', { prefetch: 1 }, async ({ envelope }) => ({
      type: 'dead',
      reason: envelope.type.includes('engine') ? `message-type-unknown: ${envelope.type}` : 'it fails',
    }));
    await skip('charge');
    await pass(5);
    await older.stop();
    banks = await bed.start(bankService);
    await pass(5);
    expect(await report('charge')).toMatchObject({ superseded: 'withdrawn' });
    await expectAtRest();
  });

  test('withdraws the command of a hand-written handler', async () => {
    before = { stamp: fail };
    await start(begin().step(bank.Stamp, { done: bank.Signed, attempts: Infinity, mayStay: true }).wait('30d'));
    await pass(40);
    expect(await banks.ports.store!.listBacklog('bank.stamp', undefined, 9)).toHaveLength(1);
    await skip('stamp');
    await pass(1);
    before = {};
    await pass(40);
    expect(made).toEqual([]);
    await expectAtRest();
  });

  const toBill = (answers: { Charged?: z.infer<typeof charged> | undefined }) => answers.Charged!;
  const BILL = { done: bank.Billed };
  test.each<[string, object, string]>([
    ['a later step', billing, 'step bill'],
    [
      'a function that a step calls',
      charging.step(bank.Bill, { data: (_, all) => toBill(all), ...BILL, mayStay: true }),
      'step bill',
    ],
    [
      'a step that does so only for some later answers',
      charging.waitFor(bank.Signed, { key: 'jobId' }).step(bank.Bill, {
        data: (input, all) => (all.Signed?.jobId === 'j1' ? all.Charged! : { ...input, chargeId: '' }),
        ...BILL,
        mayStay: true,
      }),
      'step bill',
    ],
    ['a condition', charging.wait('1s', { when: bank.Charged }), 'step wait'],
    [
      'its undo',
      begin()
        .step(bank.Charge, CHARGE)
        .undo(bank.Void, { data: (input, { Charged }) => Charged ?? input, done: bank.Voided }),
      'undo void',
    ],
  ])('is refused if %s reads the answer', async (_, declared, reader) => {
    before = { charge: fail };
    await start(declared);
    const { status, body } = await skip('charge');
    expect([status, body['code']]).toEqual([409, 'saga-step-not-skippable']);
    expect(body['detail']).toMatch(new RegExp(`^The ${reader} reads Charged.*sagas answer.*jobId, chargeId`));
    expect((await story()).steps).toEqual(['charge']);
  });

  test('ends one of two parallel steps, one item of a list, a wait for an event, and a wait for a time', async () => {
    before = { charge: fail, free: (key) => key.includes('free.1') && fail() };
    await start(
      begin()
        .step(bank.Hold, { done: bank.Held, mayStay: true })
        .step(bank.Charge, { ...CHARGE, alongside: true, mayStay: true })
        .step(bank.Free, { each: () => ['a', 'b', 'c'], data: (input) => input, done: bank.Freed, mayStay: true })
        .waitFor(bank.Signed, { key: 'jobId' })
        .wait('30d'),
    );
    for (const expected of [
      { step: 'charge' },
      { step: 'free.1', item: 'b' },
      { step: 'signed' },
      { step: 'wait', answers: [] },
    ]) {
      expect((await story()).mendable).toMatchObject([expected]);
      expect((await skip(expected.step)).status).toBe(200);
      await pass(1);
    }
    expect([(await story()).state, made]).toEqual(['confirmed', ['hold', 'free', 'free']]);
    await pass(30);
    await expectAtRest();
  });

  test("of a child's step is done in the child, and the parent says so", async () => {
    before = { charge: fail };
    await start(begin().child(begin('part').step(bank.Charge, { ...CHARGE, mayStay: true })));
    expect((await skip('part')).body['detail']).toMatch(/waits for the part j1\. Skip or answer/);
    await bed.request(api, 'POST /sagas/part/j1/skip', { body: { step: 'charge', reason: 'not needed' } });
    await pass(30);
    expect((await story()).state).toBe('confirmed');
    await expectAtRest();
  });

  test('is refused with the error of a next step whose code throws, and that saga needs an operator', async () => {
    const data = () => JSON.parse('no JSON') as never;
    await start(begin().wait('5s').step(bank.Hold, { data, done: bank.Held, mayStay: true }));
    await pass(130);
    expect(await story()).toMatchObject({ state: 'running', needsOperator: { step: 'wait' } });
    expect((await skip('wait')).body['detail']).toMatch(/^Nothing has changed.*no JSON/);
  });

  test('needs an operator, a reason, and a saga', async () => {
    await start(waiting);
    const body = { step: 'wait', reason: 'why' };
    const refused = await Promise.all([
      bed.request(api, 'POST /sagas/job/j1/skip', { body, caller: 'customer:ada' }),
      bed.request(api, 'POST /sagas/job/j1/answer', { body: { ...body, data: {} }, caller: 'customer:ada' }),
      bed.request(banks, 'GET /dead-letters/bank/archive', { caller: 'customer:ada' }),
      bed.request(banks, 'POST /dead-letters/bank/archive', {
        body: { queue: 'bank.void', all: true, reason: 'why' },
        caller: 'customer:ada',
      }),
      skip('wait', ' '),
      bed.request(api, 'POST /sagas/job/j2/skip', { body }),
    ]);
    expect(refused.map(({ body: { code } }) => code)).toEqual([
      ...Array<string>(4).fill('forbidden'),
      'request-invalid',
      'saga-unknown',
    ]);
    expect((await story()).steps).toEqual(['wait']);
  });
});

describe('an answer by hand', () => {
  test('must fit its contract, reaches later steps, and is undone without a call of the step', async () => {
    before = { charge: fail };
    await start(billing);
    const wrong = [
      await answer('charge', { jobId: 'j1' }),
      await answer('charge', { jobId: 'j1', chargeId: 'c', nte: '' }),
      await answer('charge', { jobId: 'j1' }, 'Voided'),
    ];
    expect(wrong.map(({ status, body }) => `${status} ${String(body['detail'])}`)).toEqual([
      expect.stringMatching(/^422 .*chargeId: /),
      expect.stringMatching(/^422 .*nte: there is no such field/),
      expect.stringMatching(/^422 .*Charged \(done\), Declined \(rejected\)/),
    ]);
    await answer('charge', { jobId: 'j1', chargeId: 'c7' });
    await pass(1);
    before = {};
    await cancel();
    await pass(40);
    expect(made).toEqual(['hold', 'bill c7', 'void', 'free']);
    await expectAtRest();
  });

  test('that is a rejection cancels the saga, although the undo overtakes the withdrawal', async () => {
    // The retry is due after the undo has come, and before the withdrawal.
    before = { charge: () => Promise.reject(new RetryAfter('3s')) };
    await start(billing);
    await banks.stop();
    await answer('charge', { jobId: 'j1' }, 'Declined');
    await pass(1);
    before = {};
    const slowly: NonNullable<Parameters<typeof bed.start>[1]>['ports'] = ({ tasks }) => ({
      tasks: {
        ...tasks!,
        consume: (queue, options, handle) =>
          tasks!.consume(queue, options, async (each) => (queue === 'bank.charge' && (await pass(2)), handle(each))),
      },
    });
    banks = await bed.start(bankService, { ports: slowly });
    await pass(40);
    expect(await story()).toMatchObject({
      state: 'cancelled',
      reason: 'charge-rejected',
      byHand: [{ step: 'charge' }],
    });
    expect(made).toEqual(['hold', 'free']);
    await expectAtRest();
  });

  test('has its personal values sealed', async () => {
    const signature = job.extend({ name: personal(z.string(), { subject: 'jobId' }) });
    const { Countersigned } = contract('notary', { events: { Countersigned: signature } });
    await start(begin().waitFor(Countersigned, { key: 'jobId' }));
    expect(JSON.stringify((await answer('countersigned', { jobId: 'j1', name: 'Ada Quinn' })).body)).toContain(
      'Ada Quinn',
    );
    expect(JSON.stringify(bed.stored('jobs'))).not.toContain('Quinn');
  });

  test('is stored in the version that is still written', async () => {
    const next = versions(job).next(job.extend({ ink: z.string() }), (old) => ({ ...old, ink: 'blue' }), {
      writeOld: ({ jobId }) => ({ jobId }),
    });
    await start(begin().waitFor(contract('notary', { events: { Inked: next } }).events.Inked, { key: 'jobId' }));
    expect((await answer('inked', { jobId: 'j1', ink: 'red' })).status).toBe(422);
    expect(JSON.stringify((await answer('inked', { jobId: 'j1', ink: 'blue' })).body)).toContain('notary.inked.v1');
  });

  test('to a wait must name its saga', async () => {
    await start(begin().waitFor(bank.Signed, { key: 'jobId' }));
    expect((await answer('signed', { jobId: 'j2' })).body['detail']).toContain('must be j1');
    expect((await answer('signed', { jobId: 'j1' })).body['state']).toBe('confirmed');
  });
});

describe('a dead letter', () => {
  async function failForAWhile(isApart: boolean) {
    before = { charge: fail };
    await start(waiting, isApart);
    await pass(29);
    await bed.clock.until(async () => (await letters('charge')).length > 0, 60_000);
    expect(await report('charge')).not.toHaveProperty('superseded');
    before = {};
    await pass(120);
  }

  test('whose step has since succeeded is marked, and archived once its saga has ended', async () => {
    await failForAWhile(false);
    const { length: count } = await letters('charge');
    expect(count).toBeGreaterThan(0);
    expect(await report('charge')).toMatchObject({
      superseded: 'answered',
      saga: { name: 'job', id: 'j1', hasEnded: false },
    });
    await skip('wait');
    await pass(40);
    expect(await letters('charge')).toEqual([]);
    expect((await archive()).letters.map(({ archived }) => archived.by)).toEqual(Array<string>(count).fill('system'));
    expect((await ledger()).byHand?.count).toBe(1);
  });

  test('is archived by its receipt alone where the saga runs apart', async () => {
    await failForAWhile(true);
    expect(await letters('charge')).toEqual([]);
    expect((await archive()).letters[0]).toMatchObject({
      queue: 'bank.charge',
      error: 'attempt 8 of 8 failed: the provider answered 400',
    });
    await cancel();
    await expectAtRest();
    expect(made).toEqual(['hold', 'charge', 'void', 'free']);
  });

  test('that was never answered stays until an operator archives it, and the ledger names who and why', async () => {
    before = { hold: fail };
    await start(begin().step(bank.Hold, { done: bank.Held, attempts: 3 }).undo(bank.Free, { done: bank.Freed }));
    await pass(150);
    const found = await letters('hold');
    expect([(await story()).state, found.length]).toEqual(['compensating', 1]);
    // A relay may publish a message more than once.
    await banks.ports.tasks!.publish([found[0]!]);
    await pass(60);
    await banks.ports.tasks!.publish([found[0]!]);
    await pass(60);
    const ids = (await letters('hold')).map(({ id }) => id);
    const post = async (body: object) =>
      (
        await bed.request(banks, 'POST /dead-letters/bank/archive', {
          body: { queue: 'bank.hold', reason: 'too late', ...body },
        })
      ).body;
    expect(await post({})).toMatchObject({ code: 'request-invalid' });
    expect(await post({ all: true, queue: 'jobs.hold' })).toMatchObject({ code: 'dead-letter-queue-unknown' });
    expect(await post({ ids: [ids[0], 'none'] })).toMatchObject({ archived: 1 });
    expect(await post({ all: true })).toMatchObject({ archived: 2, complete: true });
    expect(await banks.ports.tasks!.redrive('bank.hold')).toBe(0);
    const first = await archive('?limit=2');
    const all = [...first.letters, ...(await archive(`?cursor=${first.nextCursor}`)).letters];
    expect(all.map(({ id }) => id)).toEqual(ids.toReversed());
    expect((await ledger()).byHand).toMatchObject({
      count: 3,
      latest: Array(3).fill({ subject: 'j1', by: 'operator:olga', reason: 'too late' }),
    });
  });
});
