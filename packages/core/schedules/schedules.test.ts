import { afterEach, beforeEach, expect, test } from '@jest/globals';
import {
  aggregate,
  contract,
  id,
  personal,
  post,
  saga,
  schedule,
  service,
  system,
  worker,
  z,
  type Part,
} from 'tradewind';
import { expectLedgerToHold } from '../../../test/harness/endings.ts';
import { SystemTestBed } from '../../../test/harness/system-test-bed.ts';
import { warningsIn } from '../services/service.ts';
import { outlineOf } from '../systems/runtime/outline.ts';
import { assembleSystem } from '../systems/system.ts';

const HOUR = 3_600_000;
const plan = z.object({ planId: id });
const run = z.object({ runId: id, at: z.string(), cents: z.int().optional() });
const plans = contract('plans', {
  commands: { Open: plan.extend({ cents: z.int() }), Close: plan },
  events: { Opened: plan.extend({ cents: z.int() }), Closed: plan },
});
const bills = contract('bills', { commands: { Bill: run } });
const rules = aggregate(plans, 'plan', {
  id: 'planId',
  initial: 0,
  decide: { Open: plans.Opened, Close: plans.Closed },
  evolve: {},
});
const ofPlans = service(plans, [rules, post('/open', plans.Open), post('/close', plans.Close)]);
const billing = saga(bills, 'billing', { input: run, id: 'runId' }).wait('1s');
const forEachPlan = { key: 'planId', startOn: plans.Opened, endOn: plans.Closed } as const;

let bed: SystemTestBed;
let billed: z.output<typeof run>[];
beforeEach(() => void ([bed, billed] = [new SystemTestBed(), []]));
afterEach(() => bed.stop());

const withParts = (...parts: Part[]) =>
  service(bills, [worker(bills.Bill, { run: (data) => void billed.push(data) }), ...parts]);
const ticking = (cron: string, more: { missed?: 'all' | 'latest' | 'skip'; retired?: boolean } = {}) =>
  withParts(schedule('tick', { cron, missed: 'all', send: bills.Bill, ...more }));
const times = () => billed.map(({ at }) => at.slice(11, 19));
const timers = () => [...bed.memory.of('bills').store.timers.keys()];

/** Runs a release of a service for some time. */
async function runFor(ms: number, declared: ReturnType<typeof withParts>): Promise<void> {
  const replica = await bed.start(declared);
  await bed.clock.sleep(ms);
  await replica.stop();
}

async function request(line: string, body: object): Promise<void> {
  const replica = await bed.start(ofPlans);
  expect((await bed.request(replica, line, { body })).status).toBe(200);
  await bed.clock.sleep(1_000);
  await replica.stop();
}

test.each([
  ['all', ['00:01:00', '00:02:00', '00:03:00']],
  ['latest', ['00:03:00']],
] as const)(
  'a pause holds in all processes and over a restart, and missed: %s says what runs after it',
  async (missed, ticks) => {
    const declared = ticking('* * * * *', { missed });
    const first = await bed.start(declared);
    await bed.request(first, 'POST /schedule-states/bills.tick/pause', { body: { reason: 'wrong prices' } });
    await first.stop();
    const [second] = await Promise.all([bed.start(declared), bed.start(declared)]);
    await bed.clock.sleep(200_000);
    const { body } = await bed.request(second, 'GET /schedule-states/bills.tick');
    expect([body, billed]).toMatchObject([{ status: 'paused', paused: { reason: 'wrong prices' } }, []]);
    await bed.request(second, 'POST /schedule-states/bills.tick/resume');
    await bed.clock.sleep(5_000);
    expect(times()).toEqual(ticks);
  },
);

test('a run by hand has one effect for its key, in any process and in the second of a tick, which still runs', async () => {
  const eachMinute = { cron: '* * * * *', missed: 'latest' } as const;
  const declared = withParts(
    schedule('a', { ...eachMinute, start: billing }),
    schedule('b', { ...eachMinute, send: bills.Bill }),
  );
  const replicas = await Promise.all([bed.start(declared), bed.start(declared)]);
  const runBoth = (key: string) =>
    Promise.all(
      replicas.flatMap((each) =>
        ['a', 'b'].map((name) => bed.request(each, `POST /schedule-states/bills.${name}/run`, { body: {}, key })),
      ),
    );
  await bed.clock.sleep(60_000 - (bed.clock.now() % 60_000));
  const answers = await runBoth('one');
  await bed.clock.sleep(5_000);
  expect((await runBoth('one')).map(({ body }) => body)).toEqual(answers.map(({ body }) => body));
  await bed.clock.sleep(5_000);
  const started = [...bed.memory.of('bills').store.streams.keys()].filter((stream) => stream.startsWith('billing-'));
  expect([started.length, times()]).toEqual([2, ['00:01:00', '00:01:00']]);
});

test('a schedule whose code throws for one id is late with that error, until its tick has run', async () => {
  let isBroken = true;
  const fee = schedule('fee', {
    ...forEachPlan,
    cron: '* * * * *',
    missed: 'latest',
    send: bills.Bill,
    data(tick, { cents }) {
      if (isBroken) throw new Error('no calendar');
      return { ...tick, cents };
    },
  });
  const replica = await bed.start(withParts(fee));
  const readState = async () => (await bed.request(replica, 'GET /schedule-states/bills.fee')).body;
  await request('POST /open', { planId: 'p1', cents: 700 });
  await bed.clock.sleep(130_000);
  expect(await readState()).toMatchObject({
    late: { since: expect.stringContaining('00:01:00'), error: 'no calendar' },
  });
  isBroken = false;
  await bed.clock.sleep(35_000);
  expect(await readState()).not.toHaveProperty('late.since');
});

test('a schedule for each id is run by hand with the data of that id, and only while it runs for it', async () => {
  const declared = withParts(schedule('fee', { ...forEachPlan, every: 'month', missed: 'all', send: bills.Bill }));
  const replica = await bed.start(declared);
  await request('POST /open', { planId: 'p1', cents: 700 });
  const statuses = [];
  for (const body of [{}, { id: 'p2' }, { id: 'p1' }])
    statuses.push((await bed.request(replica, 'POST /schedule-states/bills.fee/run', { body })).status);
  await bed.clock.sleep(1_000);
  expect([statuses, billed]).toMatchObject([[409, 409, 202], [{ cents: 700 }]]);
});

test('three processes start one saga and send one command for each tick', async () => {
  const everyTen = { cron: '*/10 * * * * *', missed: 'all' } as const;
  const declared = withParts(
    schedule('a', { ...everyTen, start: billing }),
    schedule('b', { ...everyTen, send: bills.Bill }),
  );
  await Promise.all([1, 2, 3].map(() => bed.start(declared)));
  await bed.clock.sleep(33_000);
  const started = bed.stored('bills').filter(({ type }) => type.includes('saga-started'));
  expect(started.map(({ correlationid }) => correlationid)).toEqual([1, 2, 3].map((n) => `a.20260101T0000${n}0Z`));
  expect(times()).toEqual(['00:00:10', '00:00:20', '00:00:30']);
  await expectLedgerToHold(bed, declared);
});

test.each([
  ['all', 30, ['01:00:00', '02:00:00', '03:00:00']],
  ['latest', 30, ['03:00:00']],
  ['skip', 30, []],
  ['skip', 5, ['03:00:00']],
] as const)(
  'with missed: %s, an outage until %i minutes after the third tick runs %j',
  async (missed, minutes, ticks) => {
    await runFor(1_000, ticking('0 * * * *', { missed }));
    await bed.clock.sleep(3 * HOUR + minutes * 60_000);
    await runFor(5_000, ticking('0 * * * *', { missed }));
    expect(times()).toEqual(ticks);
  },
);

test('a changed cron takes effect from the release on, after a tick that the former one has missed', async () => {
  await runFor(1_000, ticking('0 1 * * *'));
  await bed.clock.sleep(2 * HOUR);
  await runFor(45_000, ticking('*/20 * * * * *'));
  expect(times()).toEqual(['01:00:00', '02:00:20', '02:00:40']);
});

test.each([
  ['all', ['00:00:02', '00:00:04', '00:00:06', '00:00:09', '00:00:39']],
  ['latest', ['00:00:06', '00:00:09', '00:00:39']],
] as const)(
  'with missed: %s, a former cron has no tick after the start, and the new one misses none',
  async (missed, ticks) => {
    await runFor(1_000, ticking('*/2 * * * * *', { missed }));
    await bed.clock.sleep(6_000);
    await runFor(45_000, ticking('9,39 * * * * *', { missed }));
    expect(times()).toEqual(ticks);
    await expectLedgerToHold(bed, ticking('9,39 * * * * *'));
  },
);

test('an old process follows the cron of the new one', async () => {
  await bed.start(ticking('0 1 * * *'));
  await runFor(1_000, ticking('*/5 * * * * *'));
  await bed.clock.sleep(10_000);
  expect(times()).toEqual(['00:00:05', '00:00:10']);
  expect(bed.warnings).toEqual([expect.stringContaining('ticks by "*/5 * * * * *" (UTC), which another release')]);
});

test('a timer that is months ahead is not written again and again', async () => {
  await bed.start(ticking('0 0 1 6 *'));
  const [before] = bed.memory.of('bills').store.timers.values();
  const { dueAt } = before ?? {};
  await bed.clock.sleep(35_000);
  expect([...bed.memory.of('bills').store.timers.values()]).toMatchObject([{ dueAt }]);
});

test('a retired schedule leaves no timer', async () => {
  await runFor(1_000, ticking('*/5 * * * * *'));
  expect(timers()).toHaveLength(1);
  await runFor(10_000, ticking('*/5 * * * * *', { retired: true }));
  expect([timers(), billed]).toEqual([[], []]);
});

test('the ledger names a schedule that has lost its timer', async () => {
  const declared = ticking('0 1 * * *');
  await bed.start(declared);
  bed.memory.of('bills').store.timers.clear();
  await expect(expectLedgerToHold(bed, declared)).rejects.toThrow('is stranded');
});

const daily = withParts(schedule('fee', { ...forEachPlan, every: 'day', missed: 'all', send: bills.Bill }));

test('a tick does not overtake the event that ended its schedule during an outage', async () => {
  await runFor(1_000, daily);
  await request('POST /open', { planId: 'p', cents: 5 });
  await runFor(1_000, daily);
  await bed.clock.sleep(36 * HOUR);
  await request('POST /close', { planId: 'p' });
  await bed.clock.sleep(48 * HOUR);
  await bed.start(daily, {
    ports: ({ log }) => ({
      log: log && {
        ...log,
        subscribe: (options, handle) =>
          log.subscribe(options, (batch) => bed.clock.sleep(3_000).then(() => handle(batch))),
      },
    }),
  });
  await bed.clock.sleep(8_000);
  expect(billed).toEqual([{ runId: 'fee.p.20260102T000001Z', at: '2026-01-02T00:00:01.000Z', cents: 5 }]);
  expect(timers()).toEqual([]);
});

test('a schedule that is added later runs for the ids that have not ended, and not for the past', async () => {
  for (const planId of ['stays', 'goes']) await request('POST /open', { planId, cents: 5 });
  await request('POST /close', { planId: 'goes' });
  await bed.clock.sleep(60 * HOUR);
  await runFor(2_000, daily);
  await bed.clock.sleep(13 * HOUR);
  await runFor(3_000, daily);
  expect(billed.map(({ runId }) => runId)).toEqual(['fee.stays.20260104T000000Z']);
});

test.each([
  [{ endOn: [] }, 'now has endOn plans.Closed'],
  [{ retired: true }, 'was retired'],
])('the start says that a schedule which had %j is past events that it now needs', async (former: object, message) => {
  const fee = schedule('fee', { ...forEachPlan, every: 'day', missed: 'all', send: bills.Bill, ...former });
  for (const declared of [withParts(fee), daily, daily]) await runFor(1_000, declared);
  expect(bed.warnings).toEqual([expect.stringContaining(message)]);
});

const dailyForAll = withParts(schedule('fee', { every: 'day', missed: 'all', send: bills.Bill }));

test('a schedule of the whole system that becomes one for each id ticks for the system no more', async () => {
  await runFor(1_000, dailyForAll);
  await runFor(1_000, daily);
  expect(timers()).toEqual([]);
});

test('a schedule for each id that becomes one of the whole system says that its ids still tick', async () => {
  await request('POST /open', { planId: 'p', cents: 5 });
  await runFor(1_000, daily);
  await runFor(1_000, dailyForAll);
  expect(bed.warnings).toEqual([expect.stringContaining('still ticks for ids such as p')]);
});

test('a second start begins anew with its data, and reading the log again changes nothing', async () => {
  const declared = withParts(
    schedule('fee', { ...forEachPlan, every: 'month', atStart: true, missed: 'all', send: bills.Bill }),
  );
  await runFor(1_000, declared);
  for (const cents of [5, 7]) await request('POST /open', { planId: 'p', cents });
  await runFor(3_000, declared);
  const stored = bed.stored('bills').length;
  const other = await bed.start(ofPlans);
  await other.ports.log?.seek('bills.schedule.fee', 'tradewind.plans', 'beginning');
  await runFor(3_000, declared);
  expect(billed.map(({ cents }) => cents)).toEqual([5, 7]);
  expect(bed.stored('bills')).toHaveLength(stored);
});

test('two starts within a second have one first tick, whose command keeps its data when it is tried again', async () => {
  const tried: (number | undefined)[] = [];
  const failsOnce = worker(bills.Bill, {
    run({ cents }) {
      if (tried.push(cents) === 1) throw new Error('the bank is away');
    },
  });
  const fee = schedule('fee', { ...forEachPlan, every: 'month', atStart: true, missed: 'all', send: bills.Bill });
  await bed.start(service(bills, [failsOnce, fee]));
  const replica = await bed.start(ofPlans);
  for (const cents of [5, 7]) await bed.request(replica, 'POST /open', { body: { planId: 'p', cents } });
  await bed.clock.sleep(5_000);
  const ticks = bed.stored('bills').filter(({ type }) => type.includes('schedule-ticked'));
  expect(ticks.map(({ data }) => data)).toMatchObject([{ ran: true }, { ran: false }]);
  expect(tried).toEqual([5, 5]);
});

test('the personal data of the starting event is stored sealed, and reaches the run in clear', async () => {
  const card = z.object({ planId: id, holder: personal(z.string(), { subject: 'planId' }) });
  const cards = contract('cards', { commands: { Add: card, Remind: card }, events: { Added: card } });
  const holders: string[] = [];
  const replica = await bed.start(
    service(cards, [
      aggregate(cards, 'card', { id: 'planId', initial: 0, decide: { Add: cards.Added }, evolve: {} }),
      worker(cards.Remind, { run: ({ holder }) => void holders.push(holder) }),
      schedule('remind', {
        key: 'planId',
        startOn: cards.Added,
        cron: '*/5 * * * * *',
        missed: 'all',
        send: cards.Remind,
      }),
      post('/cards', cards.Add),
    ]),
  );
  await bed.request(replica, 'POST /cards', { body: { planId: 'p', holder: 'Ann Onym' } });
  await bed.clock.sleep(8_000);
  expect(holders).toEqual(['Ann Onym']);
  expect(JSON.stringify(bed.stored('cards'))).not.toContain('Ann Onym');
});

test('the outline and the rights derive from a schedule', () => {
  const services = [ofPlans, daily];
  const { schedules, links } = outlineOf(assembleSystem(system('tested', { services }), services));
  expect(schedules).toMatchObject([{ name: 'fee', when: 'every day', sends: 'bills.Bill', each: { key: 'planId' } }]);
  expect(links).toContainEqual(expect.objectContaining({ from: 'plans', to: 'bills', messages: ['Opened', 'Closed'] }));
});

test('a cron that leaves out the short months gets a warning', () => {
  expect([warningsIn(ticking('0 0 31 * *')).length, warningsIn(ticking('0 0 L * *')).length]).toEqual([1, 0]);
});

test.each([
  [{ cron: '0 3 * *' }, 'write minute, hour, day, month and weekday'],
  [{ cron: '2027-01-01T00:00:00' }, 'write minute, hour'],
  [{ cron: '0 25 * * *' }, 'has the cron "0 25 * * *": Invalid value for hour: 25'],
  [{ cron: '0 0 30 2 *' }, 'no date fits it'],
  [{ zone: 'Europe/Berln' }, 'has the zone "Europe/Berln"'],
  [{ every: 'month' }, 'either cron or every'],
  [{ missed: undefined }, 'which ticks run after an outage'],
  [{ start: billing }, 'either start'],
  [{ endOn: plans.Closed }, 'needs events in startOn'],
  [{ ...forEachPlan, key: 'cents' }, 'plans.Closed lacks the field cents'],
  [{ send: plans.Close }, 'no value for the field planId'],
  [
    { ...forEachPlan, send: undefined, start: saga(bills, 's', { input: plan, id: 'planId' }) },
    'planId cannot be its id',
  ],
])('a mistake is refused at the declaration: %#', (change: object, message) => {
  expect(() => schedule('bad', { cron: '0 3 * * *', missed: 'all', send: bills.Bill, ...change })).toThrow(message);
});

/** The type checker runs these lines. */
export function typesOfSchedules(): Part[] {
  const when = { every: 'month', missed: 'all' } as const;
  const priced = saga(bills, 'priced', { input: z.object({ billId: id, euros: z.number() }), id: 'billId' });
  return [
    schedule('a', {
      ...when,
      ...forEachPlan,
      start: priced,
      data: ({ runId }, { cents }) => ({ billId: runId, euros: cents / 100 }),
    }),
    schedule('b', { ...when, send: plans.Close, data: ({ at }) => ({ planId: at }) }),
    // @ts-expect-error Nothing gives the saga its euros.
    schedule('c', { ...when, start: priced }),
    // @ts-expect-error Nothing gives the command its planId.
    schedule('d', { ...when, send: plans.Close }),
    // @ts-expect-error The euros are no number.
    schedule('e', { ...when, start: priced, data: ({ runId }) => ({ billId: runId, euros: 'many' }) }),
    // @ts-expect-error The events have no such field.
    schedule('f', { ...when, ...forEachPlan, key: 'userId', start: billing }),
  ];
}
