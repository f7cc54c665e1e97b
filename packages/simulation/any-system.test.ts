import { expect, test } from '@jest/globals';
import { aggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { get } from '@tradewind/core/http/route.ts';
import { port } from '@tradewind/core/parts/port.ts';
import { settings } from '@tradewind/core/parts/settings.ts';
import { route } from '@tradewind/core/routes/own-route.ts';
import { post } from '@tradewind/core/routes/post.ts';
import { saga } from '@tradewind/core/sagas/saga.ts';
import { service } from '@tradewind/core/services/service.ts';
import { assembleSystem, system } from '@tradewind/core/systems/system.ts';
import { workload, type WorkloadDefinition } from '@tradewind/core/systems/workload.ts';
import { worker } from '@tradewind/core/workers/worker.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { audit } from '@tradewind/upkeep/ledger/audit.ts';
import { Breaches } from '@tradewind/upkeep/ledger/breaches.ts';
import { z } from 'zod';
import type { Fault } from './plan/faults.ts';
import { createPlan } from './plan/plan.ts';
import { runSimulation } from './run-simulation.ts';
import { toSimulated } from './simulated-system.ts';
import { tellStory } from './story/story.ts';

const loan = z.object({ loanId: z.string() });
const desk = contract('desk', { commands: { Return: loan }, events: { Returned: loan } });
const loans = contract('loans', {
  commands: { Remind: loan, Retract: loan },
  events: { Reminded: loan, Retracted: loan, RetractionRefused: loan, Lost: loan },
});

class MailDown extends Error {}
const mailSettings = settings({ GREETING: z.string().default('Hello') });
const mail = port('mail', {
  uses: [mailSettings],
  open: (): { letters: { send(to: string): Promise<number> }; sent: string[] } => {
    throw new Error('the simulation opens no real adapter');
  },
  simulate({ durable, use }) {
    const sent = durable((): string[] => []);
    // This method is not declared `async`, and it is on a nested object rather than on the adapter itself.
    const letters = { send: (to: string) => Promise.resolve(sent.push(`${use(mailSettings).GREETING} ${to}`)) };
    return { letters, sent };
  },
  errors: { refused: () => new MailDown('refused'), lost: () => new MailDown('lost') },
});

/** A sample system of book loans: a borrower is reminded after 14 days, and the book is lost after 30 more. */
function library({ retracts = true, name = 'loan', hasBrokenRead = false } = {}) {
  const remind = worker(loans.Remind, {
    uses: [mail],
    async run(data, { use }) {
      await use(mail).letters.send(data.loanId);
      return loans.Reminded(data);
    },
  });
  const retract = worker(loans.Retract, {
    run: (data) => (retracts ? loans.Retracted : loans.RetractionRefused)(data),
  });
  const lending = saga(loans, name, {
    ...(name !== 'loan' && { formerly: 'loan' }),
    input: loan,
    id: 'loanId',
    cancelled: loans.Lost,
  })
    .wait('14d')
    .step(loans.Remind, { done: loans.Reminded })
    .undo(loans.Retract, { done: loans.Retracted, rejected: loans.RetractionRefused })
    .waitFor(desk.Returned, { key: 'loanId', timeout: '30d' });
  const book = aggregate(desk, 'book', { id: 'loanId', initial: {}, decide: { Return: desk.Returned }, evolve: {} });
  const broken = route('POST', '/books/{loanId}', {
    uses: [book],
    answers: { 202: null },
    write: ({ params }) => desk.Return(params),
    answer: () => ({ status: 202 }),
    read: () => Promise.reject(new TypeError('a bug in read')),
  });
  const services = [
    service(desk, [book, post('/returns', desk.Return), ...(hasBrokenRead ? [broken] : [])]),
    service(loans, [remind, retract, lending, post('/loans', lending), get('/loans/{id}', lending)]),
  ];
  return assembleSystem(system('library', { services }), services);
}

const borrow: WorkloadDefinition['visits'] = { reader: ({ id, post }) => post('/loans', { loanId: id }) };

async function play(definition: WorkloadDefinition, faults: Fault[] = [], declared = library()) {
  const simulated = toSimulated(declared, workload({ count: 1, ...definition }));
  const plan = { ...createPlan(1, simulated), replicas: { desk: 1, loans: 1, gateway: 1 }, faults };
  const outcome = await runSimulation(plan, simulated, { traced: true });
  const story = tellStory(simulated, outcome.moments ?? [], { withReads: true, locate: () => undefined });
  return { ...outcome, story: story.map(({ text }) => text) };
}

test('time jumps over the waits and timeouts of a saga, and the story says so', async () => {
  const { breaches, seen, story } = await play({ visits: borrow });
  expect(breaches).toEqual([]);
  expect(seen).toMatchObject({ 'POST /loans 202': 1, 'loans.Reminded': 1, 'loans.Lost': 1, 'desk.Returned': 0 });
  expect(story.filter((line) => line.endsWith(' pass'))).toEqual(['14 d pass', '30 d pass']);
});

test('a read that fails after its write breaks an invariant, although its caller gets an answer', async () => {
  const visits: WorkloadDefinition['visits'] = { reader: ({ id, send }) => send('POST', `/books/${id}`) };
  const { breaches, seen } = await play({ visits }, [], library({ hasBrokenRead: true }));
  expect(seen).toMatchObject({ 'POST /books/{loanId} 202': 1 });
  expect(breaches).toMatchObject([{ invariant: 'no-internal-error', detail: 'a bug in read' }]);
});

test('time jumps over the waits of a renamed saga too', async () => {
  expect((await play({ visits: borrow }, [], library({ name: 'lending' }))).breaches).toEqual([]);
});

test('time jumps to the end of the sleep of a visit, and no further', async () => {
  const { breaches, seen } = await play({
    visits: {
      async reader({ id, post, sleep }) {
        await post('/loans', { loanId: id });
        await sleep('20d');
        await post('/returns', { loanId: id });
      },
    },
  });
  expect(breaches).toEqual([]);
  expect(seen).toMatchObject({ 'loans.Reminded': 1, 'desk.Returned': 1, 'loans.Lost': 0 });
});

test('a visit that polls holds up no jump, and one that never ends is named', async () => {
  const poll = (isDone: (status: string) => boolean): WorkloadDefinition['visits'] => ({
    async reader({ id, post, get, sleep }) {
      await post('/loans', { loanId: id });
      while (!isDone((await get(`/loans/${id}`)).body.status)) await sleep('4s');
    },
  });
  expect((await play({ visits: poll((status) => status === 'ended') })).breaches).toEqual([]);
  expect((await play({ visits: poll(() => false) })).breaches).toMatchObject([
    {
      invariant: 'comes-to-rest',
      detail: expect.stringMatching(/^the run reaches its limit .*; (reader-1 still sleeps|a user still waits)/),
    },
  ]);
}, 60_000);

test('a story tells each stored event, after its own request', async () => {
  const { story } = await play({
    visits: {
      reader: async ({ post }) => [await post('/returns', { loanId: 'a' }), await post('/returns', { loanId: 'a' })],
    },
  });
  const once = ["POST /returns { loanId: 'a' } → 200", 'a: Returned'];
  expect(story).toEqual([...once, ...once]);
});

test('a compensation that keeps failing leaves the system restless, and is named', async () => {
  const { breaches } = await play({ visits: borrow }, [], library({ retracts: false }));
  expect(breaches).toMatchObject([
    { invariant: 'comes-to-rest', detail: expect.stringMatching(/^retract of loan reader-1 has failed/) },
  ]);
  const ignoring = { visits: borrow, ignore: ['comes-to-rest'], checks: { never: () => false } };
  expect((await play(ignoring, [], library({ retracts: false }))).breaches).toMatchObject([{ invariant: 'never' }]);
});

test('a check sees the state of a port, with the settings of the workload, and its sentence is the finding', async () => {
  const checks: WorkloadDefinition['checks'] = { 'no mail is sent': ({ use }) => use(mail).sent.join() || true };
  const { breaches } = await play({ visits: borrow, checks, settings: { GREETING: 'Dear' } });
  expect(breaches).toMatchObject([{ says: 'no mail is sent', detail: 'Dear reader-1' }]);
  expect((await play({ visits: borrow, checks, ignore: ['no mail is sent'] })).breaches).toEqual([]);
});

test('what must always hold is checked after each call of a port, also if it holds again at the end', async () => {
  const late = Date.parse('2026-02-01');
  const always: WorkloadDefinition['always'] = {
    'no early mail': ({ use, now }) => now() > late || use(mail).sent.length === 0,
  };
  expect((await play({ visits: borrow, checks: always })).breaches).toEqual([]);
  expect((await play({ visits: borrow, always })).breaches).toMatchObject([{ says: 'no early mail' }]);
});

test('the ledger checks what always holds during the run too', async () => {
  const declared = library();
  let checks = 0;
  const firstOnly = audit({
    from: [],
    begin: () => ({
      findings() {
        const breaches = new Breaches();
        if ((checks += 1) === 1) breaches.add('a row', 'is wrong for a while');
        return [{ name: 'right', says: 'it is right', kind: 'always', judged: 1, of: 'rows', inFlight: 0, breaches }];
      },
    }),
  });
  const { breaches } = await play({ visits: borrow }, [], { ...declared, invariants: [firstOnly] });
  expect([checks, breaches]).toMatchObject([2, [{ invariant: 'right', subject: 'a row' }]]);
  const atRestOnly = audit({
    from: [],
    begin: () => ({ findings: () => ((checks += 1) === 3 ? JSON.parse('') : []) }),
  });
  expect((await play({ visits: borrow }, [], { ...declared, invariants: [atRestOnly] })).breaches).toEqual([]);
});

test('a port stays away for days, and its dead letters are redriven when it is back', async () => {
  const away: Fault = { kind: 'away', at: 0, absentee: 'port:mail', awayMs: 15 * 86_400_000 };
  const { breaches, story } = await play({ visits: borrow }, [away]);
  expect(breaches).toEqual([]);
  expect(story).toEqual(expect.arrayContaining(['mail goes away for 15 d', 'mail is back']));
  const sentAt = story.findIndex((line) => line.startsWith('mail.letters.send'));
  expect(sentAt).toBeGreaterThan(story.findIndex((line) => line.includes('sends Remind')));
});

test('a service stays away for days, and its users wait for it', async () => {
  const waitedMs: number[] = [];
  const visits: WorkloadDefinition['visits'] = {
    async reader({ id, post, now, sleep }) {
      await sleep(1_000);
      const askedAt = now();
      await post('/returns', { loanId: id });
      waitedMs.push(now() - askedAt);
    },
  };
  const { breaches, story } = await play({ visits }, [
    { kind: 'away', at: 0, absentee: 'desk', awayMs: 2 * 86_400_000 },
  ]);
  expect([breaches, Math.round(waitedMs[0]! / 86_400_000)]).toEqual([[], 2]);
  expect(story).toContain('2 d pass');
});

test('a fault can wait for a deadline, days later', async () => {
  const replica = { service: 'loans', index: 0 };
  const crash = {
    kind: 'crash',
    replica,
    calls: 1,
    operation: 'store:loans.append',
    after: false,
    silent: false,
    downMs: 50,
  } as const;
  const { breaches, story } = await play({ visits: borrow }, [{ ...crash, at: 6_500, afterDeadlineMs: -10 }]);
  expect(breaches).toEqual([]);
  expect(story[story.indexOf('14 d pass') + 1]).toMatch(/^loans crashes before a commit/);
});

test('a visit that sleeps as long as a timeout often wakes within milliseconds of it', async () => {
  const lateMs: number[] = [];
  const visits: WorkloadDefinition['visits'] = {
    async reader({ id, post, now, sleep }) {
      await post('/loans', { loanId: id });
      const until = now() + 14 * 86_400_000;
      await sleep('14d');
      lateMs.push(now() - until);
    },
  };
  await play({ visits, count: 20 });
  // The wait begins a few milliseconds after the answer. By chance alone, two of twenty would wake within 100 ms.
  expect(lateMs.filter((ms) => ms < 100).length).toBeGreaterThanOrEqual(7);
});

test('each seed plays its own mix of visits and faults', () => {
  const visits = { a: borrow['reader']!, b: borrow['reader']!, c: borrow['reader']! };
  const simulated = toSimulated(library(), workload({ visits, count: 30 }));
  const plans = Array.from({ length: 100 }, (_, seed) => createPlan(seed, simulated));
  const names = plans.map(({ steps }) => new Set(steps.map((step) => Reflect.get(step, 'name'))).size);
  expect(new Set(names)).toEqual(new Set([1, 2, 3]));
  const crashes = plans.map(({ faults }) => faults.filter(({ kind }) => kind === 'crash').length);
  expect([Math.min(...crashes), Math.max(...crashes) > 10]).toEqual([0, true]);
  const absences = plans.map(({ faults }) => faults.filter(({ kind }) => kind === 'away').length);
  expect(new Set(absences)).toEqual(new Set([0, 1]));
});

test('a workload chooses its first day, and its checks read the clock', async () => {
  const days: string[] = [];
  const note = (now: number) => days.push(new Date(now).toISOString().slice(0, 10)) > 0;
  const { breaches } = await play({
    begins: '2028-02-28',
    visits: { reader: ({ id, post, now }) => post('/loans', { loanId: id }).then(() => note(now())) },
    checks: { 'time has passed': ({ now }) => note(now()) },
  });
  expect({ breaches, days }).toEqual({ breaches: [], days: ['2028-02-28', '2028-04-12'] });
});

test.each(['tomorrow', '2026-02-30', '2026-03-28T12:00:00', '1969-12-31'])(
  'a workload cannot begin at %s',
  (begins) => {
    expect(() => workload({ visits: borrow, begins })).toThrow('"begins" of a workload must be a date');
  },
);

test('a visit that throws is a breach, and so is a set-up that is refused', async () => {
  const visits = { reader: () => Promise.reject(new Error('not as promised')) };
  expect((await play({ visits })).breaches).toEqual([
    { invariant: 'visits-succeed', subject: 'reader-1', detail: 'not as promised' },
  ]);
  expect((await play({ visits: borrow, setUp: ({ post }) => post('/returns', { loanId: 7 }) })).breaches).toMatchObject(
    [
      {
        invariant: 'the-set-up-works',
        detail: expect.stringMatching(/^POST \/returns is answered with 422: \/body\/loanId/),
      },
    ],
  );
});

test("a port of the system's own is refused and loses answers, with the errors that it declares", async () => {
  const sending = worker(desk.Return, {
    uses: [mail],
    async run(data, { use }) {
      const send = () =>
        use(mail)
          .letters.send(data.loanId)
          .then(
            () => 'sent',
            (error: Error) => error instanceof MailDown && error.message,
          );
      outcomes.push(await send(), await send());
      return desk.Returned(data);
    },
  });
  const outcomes: unknown[] = [];
  const lean = contract('loans', {});
  const returning = saga(lean, 'loan', { input: loan, id: 'loanId' }).step(desk.Return, {
    done: desk.Returned,
    mayStay: true,
  });
  const services = [service(desk, [sending]), service(lean, [returning, post('/loans', returning)])];
  const declared = assembleSystem(system('library', { services }), services);
  const checks: WorkloadDefinition['checks'] = { sent: ({ use }) => `${use(mail).sent.length} sent` };
  const run = async (fault: Fault) => [
    (await play({ visits: borrow, checks }, [fault], declared)).breaches[0]?.detail,
    ...outcomes.splice(0),
  ];
  expect(await run({ at: 0, kind: 'lost-answers', target: 'port:mail', every: 2, ms: 8_000 })).toEqual([
    '2 sent',
    'sent',
    'lost',
  ]);
  // Only its first call reveals that the method is asynchronous. That call has taken effect, so it is not refused.
  expect(await run({ at: 0, kind: 'outage', target: 'port:mail', ms: 8_000 })).toEqual(['1 sent', 'lost', 'refused']);
});

test.each([1, 2, 3, 4])(
  'seed %i of a workload that is made from the routes breaks nothing, and replays',
  async (seed) => {
    const simulated = toSimulated(library(), undefined);
    const plan = createPlan(seed, simulated);
    const { breaches, seen = {}, hash } = await runSimulation(plan, simulated);
    expect(breaches).toEqual([]);
    expect(seen['POST /loans 202']).toBeGreaterThan(2);
    expect(Object.keys(seen).filter((name) => / 4(00|22)$/.test(name))).toEqual([]);
    expect((await runSimulation(plan, simulated, { traced: true })).hash).toBe(hash);
  },
);

test.each([
  [{ visits: {} }, 'a workload needs "visits"'],
  [{ visits: borrow, count: 0 }, 'a whole number from 1 to 1000'],
  [{ visits: borrow, settings: { GREETNIG: 'Dear' } }, 'sets GREETNIG, which is a setting of no service'],
  [{ visits: borrow, settings: { STEP_TIMEOUT_MS: 'soon' } }, "the workload's STEP_TIMEOUT_MS does not fit"],
])('a workload that cannot work is refused: %j', (definition, message) => {
  expect(() => toSimulated(library(), workload(definition))).toThrow(message);
});
