import path from 'node:path';
import { inspect } from 'node:util';
import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { assess } from '@tradewind/cli/commands/personal-data/erasure-report.ts';
import { createProgress } from '@tradewind/client/progress.ts';
import { DurableState } from '@tradewind/event-store/memory/durable.ts';
import { blank, personalFieldsOf, replacePersonal } from '@tradewind/messages/personal.ts';
import { createPlan } from '@tradewind/simulation/plan/plan.ts';
import { runSimulation } from '@tradewind/simulation/run-simulation.ts';
import { toSimulated } from '@tradewind/simulation/simulated-system.ts';
import { runCommand } from '@tradewind/simulator/run-command.ts';
import { planting } from '../../../test/planted-bugs/search/patch-sources.ts';
import { check } from '@tradewind/upkeep/ledger/check.ts';
import { memorySources } from '@tradewind/upkeep/ledger/memory/sources.ts';
import { waitUntilSettled } from '@tradewind/upkeep/ledger/wait.ts';
import { recoverSystem } from '@tradewind/upkeep/recovery/system/recover.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { aggregate, contract, personal, post, service, view, z } from 'tradewind';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';
import declaration, {
  clinicWorkload,
  patients,
  patientsService,
  POISON,
  visitsService,
  ward,
} from '../../../test/systems/sample-clinic.ts';
import { snapshotSchemaOf } from '../state/snapshot-schema.ts';
import { assembleSystem } from '../systems/system.ts';
import { foldRecords } from '../views/fold/changes.ts';
import { FORGOTTEN_WITHIN_MS } from './keyring.ts';
import { memoryKeyStore } from './keys/memory/store.ts';
import type { KeyStore } from './keys/port.ts';
import type { FoundPage } from './routes.ts';

// These tests run on virtual time, but need seconds of CPU, which a busy machine stretches tenfold.
jest.setTimeout(180_000);

const services = [patientsService, visitsService];
const clinic = assembleSystem(declaration, services);

let bed: SystemTestBed;
let desk: Replica;
let visits: Replica;

const body = async (to: Replica, line: string) => (await bed.request(to, line)).body;
const nameAt = async (to: Replica, id: string) => Object((await body(to, `GET /patients/${id}`))['state']).name;
const greeting = async (id: string) => (await body(visits, `GET /directory/${id}`))['greeting'];
const register = (patientId: string, name: string, key = patientId) =>
  bed.request(desk, 'POST /patients', { key, body: { patientId, name, mail: `${patientId}@mail.example` } });
const erase = (subject: string, caller?: string) =>
  bed.request(desk, 'POST /personal-data/patients/erasures', { body: { subject }, ...(caller && { caller }) });
const judge = () => check(clinic, memorySources(clinic, bed.memory, bed.clock), { now: Infinity });
const breaches = async () =>
  (await waitUntilSettled(judge, { clock: bed.clock, waitMs: 30_000 })).invariants.flatMap(
    ({ name, breaches: found }) => found.first.map(({ subject }) => `${name} ${subject}`),
  );

const deadLetters = async () => visits.ports.tasks!.deadLetters('visits.greet', 10);

/** Returns everything that the databases and brokers hold, as one text. */
async function atRest(): Promise<string> {
  const records = [];
  for (const topic of ['tradewind.patients', 'tradewind.visits'])
    for (const { partition } of await visits.ports.log!.ends(topic))
      records.push(await visits.ports.log!.read(topic, partition, 0, 1_000));
  const receipts = await Promise.all([desk, visits].map(({ ports }) => ports.store!.listLevels('receipt:', '', 100)));
  const all = [records, receipts, await deadLetters(), services.map(({ name }) => bed.memory.of(name))];
  return inspect(all, { depth: null, maxArrayLength: null, maxStringLength: null, breakLength: Infinity });
}

async function admit(patientId: string, name: string, until = 'ended'): Promise<void> {
  await register(patientId, name);
  await bed.request(visits, 'POST /visits', { body: { visitId: `v-${patientId}`, wardId: 'w', patientId, name } });
  await bed.clock.until(async () => (await body(visits, `GET /visits/v-${patientId}`))['status'] === until);
}

async function startBoth(keys: KeyStore = bed.memory.keys): Promise<void> {
  desk = await bed.start(patientsService, { ports: () => ({ keys }) });
  visits = await bed.start(visitsService, { ports: () => ({ keys }) });
}

describe('a running system', () => {
  beforeEach(() => startBoth((bed = new SystemTestBed()).memory.keys));
  afterEach(() => bed.stop());

  test('shows personal values in clear, and stores none: no event, command, receipt, answer, snapshot or row', async () => {
    await admit('p1', 'Ada Lovelace');
    await bed.request(desk, 'POST /wards/w/ticks');
    await bed.clock.sleep(1_000);
    const fresh = await bed.start(patientsService);
    expect(await body(fresh, 'GET /wards/w')).toMatchObject({ state: { names: ['Ada Lovelace'] } });
    expect(await body(visits, 'GET /visits/v-p1')).toMatchObject({ input: { name: 'Ada Lovelace' } });
    expect(await body(visits, 'GET /directory/p1')).toEqual({
      patientId: 'p1',
      greeting: 'Dear Ada Lovelace',
      visits: 1,
    });
    expect((await register('p1', 'Ada Lovelace')).body).toMatchObject({ events: [{ data: { name: 'Ada Lovelace' } }] });
    expect((await register('p1', 'Another')).body['code']).toBe('idempotency-key-reused');
    const snapshotSchema = snapshotSchemaOf(ward.rules, ward.contract);
    const [loaded] = await desk.ports.store!.load([{ stream: 'ward-w', snapshotSchema }]);
    expect(loaded?.snapshot?.state).toMatchObject({ keys: [{ subject: 'p1' }] });
    const stored = await atRest();
    for (const sign of ['greeting', 'receipt:', "fingerprint: 'sealed'", 'saga-input']) expect(stored).toContain(sign);
    expect(stored).not.toMatch(/Lovelace|mail\.example/);
  });

  test('keeps a value out of dead letters and parked records, although their errors quote it', async () => {
    await admit('p1', `${POISON} Ivy-League`, 'running');
    await bed.clock.until(async () => (await deadLetters()).length > 0);
    await bed.request(visits, 'POST /parked/visits.view.directory.v1/redrive', { body: {} });
    await bed.clock.sleep(3_000);
    const stored = await atRest();
    for (const what of ['greeted', 'listed']) expect(stored).toContain(`[hidden] cannot be ${what}`);
    expect(stored).not.toContain('Ivy-League');
  });

  test('forgets an erased person in every process, and keeps the others, through a rebuild too', async () => {
    const other = await bed.start(patientsService);
    await admit('p1', 'Ada Lovelace');
    await admit('p2', 'Grace Hopper');
    await bed.request(desk, 'POST /wards/w/ticks');
    const seen = async (at: Replica) => [
      await nameAt(at, 'p1'),
      Object((await body(at, 'GET /wards/w'))['state']).names,
    ];
    expect(await seen(other)).toEqual(['Ada Lovelace', ['Ada Lovelace', 'Grace Hopper']]);

    const first = await erase('p1');
    expect(first.body).toMatchObject({ subject: 'p1', by: 'operator:olga' });
    expect(await erase('p1', 'operator:otto')).toEqual(first);
    const forgotten = ['[erased]', ['[erased]', 'Grace Hopper']];
    expect(await seen(desk)).toEqual(forgotten);
    await bed.clock.sleep(FORGOTTEN_WITHIN_MS);
    expect(await seen(other)).toEqual(forgotten);
    expect(await seen(await bed.start(patientsService))).toEqual(forgotten);
    expect(await body(visits, 'GET /visits/v-p1')).toMatchObject({ input: { name: '[erased]' } });
    expect(await body(desk, 'GET /patients/p1')).toMatchObject({ state: { mail: 'erased@example.invalid' } });
    expect((await register('p1', 'Ada Lovelace')).body['code']).toBe('idempotency-key-reused');
    for (const each of ['patients', 'visits'])
      expect(bed.stored(each).filter(({ type }) => type.includes('subject-erased'))).toMatchObject([
        { data: first.body },
      ]);

    await bed.request(visits, 'POST /views/visits.directory/rebuild', { body: {} });
    const rebuild = () => body(visits, 'GET /views/visits.directory/rebuild');
    await bed.clock.until(async () => JSON.stringify(await rebuild()).includes('"equal"'));
    expect(JSON.stringify(await rebuild())).toContain('"equal":true');
    expect([await greeting('p1'), await greeting('p2')]).toEqual(['[erased]', 'Dear Grace Hopper']);
    expect(await breaches()).toEqual([]);
  });

  test('names the person who erases, and not the program that they use', async () => {
    const asked = { caller: 'operator:cli', actor: 'otto', body: { subject: 'p1' } };
    const { body: erasure } = await bed.request(desk, 'POST /personal-data/patients/erasures', asked);
    expect(erasure['by']).toBe('operator:otto');
  });

  test('erases two people at once on two processes of a service', async () => {
    const other = await bed.start(patientsService);
    const answers = await Promise.all(
      [desk, other].map((to, at) =>
        bed.request(to, 'POST /personal-data/patients/erasures', { body: { subject: `p${at}` } }),
      ),
    );
    expect(answers.map(({ status }) => status)).toEqual([200, 200]);
    expect(bed.stored('patients')).toHaveLength(2);
  });

  test('learns of an erasure that the key store counts before it lists it', async () => {
    const { keys } = bed.memory;
    const other = await bed.start(visitsService, {
      ports: () => ({ keys: { ...keys, countErasures: () => Promise.resolve(1) } }),
    });
    await admit('p1', 'Ada Lovelace');
    await Promise.all([desk.stop(), visits.stop()]);
    expect(await body(other, 'GET /directory/p1')).toMatchObject({ greeting: 'Dear Ada Lovelace' });
    await keys.erase([{ subject: 'p1', by: 'operator:olga', at: new Date(0).toISOString() }]);
    await bed.clock.sleep(FORGOTTEN_WITHIN_MS);
    expect(await body(other, 'GET /directory/p1')).toMatchObject({ greeting: '[erased]' });
  });

  test.each(['p'.repeat(257), 'p\0', 'p\ud800'])(
    'seals nothing for an id that could not be erased (%#)',
    async (patientId) => {
      const refused = await bed.request(visits, 'POST /visits', {
        body: { visitId: 'v', wardId: 'w', patientId, name: 'Ada' },
      });
      expect([refused.body['code'], (await erase(patientId)).body['code']]).toEqual([
        'request-invalid',
        'request-invalid',
      ]);
      expect(bed.stored('visits')).toEqual([]);
    },
  );

  test('begins no new key for a late message, and a saga that has its placeholder still ends', async () => {
    await register('p1', 'Ada Lovelace');
    await desk.stop();
    const late = { visitId: 'v', wardId: 'w', patientId: 'p1', name: 'Ada Lovelace' };
    await bed.request(visits, 'POST /visits', { body: late });
    await bed.request(visits, 'POST /personal-data/visits/erasures', {
      body: { subject: 'p1', accept: ['open-sagas'] },
    });
    desk = await bed.start(patientsService);
    await bed.clock.until(async () => (await body(visits, 'GET /visits/v'))['status'] === 'ended');
    expect(await body(desk, 'GET /wards/w')).toMatchObject({ state: { names: ['[erased]'] } });
    expect((await register('p1', 'Ada Lovelace', 'again')).status).toBe(409);
    expect((await bed.memory.keys.find(['p1'])).get('p1')).toBe('erased');
    expect(await atRest()).not.toContain('Lovelace');
    expect(await breaches()).toEqual([]);
  });

  test('lets only operators find and erase a person, and opens nobody else for them', async () => {
    await admit('p1', 'Ada Lovelace');
    await admit('p2', 'Grace Hopper');
    const line = 'GET /personal-data/visits/events?subject=p1';
    expect((await bed.request(visits, line, { caller: 'customer:p1' })).status).toBe(403);
    expect((await erase('p1', 'customer:p1')).status).toBe(403);
    const found = JSON.stringify(await body(visits, line));
    expect([found.includes('Lovelace'), found.includes('Hopper')]).toEqual([true, false]);
  });

  test('uses no key for long while it cannot ask for erasures', async () => {
    let isCutOff = false;
    const { keys } = bed.memory;
    const countErasures = () => (isCutOff ? Promise.reject(new Error('cut off')) : keys.countErasures());
    const other = await bed.start(patientsService, { ports: () => ({ keys: { ...keys, countErasures } }) });
    await register('p1', 'Ada Lovelace');
    expect(await nameAt(other, 'p1')).toBe('Ada Lovelace');
    isCutOff = true;
    await erase('p1');
    await bed.clock.sleep(FORGOTTEN_WITHIN_MS + 1);
    expect(JSON.stringify(await body(other, 'GET /patients/p1'))).not.toContain('Lovelace');
  });

  test('does not cache a state whose load an erasure has overtaken', async () => {
    await register('p1', 'Ada Lovelace');
    let isSlow = true;
    const other = await bed.start(patientsService, {
      ports: ({ store }) => ({
        store: store && {
          ...store,
          async append(writes, effects) {
            if (isSlow && effects?.response) await bed.clock.sleep(FORGOTTEN_WITHIN_MS);
            return store.append(writes, effects);
          },
        },
      }),
    });
    const writing = bed.request(other, 'POST /patients', {
      body: { patientId: 'p1', name: 'Ada King', mail: 'a@b.example' },
    });
    await bed.clock.sleep(10);
    await erase('p1');
    await writing;
    isSlow = false;
    expect(await nameAt(other, 'p1')).toBe('[erased]');
  });

  test('destroys a key again that an older key store brings back, and names a person whose key is lost', async () => {
    await admit('p1', 'Ada Lovelace');
    const older = memoryKeyStore();
    for await (const page of bed.memory.keys.all()) await older.add(page);
    await admit('p2', 'Grace Hopper');
    await erase('p1');
    await bed.clock.sleep(FORGOTTEN_WITHIN_MS);
    await bed.stop();
    const newer = { ...bed.memory.keys };
    await startBoth(Object.assign(bed.memory.keys, older));

    expect(await nameAt(desk, 'p1')).toBe('[erased]');
    expect((await older.find(['p1'])).get('p1')).toBe('erased');
    expect(await bed.request(desk, 'GET /patients/p2')).toMatchObject({
      status: 503,
      body: { code: 'personal-key-unavailable' },
    });
    expect(await breaches()).toEqual(['personal-keys-exist p2']);
    for await (const page of newer.all()) await older.add(page);
    expect(await nameAt(desk, 'p2')).toBe('Grace Hopper');
    expect(await breaches()).toEqual([]);
  });

  test('recovers lost databases with their open sagas and erasures, and writes nothing in clear', async () => {
    await admit('p1', 'Ada Lovelace');
    await erase('p1');
    await admit('p2', `${POISON} Hopper`, 'running');
    await bed.clock.sleep(FORGOTTEN_WITHIN_MS);
    await bed.stop();
    for (const { name } of services) bed.memory.of(name).store = new DurableState();
    const runtime = {
      clock: bed.clock,
      random: bed.random,
      logger: pino({ level: 'silent' }),
      metrics: new Registry(),
    };
    const ports = new Map(services.map((each) => [each, bed.memory.portsOf(each, runtime)]));
    const report = await recoverSystem({ system: clinic, runtime, portsOf: (each) => ports.get(each)! });
    for (const { tasks } of ports.values()) await tasks?.close();
    expect([report.needed, report.losses]).toEqual([true, []]);

    await startBoth();
    expect(await body(visits, 'GET /visits/v-p2')).toMatchObject({ input: { name: `${POISON} Hopper` } });
    expect(await atRest()).not.toMatch(/Lovelace|Hopper/);
    // After the erasure the worker gets a placeholder instead of the name that made it fail, so the saga can end.
    await erase('p2');
    await bed.clock.until(async () => (await body(visits, 'GET /visits/v-p2'))['status'] === 'ended', 120_000);
    await bed.request(visits, 'POST /parked/visits.view.directory.v1/redrive', { body: {} });
    expect(await breaches()).toEqual([]);
    expect(bed.stored('patients').filter(({ type }) => type.includes('subject-erased'))).toHaveLength(2);
  });

  test('does not open a value that was moved to another field', async () => {
    await register('p1', 'Ada Lovelace');
    const [event] = bed.stored('patients');
    const data = { ...Object(event?.data), name: Object(event?.data).mail };
    await desk.ports.store!.append([{ stream: 'patient-p1', expected: 1, events: [{ ...event!, id: 'moved', data }] }]);
    expect((await bed.request(desk, 'GET /patients/p1')).status).toBe(500);
  });
});

test('an erasure reports values that were written in clear, and copies in fields without a mark', async () => {
  const given = z.object({
    id: z.string(),
    name: personal(z.string(), { subject: 'id', setting: 'SEAL' }),
    note: z.string(),
  });
  const notes = contract('notes', { commands: { Add: given }, events: { Added: given } });
  const note = aggregate(notes, 'note', { id: 'id', initial: {}, decide: { Add: notes.Added }, evolve: {} });
  const declared = service(notes, [note, post('/notes', notes.Add)]);
  bed = new SystemTestBed();
  const [off, on] = [await bed.start(declared), await bed.start(declared, { settings: { SEAL: 'true' } })];
  const add = (to: Replica, text: string) =>
    bed.request(to, 'POST /notes', { body: { id: 'a', name: 'Ada Lovelace', note: text } });
  await add(off, '');
  const refused = await bed.request(off, 'POST /personal-data/notes/erasures', { body: { subject: 'a' } });
  expect(refused.body['code']).toBe('sealing-off');
  await add(on, '');
  await add(on, 'call Ada Lovelace');
  const page = (await body(off, 'GET /personal-data/notes/events?subject=a')) as FoundPage;
  await bed.stop();
  expect(assess('a', [{ service: 'notes', ...page }])).toMatchObject({
    sealedEvents: 2,
    notErased: [
      { stream: 'note-a', version: 1, fields: ['name'], copied: false },
      { stream: 'note-a', version: 3, fields: [], copied: true },
    ],
  });
});

test.each([1, 2])('erasures hold through the crashes and outages of seed %i', async (seed) => {
  const simulated = toSimulated(clinic, clinicWorkload);
  expect((await runSimulation(createPlan(seed, simulated), simulated)).breaches).toEqual([]);
});

test('the simulation finds a planted bug: a process that learns of an erasure keeps what it has cached', async () => {
  const { lines } = await runCommand({
    file: path.join(import.meta.dirname, '../../../test/systems/sample-clinic.ts'),
    scenarios: ['platform'],
    preload: planting([
      { file: 'packages/core/privacy/keyring.ts', find: 'if (!this.#erased.has(subject)) this.forget();', replace: '' },
    ]),
    seeds: { from: 1, count: 5 },
    threads: 1,
    progress: createProgress({ write: () => undefined }),
    replayCommand: (seed) => `replay ${seed}`,
  });
  expect(lines.join('\n')).toMatch(/is shown as Name of/);
}, 480_000);

describe('a declaration', () => {
  const name = personal(z.string(), { subject: 'id' });

  test('may mark fields at any depth, with the nearest subject, and derive schemas from a marked one', () => {
    const schema = z.object({
      id: z.string(),
      nick: name.max(20).optional(),
      address: personal(z.object({ city: z.string() }), { subject: 'id', erased: { city: '' } }),
      guests: z.array(z.object({ id: z.int(), names: z.array(name) })),
    });
    const fields = personalFieldsOf('it', schema);
    const data = { id: 'a', nick: 'n', address: { city: 'c' }, guests: [{ id: 7, names: ['x'] }] };
    expect(replacePersonal(fields, data, ({ subject }) => subject)).toEqual({
      id: 'a',
      nick: 'a',
      address: 'a',
      guests: [{ id: 7, names: ['7'] }],
    });
    expect(schema.safeParse(replacePersonal(fields, data, blank)).success).toBe(true);
    expect(z.toJSONSchema(personal(z.string().max(9).describe('d'), { subject: 'id' }))).toEqual(
      z.toJSONSchema(z.string().max(9).describe('d')),
    );
  });

  test.each([z.unknown(), z.record(z.string(), z.string()), z.looseObject({}), z.json().optional()])(
    'of a field that takes any object refuses one that looks sealed (%#)',
    (schema: z.ZodType) => {
      const marked = personal(schema, { subject: 'id', erased: {} });
      const given = [{ key: 'k' }, { $sealed: 'x', key: 'k' }];
      expect(given.map((each) => marked.safeParse(each).success)).toEqual([true, false]);
      expect(personalFieldsOf('it', z.object({ id: z.string(), marked }))).toMatchObject([{ name: 'marked' }]);
    },
  );

  test.each([
    [
      'does not fit the personal field mail of it',
      () => personalFieldsOf('it', z.object({ id: z.string(), mail: personal(z.email(), { subject: 'id' }) })),
    ],
    ['does not fit', () => personalFieldsOf('it', z.object({ id: z.string(), name: name.max(3) }))],
    ['is not a field of the same object', () => personalFieldsOf('it', z.object({ name }))],
    ['must be required', () => personalFieldsOf('it', z.object({ id: z.string().optional(), name }))],
    ['is personal itself', () => personalFieldsOf('it', z.object({ id: name }))],
    [
      'has no index',
      () =>
        view('v', {
          from: [patients],
          row: z.object({ id: z.string(), name }),
          key: 'patientId',
          by: ['name'],
          on: { Registered: (row) => row },
        }),
    ],
  ])('is refused where a mark %s', (fault, declare) => {
    expect(declare).toThrow(fault);
  });

  test('of a view may not make a key or an unmarked field of personal data', () => {
    const data = { patientId: 'p1', name: 'Ada', mail: 'a@b.example' };
    const envelope = { type: 'tradewind.patients.registered.v1', subject: 'patient-p1', streamversion: 1, data };
    const foldBy = (key: 'patientId' | 'name') => () => {
      const row = z.object({ initial: z.string() });
      const { fold } = view('v', {
        from: [patients],
        row,
        key,
        on: { Registered: (_, each) => ({ initial: each.name.slice(0, 1) }) },
      });
      foldRecords(fold, [{ topic: 'tradewind.patients', envelope: envelope as never }]);
    };
    expect(foldBy('patientId')).toThrow('initial depends on personal data');
    expect(foldBy('name')).toThrow('a key must not depend on personal data');
  });
});
