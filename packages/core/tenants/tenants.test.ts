import { afterEach, describe, expect, test } from '@jest/globals';
import { PersonSearch } from '@tradewind/cli/commands/personal-data/search.ts';
import { check } from '@tradewind/upkeep/ledger/check.ts';
import { memorySources } from '@tradewind/upkeep/ledger/memory/sources.ts';
import express from 'express';
import { contract, get, part, router, schedule, service, system, view, webhook, z } from 'tradewind';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';
import clinics, { clinic, clinicService, parts } from '../../../test/systems/clinic/system.ts';
import type { DeclaredService } from '../services/service.ts';
import { inspect, manifestOf } from '../systems/runtime/manifest.ts';
import { assembleSystem, type SystemDefinition } from '../systems/system.ts';

let bed = new SystemTestBed();
afterEach(async () => {
  await bed.stop();
  bed = new SystemTestBed();
});

const ada = { patientId: 'p1', name: 'Ada', doctorId: 'd1' };
const bea = { ...ada, name: 'Bea' };

/** Returns a function that sends requests as one caller. */
const as = (replica: Replica, caller: string) => async (line: string, body?: object, key?: string) => {
  const answer = await bed.request(replica, line, { caller, body, key });
  return { ...answer, code: answer.body.code ?? answer.status };
};

async function open(declared = clinicService) {
  const replica = await bed.start(declared);
  const of = (tenant: string) => as(replica, `operator:olga;tenant=${tenant}`);
  const pay = (account: string) => as(replica, '')('POST /webhooks/bank', { id: 'e1', visitId: 'v1', account });
  return { replica, north: of('north'), south: of('south'), platform: as(replica, 'operator:olga'), pay };
}

async function expectLedgerToHold(declared = clinicService): Promise<void> {
  await bed.clock.sleep(5_000);
  const whole = assembleSystem({ ...clinics, tenants: declared.tenants }, [declared]);
  const { invariants } = await check(whole, memorySources(whole, bed.memory, bed.clock), { now: Infinity });
  expect(invariants.flatMap(({ breaches }) => breaches.first)).toEqual([]);
  expect(invariants.filter(({ inFlight }) => inFlight > 0)).toEqual([]);
}

describe('two tenants with the same ids and keys', () => {
  test('have their own aggregates, rows and answers', async () => {
    const { north, south } = await open();
    const [first, second] = [await north('POST /patients', ada, 'k'), await south('POST /patients', bea, 'k')];
    expect([first.body.id, second.body.id]).toEqual(['p1', 'p1']);
    expect((await north('POST /patients', ada, 'k')).body).toEqual(first.body);
    await bed.clock.sleep(2_000);
    expect((await north('GET /patients/p1')).body).toMatchObject({
      id: 'p1',
      state: { name: 'Ada', notes: ['look-up'] },
    });
    expect((await south(`GET /patients?after=${second.body.after}`)).body).toEqual({ items: [bea] });
    bed.loseResponses('clinic');
    expect((await south('POST /patients', bea, 'k')).body).toEqual(second.body);
    await expectLedgerToHold();
  });

  test('have their own sagas, children, reactions and deliveries', async () => {
    const { north, south, pay } = await open();
    for (const tenant of [north, south]) await tenant('POST /patients', ada);
    for (const tenant of [north, south])
      expect((await tenant('POST /visits', { ...ada, visitId: 'v1' })).body.id).toBe('v1');
    await bed.clock.sleep(5_000);
    const outcomes = async () => {
      await bed.clock.sleep(3_000);
      return Promise.all([north, south].map(async (tenant) => (await tenant('GET /visits/v1')).body.outcome));
    };
    await pay('south');
    expect(await outcomes()).toEqual([undefined, 'confirmed']);
    expect([(await pay('north')).body, (await pay('north')).body]).toEqual([
      { outcome: 'done' },
      { outcome: 'repeated' },
    ]);
    expect(await outcomes()).toEqual(['confirmed', 'confirmed']);
    expect((await south('GET /patients/p1')).body.state).toMatchObject({ notes: ['v1', 'look-up'] });
    const billed = bed.stored('clinic').filter(({ type }) => type.includes('billed'));
    expect(billed.map(({ data }) => data)).toEqual(['north', 'south'].map((tenant) => ({ visitId: 'v1', tenant })));
    await expectLedgerToHold();
  });

  test("have their own share of a worker's limits", async () => {
    const { north, south } = await open();
    for (const visitId of ['v1', 'v2', 'v3', 'v4']) await north('POST /visits', { ...ada, visitId });
    await south('POST /visits', { ...ada, visitId: 'v1' });
    await bed.clock.sleep(10_000);
    const timesOf = (tenant: string) =>
      bed
        .stored('clinic')
        .flatMap((event) => (event.tenant === tenant && event.type.includes('treated') ? Date.parse(event.time) : []));
    const [first = 0, second = 0] = timesOf('north');
    expect(second - first).toBeGreaterThanOrEqual(400);
    expect(Math.abs((timesOf('south')[0] ?? 0) - first)).toBeLessThan(400);
  });

  test('have their own personal keys, so that an erasure in one leaves the other alone', async () => {
    const { north, south, platform } = await open();
    for (const [tenant, patient] of [
      [north, ada],
      [south, bea],
    ] as const) {
      await tenant('POST /patients', patient);
      await tenant('POST /visits', { ...patient, visitId: 'v1' });
    }
    await bed.clock.sleep(5_000);
    const { store, ...others } = bed.memory.of('clinic');
    const subjects = JSON.stringify([store.events, [...store.levels], others]).match(
      /"\$sealed":"[^"]+","subject":"[^"]+/g,
    );
    expect(new Set(subjects?.map((each) => each.split('"').at(-1)))).toEqual(new Set(['north/p1', 'south/p1']));
    const found = JSON.stringify((await platform('GET /personal-data/clinic/events?subject=p1&tenant=south')).body);
    expect([found.includes('Bea'), found.includes('north')]).toEqual([true, false]);
    expect((await platform('POST /personal-data/clinic/erasures', { subject: 'p1' })).code).toBe('tenant-missing');
    await north('POST /personal-data/clinic/erasures', { subject: 'p1', accept: ['open-sagas'] });
    const namesOf = async (tenant: typeof north) =>
      JSON.stringify(
        await Promise.all(['/patients/p1', '/patients', '/visits/v1'].map((path) => tenant(`GET ${path}`))),
      ).match(/Ada|Bea/g);
    expect([await namesOf(north), await namesOf(south)]).toEqual([null, ['Bea', 'Bea', 'Bea']]);
  });
});

describe('the tenant of a request', () => {
  test.each([
    ['operator:olga;tenant=north', '/patients/p1', 200],
    ['operator:olga;tenant=north', '/patients/p1?tenant=north', 200],
    ['operator:olga;tenant=south', '/patients/p1', 'aggregate-unknown'],
    ['operator:olga;tenant=south', '/patients/p1?tenant=north', 'forbidden'],
    ['operator:olga', '/patients/p1', 'tenant-missing'],
    ['operator:olga', '/patients/p1?tenant=north', 200],
    ['operator:olga', '/patients/p1?tenant=a%2Fb', 'request-invalid'],
    ['operator:olga', '/aggregates/clinic.patient/p1?tenant=north', 200],
    ['customer:d1;roles=doctor', '/patients/p1', 'tenant-missing'],
    ['customer:d1;roles=doctor', '/patients/p1?tenant=north', 'tenant-missing'],
    ['', '/names/p1', 'tenant-missing'],
    ['', '/names/p1?tenant=north', 200],
    ['', '/names/p1?tenant=south', 'row-unknown'],
    ['operator:olga;tenant=north', '/sagas/visit', 'forbidden'],
    ['operator:olga;tenant=north', '/dead-letters/clinic/archive', 'forbidden'],
    ['operator:olga;tenant=north', '/dead-letters/clinic/command?id=any', 'forbidden'],
    ['listener:bi;tenant=north', '/log/clinic', 'forbidden'],
    ['listener:bi', '/log/clinic', 200],
  ])('%s asking for %s gets %s', async (caller, path, expected) => {
    const { replica, north } = await open();
    await north('POST /patients', ada);
    await bed.clock.sleep(2_000);
    expect((await as(replica, caller)(`GET ${path}`)).code).toBe(expected);
  });

  test('may have 64 characters, beside an id of 64', async () => {
    const { replica } = await open();
    const longest = as(replica, `operator:olga;tenant=${'t'.repeat(64)}`);
    expect((await longest('POST /visits', { ...ada, visitId: 'v'.repeat(64) })).code).toBe(202);
    await bed.clock.sleep(5_000);
    expect(bed.happened('clinic')).toContain('billed');
  });

  test('decides whose step an operator skips', async () => {
    const { north, south, platform } = await open();
    for (const tenant of [north, south]) await tenant('POST /visits', { ...ada, visitId: 'v1' });
    await bed.clock.sleep(3_000);
    const body = { step: 'paid', reason: 'paid in cash' };
    const answers = [
      await north('POST /sagas/visit/v1/skip?tenant=south', body),
      await platform('POST /sagas/visit/v1/skip', body),
      await north('POST /sagas/visit/v1/skip', body),
    ];
    expect(answers.map(({ code }) => code)).toEqual(['forbidden', 'tenant-missing', 200]);
    const outcomes = [north, south].map(async (tenant) => (await tenant('GET /visits/v1')).body.outcome);
    expect(await Promise.all(outcomes)).toEqual(['confirmed', undefined]);
    await expectLedgerToHold();
  });

  test('is in the ids that the operator of the platform sees, and cancels', async () => {
    const { north, south, platform } = await open();
    for (const tenant of [north, south]) await tenant('POST /visits', { ...ada, visitId: 'v1' });
    expect((await platform('GET /sagas/visit')).body.sagas).toMatchObject([{ id: 'north/v1' }, { id: 'south/v1' }]);
    await bed.clock.sleep(3_000);
    await platform('POST /sagas/visit/cancellations', { dryRun: false, ids: ['south/v1'] });
    const outcomes = [north, south].map(async (tenant) => (await tenant('GET /visits/v1')).body.outcome);
    expect(await Promise.all(outcomes)).toEqual([undefined, 'cancelled']);
    expect((await platform('GET /sagas/visit/v1?tenant=south')).body.id).toBe('south/v1');
  });
});

test("a route's rule sees the caller and the thing", async () => {
  const { replica, north } = await open();
  const [own, other] = ['d1', 'd2'].map((id) => as(replica, `customer:${id};tenant=north;roles=doctor`)) as [
    typeof north,
    typeof north,
  ];
  await north('POST /patients', ada);
  await north('POST /patients', { ...ada, patientId: 'p2', doctorId: 'secret' });
  await bed.clock.sleep(2_000);
  const answers = [
    await own('GET /patients/p1'),
    await other('GET /patients/p1'),
    await own('POST /patients/p1/notes', { by: 'd1' }),
    await own('POST /patients/p1/notes', { by: 'nobody' }),
    await other('POST /patients/p1/notes', { by: 'd2' }),
    await own('POST /visits', { ...ada, visitId: 'v1', doctorId: 'retired' }),
    await own('GET /names/p2'),
  ];
  expect(answers.map(({ code }) => code)).toEqual([
    200,
    'aggregate-unknown',
    200,
    'forbidden',
    'forbidden',
    'forbidden',
    'row-unknown',
  ]);
  expect((await own('GET /patients/p1')).body.state).toMatchObject({ notes: ['look-up', 'd1'] });
});

describe('tenants that are declared over stored data', () => {
  const migrated = service(clinic, parts, { tenants: { first: 'north' } });

  test('need its owner, who then keeps data, keys and sagas in flight', async () => {
    const before = await open(service(clinic, parts));
    const first = await before.platform('POST /patients', ada, 'k');
    await before.platform('POST /visits', { ...ada, visitId: 'v1' });
    await before.replica.stop();
    await expect(bed.start(clinicService)).rejects.toThrow("say whose it is, with tenants: { first: 'ID' }");

    const { replica, north, south, pay } = await open(migrated);
    expect((await north('POST /patients', ada, 'k')).body).toEqual(first.body);
    expect((await south('GET /patients/p1')).code).toBe('aggregate-unknown');
    await south('POST /patients', bea, 'k');
    await bed.clock.sleep(60_000);
    await pay('north');
    await bed.clock.sleep(3_000);
    expect((await north('GET /visits/v1')).body.outcome).toBe('confirmed');
    expect([(await north('GET /patients')).body.items, (await south('GET /patients')).body.items]).toEqual([
      [ada],
      [bea],
    ]);
    expect(bed.stored('clinic').find(({ type }) => type.includes('billed'))?.data).toMatchObject({ tenant: 'north' });
    // The first tenant's ids have no prefix, so it must not be able to write one.
    const card = await as(replica, 'customer:d1;tenant=north;roles=doctor')('GET /cards/any?of=south/p1');
    expect(card.body).toEqual({ tenant: 'north', state: { name: '', doctorId: '', notes: [] } });
    await expectLedgerToHold(migrated);
  });

  test('give each tenant its own events of a person in an export, also where the events name no tenant', async () => {
    const { north, south, platform } = await open(migrated);
    await north('POST /patients', ada);
    await south('POST /patients', { ...bea, doctorId: 'd2' });
    await bed.clock.sleep(3_000);
    const api = { request: async <Body>({ path }: { path: string }) => (await platform(`GET ${path}`)).body as Body };
    const doctorsOf = async (tenant: string | undefined) => {
      const found = await new PersonSearch(api, { id: 'p1', tenant }, () => undefined).inTopic('clinic');
      return [...new Set(JSON.stringify(found).match(/(?<="doctorId":")\w+/g))];
    };
    expect(await Promise.all(['north', undefined, 'south'].map(doctorsOf))).toEqual([['d1'], ['d1'], ['d2']]);
  });

  test('cannot have a first tenant whose data is under its name', async () => {
    const { replica, north } = await open();
    await north('POST /patients', ada);
    await replica.stop();
    await expect(bed.start(migrated)).rejects.toThrow('it cannot be the first');
  });
});

describe('a declaration', () => {
  const desk = contract('desk', {});
  const tenants = true;
  const assemble = (declared: DeclaredService, more: Partial<SystemDefinition> = { tenants }) =>
    manifestOf(
      assembleSystem(system('tested', { platformRole: 'platform', services: [declared], ...more }), [declared]),
    );
  const within = (...listed: Parameters<typeof service>[1]) => service(desk, listed as never, { tenants });
  const byHand = (roles: string[]) => router('/raw', () => express.Router(), { roles, shared: true });
  const rows = view('rows', {
    from: [clinic],
    row: z.object({ patientId: z.string(), tenant: z.string() }),
    key: 'patientId',
    by: ['tenant'],
    on: { Admitted: (row) => row },
  });

  test.each<[string, () => unknown]>([
    ['differ in the option tenants', () => assemble(service(desk, []))],
    ['differ in the option tenants', () => assemble(within(), {})],
    ['must be true, or { first: ID }', () => service(desk, [], { tenants: { first: 'a/b' } })],
    ['GET /raw is written by hand', () => assemble(within(byHand(['customer'])))],
    ['GET /raw is written by hand', () => assemble(within(byHand([])))],
    [
      '/raw has the role nurse, and there are customer, operator, doctor',
      () => assemble(service(desk, [byHand(['nurse'])]), { roles: ['doctor'] }),
    ],
    ['every system has the role operator', () => assemble(service(desk, []), { roles: ['operator'] })],
    ['must be a list of names', () => assemble(service(desk, []), { roles: ['a,b'] })],
    ['can have no rule', () => get('/rows', rows, { allow: () => true })],
    ['without the field tenant', () => inspect(within(get('/rows', rows)))],
    [
      'would run for no tenant',
      () =>
        inspect(
          within(
            schedule('nightly', {
              cron: '0 3 * * *',
              zone: 'UTC',
              missed: 'all',
              send: clinic.Bill,
              data: () => ({ visitId: 'v' }),
            }),
          ),
        ),
    ],
    [
      'needs the function tenant',
      () =>
        inspect(
          within(
            webhook(desk, 'bank', {
              path: '/bank',
              headers: [],
              verify: () => ({}),
              id: () => '1',
              handle: () => undefined,
            }),
          ),
        ),
    ],
  ])('is refused with "%s"', (message, declare) => expect(declare).toThrow(message));

  test('may have a route by hand for the operators of the platform', () => {
    expect(assemble(within(byHand(['operator']), part({ create: () => ({}) }))).tenants).toBe(true);
  });
});
