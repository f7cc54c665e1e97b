import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import type { TokenSubject } from '@tradewind/chassis/jose/issuer.ts';
import { openDatabaseIssuer } from '@tradewind/run/running-system/one-database/issuer.ts';
import type { RunningSystem } from '@tradewind/run/serve/run-system.ts';
import { route, tables } from 'tradewind';
import { sql } from '../../../test/harness/database.ts';
import { OneDatabaseBed } from '../../../test/harness/one-database.ts';
import { SystemTestBed } from '../../../test/harness/system-test-bed.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { assembleSystem } from '../systems/system.ts';
import { couriers, couriersService, positionReads } from './conformance/couriers.ts';
import { TablesBed } from './conformance/tables-bed.ts';
import { findOwnerFault } from './written-owners.ts';

jest.setTimeout(60_000);

const declared = assembleSystem(couriers, [couriersService]);
let bed: OneDatabaseBed;
let processes: RunningSystem[];
let issuer: Awaited<ReturnType<typeof openDatabaseIssuer>>;

beforeAll(async () => {
  bed = await OneDatabaseBed.open();
  const env = { PERSONAL_KEYS_IN_DATABASE: 'true' };
  processes = [await bed.serve(declared, env), await bed.serve(declared, env)];
  issuer = await openDatabaseIssuer(processes[0]!.database.url);
});
afterAll(() => bed.close());

interface Options {
  body?: object;
  headers?: Record<string, string>;
  process?: number;
}

async function begin(as: TokenSubject, line: string, { body, headers: more, process = 0 }: Options) {
  const [method = '', path = ''] = line.split(' ');
  const headers = { authorization: `Bearer ${await issuer.issue(as)}`, 'content-type': 'application/json', ...more };
  return processes[process]!.handler({ method, path, headers, body: Buffer.from(JSON.stringify(body) ?? '') });
}

async function send(as: TokenSubject, line: string, options: Options = {}) {
  const { status, body } = await begin(as, line, options);
  return { status, body: JSON.parse(String(body) || 'null') };
}

/** Watches in the second process, while the tests write in the first. */
async function watch(tenant: string, path: string) {
  const { rest } = await begin(operatorOf(tenant), `GET ${path}`, {
    headers: { accept: 'text/event-stream' },
    process: 1,
  });
  const answers: string[] = [];
  rest!.on('data', (chunk: Buffer) => answers.push(...(/(?<=^data: ).*$/m.exec(chunk.toString()) ?? [])));
  const until = (expected: object) =>
    waitUntil(`the stream has ${JSON.stringify(expected)}`, async () => answers.at(-1) === JSON.stringify(expected));
  return { answers, until, [Symbol.dispose]: () => rest!.destroy() };
}

const operatorOf = (tenant: string) => ({ operator: 'olga', tenant });
const move = (tenant: string, customer: string, lat: number) =>
  send({ customer, tenant }, 'PUT /position', { body: { lat } });
const textsOf = async (tenant: string) => (await send(operatorOf(tenant), 'GET /notes')).body.items;

test('requests with one key write once, also at the same time in two processes, and no answer is stored', async () => {
  const options = { body: { text: 'ring twice' }, headers: { 'idempotency-key': 'k1' } };
  const post = (process: number) => send({ customer: 'cy', tenant: 'keys' }, 'POST /notes', { ...options, process });
  const answers = [...(await Promise.all([post(0), post(1)])), await post(0)];
  expect(answers[0]).toEqual({ status: 201, body: { id: expect.any(Number), text: 'ring twice' } });
  expect(answers).toEqual([answers[0], answers[0], answers[0]]);
  expect(await textsOf('keys')).toEqual([{ text: 'ring twice' }]);
  const stored = await sql(bed.url, 'select r::text from tradewind_couriers.answers r');
  expect(stored).toHaveLength(1);
  expect(JSON.stringify(stored)).not.toContain('ring twice');
});

test('a refusal and a condition that cannot be checked leave no row', async () => {
  const cy = { customer: 'cy', tenant: 'refusals' };
  expect(await send(cy, 'POST /notes', { body: { text: '' } })).toMatchObject({ status: 409 });
  expect(await send(cy, 'POST /notes', { body: { text: 'a' }, headers: { 'if-match': '"1"' } })).toMatchObject({
    status: 412,
  });
  expect(await textsOf('refusals')).toEqual([]);
});

test('a write reaches no row of another owner or tenant, and must show whose rows it has written', async () => {
  const { body } = await send({ customer: 'cy', tenant: 'owners' }, 'POST /notes', { body: { text: 'mine' } });
  const change = async (customer: string, tenant: string, returns = true) =>
    (await send({ customer, tenant }, `PUT /notes/${body.id}`, { body: { text: `by ${customer}`, returns } })).status;
  expect(await change('eve', 'owners')).toBe(404);
  expect(await change('eve', 'owners', false)).toBe(500);
  expect(await change('cy', 'others')).toBe(204);
  expect(await textsOf('owners')).toEqual([{ text: 'mine' }]);
  expect(await change('cy', 'owners')).toBe(204);
  expect(await textsOf('owners')).toEqual([{ text: 'by cy' }]);
});

test('an empty list of rows hides no write to the row of another owner', async () => {
  const { body } = await send({ customer: 'cy', tenant: 'unwrapped' }, 'POST /notes', { body: { text: 'mine' } });
  const change = { body: { text: 'by eve', returns: false, unwraps: true } };
  const statusFor = async (id: number) =>
    (await send({ customer: 'eve', tenant: 'unwrapped' }, `PUT /notes/${id}`, change)).status;
  expect([await statusFor(body.id), await statusFor(0)]).toEqual([500, 204]);
  expect(await textsOf('unwrapped')).toEqual([{ text: 'mine' }]);
});

test('a stream follows the writes of another process that are about its id, and is not read for others', async () => {
  using ofDi = await watch('streams', '/positions/di');
  using ofEd = await watch('streams', '/positions/ed');
  await move('streams', 'di', 1);
  await ofDi.until({ lat: 1 });
  await move('streams', 'ed', 1);
  await ofEd.until({ lat: 1 });
  const before = positionReads.get('ed');
  await move('elsewhere', 'ed', 9);
  await move('streams', 'di', 2);
  await ofDi.until({ lat: 2 });
  expect(positionReads.get('ed')).toBe(before);
  expect(ofEd.answers).toEqual(['{}', '{"lat":1}']);
});

test('a query without `about` follows every write', async () => {
  using notes = await watch('lists', '/notes');
  await send({ customer: 'cy', tenant: 'lists' }, 'POST /notes', { body: { text: 'new' } });
  await notes.until({ items: [{ text: 'new' }] });
  expect(notes.answers).toHaveLength(2);
});

test('a query follows its projection', async () => {
  const olga = operatorOf('shifts');
  await waitUntil('the projection is built', async () => (await send(olga, 'GET /shifts/cy')).status === 200);
  using shifts = await watch('shifts', '/shifts/cy');
  await send(olga, 'POST /shifts', { body: { courierId: 'cy' }, headers: { 'idempotency-key': 'k1' } });
  await shifts.until({ items: [{ id: 'cy' }] });
  expect(shifts.answers).toHaveLength(2);
});

test("an export finds a person's rows, and an erasure removes them from the tables and from a stream", async () => {
  await move('erasures', 'fay', 5);
  await move('untouched', 'fay', 6);
  using seen = await watch('erasures', '/positions/fay');
  const olga = operatorOf('erasures');
  const found = await send(olga, 'GET /personal-data/couriers/ports?subject=fay');
  expect(found.body).toEqual({ ports: [{ port: 'tables', data: [{ lat: 5 }] }] });
  const left = await send(olga, 'POST /personal-data/couriers/ports', { body: { subject: 'fay' } });
  expect(left.body).toEqual({ ports: [{ port: 'tables' }] });
  await seen.until({});
  expect((await send(operatorOf('untouched'), 'GET /positions/fay')).body).toEqual({ lat: 6 });
});

test('writes without keys add no row to any table', async () => {
  const countRows = () =>
    sql(
      bed.url,
      `select (select count(*) from tradewind_couriers__projections.marks) + (select count(*) from tradewind_couriers.answers)
         + (select count(*) from tradewind_couriers.events) + (select count(*) from tradewind_couriers__tables.positions) as rows`,
    );
  await move('growth', 'gil', 0);
  const before = await countRows();
  for (let lat = 1; lat <= 10; lat += 1) expect((await move('growth', 'gil', lat)).status).toBe(204);
  expect(await countRows()).toEqual(before);
  expect(await bed.checkLedger(declared)).toMatchObject({ holds: true });
});

test('a change is found even if a later transaction has committed first', () =>
  TablesBed.with('owner', async (tablesBed) => {
    const store = await tablesBed.start({ migrations: {} });
    const start = await store.readChanges(undefined);
    const slow = await store.begin('step');
    slow.markChanged(1);
    await store.transact('step', async (transaction) => transaction.markChanged(2));
    const first = await store.readChanges(start.position);
    await slow.commit();
    const second = await store.readChanges(first.position);
    const third = await store.readChanges(second.position);
    expect([start, first, second, third].map(({ slots }) => slots)).toEqual([undefined, [2], [1], []]);
    expect((await store.readChanges({ ...third.position, run: 'earlier' })).slots).toBeUndefined();
  }));

test('without a database, `simulate` writes once for each key', async () => {
  const memory = new SystemTestBed();
  const replica = await memory.start(couriersService);
  const post = async (key: string) =>
    (await memory.request(replica, 'POST /notes', { caller: 'customer:cy;tenant=north', key, body: { text: 'a' } }))
      .body;
  const ids = [await post('k1'), await post('k1'), await post('k2')].map((body) => body['id']);
  await memory.stop();
  expect(ids).toEqual([1, 1, 2]);
});

test('tables that a route writes must say how a person is erased', () => {
  const silent = tables({ migrations: {} });
  const write = () => silent.write({ run: () => undefined });
  const options = { uses: [silent], answers: { 204: null }, write, answer: () => ({ status: 204 }) as const };
  expect(() => route('POST', '/rows', options)).toThrow(/needs the option people/);
});

test.each([
  [{ rows: [{ courier_id: 'cy' }], rowCount: 1 }, undefined],
  [[{ courierId: 'cy' }, { courierId: 'eve' }], 'foreign'],
  [{ courierId: null }, 'foreign'],
  [{ rows: [], rowCount: 0 }, undefined],
  [{ rows: [], rowCount: 1 }, 'unshown'],
  [{ count: 1 }, 'unshown'],
  [undefined, 'unshown'],
])('the owner of %j is checked', (returned, fault) => {
  expect(findOwnerFault(returned, { field: 'courierId', id: 'cy' })).toBe(fault);
});
