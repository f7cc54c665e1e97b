import { createHmac } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import {
  aggregate,
  contract,
  embed,
  get,
  port,
  post,
  saga,
  service,
  system,
  view,
  webhook,
  worker,
  z,
  type Embedded,
} from 'tradewind';
import { testDatabase, sql } from '../../../test/harness/database.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';

const sale = z.object({ saleId: z.string(), note: z.string() });
const till = contract('till', { commands: { Ring: sale, Charge: sale }, events: { Rung: sale, Charged: sale } });
const bank = port<{ charge(id: string): unknown; close?(): void }>('bank', {
  open: () => Promise.reject(new Error('the port was opened')),
  simulate: () => ({ charge: () => undefined }),
});
const paying = saga(till, 'paying', { input: sale, id: 'saleId' }).step(till.Charge, {
  done: till.Charged,
  mayStay: true,
});
const sales = view('sales', { from: [till], row: sale, key: 'saleId', on: { Rung: (_, rung) => rung } });
const sign = (body: string | Uint8Array) => createHmac('sha256', 'secret').update(body).digest('hex');

/** Declares a release whose sales have this mark in their notes. */
function tillOf(mark = '') {
  const register = aggregate(till, 'sale', {
    id: 'saleId',
    initial: {},
    decide: { Ring: ({ saleId, note }) => till.Rung({ saleId, note: note + mark }) },
    evolve: {},
  });
  const charge = worker(till.Charge, {
    uses: [bank],
    run: async (data, { use }) => (await use(bank).charge(data.saleId), till.Charged(data)),
  });
  const hook = webhook(till, 'shop', {
    path: '/hook',
    headers: ['signature'],
    verify({ body, headers }) {
      if (headers.signature !== sign(body)) throw new Error('The signature is wrong.');
      return sale.parse(JSON.parse(Buffer.from(body).toString()));
    },
    id: ({ saleId }) => saleId,
    key: 'saleId',
    handle: (data) => till.Ring(data),
  });
  const open = { roles: ['customer'], shared: true };
  const routes = [
    post('/sales', till.Ring, { ...open, takes: 'all', shows: 'all' }),
    get('/sales', sales, { ...open, shows: 'all' }),
    post('/payments', paying, { ...open, takes: 'all' }),
  ] as const;
  return system('till', { services: [service(till, [register, charge, hook, ...routes])] });
}

let database: Awaited<ReturnType<typeof testDatabase>>;
const calls: string[] = [];
const own = { charge: (id: string) => void calls.push(id), close: () => void calls.push('closed') };
const options = () => ({ databaseUrl: database.url, env: { LOG_LEVEL: 'silent' }, ports: [[bank, own]] as const });
beforeAll(async () => void (database = await testDatabase()));
afterAll(() => database.drop());

const caller = ({ headers }: Request) =>
  headers.has('guest') ? { customer: String(headers.get('guest')) } : undefined;
const request = (path: string, init: RequestInit = {}) =>
  new Request(`http://app.example/till${path}`, { ...init, headers: { guest: 'ada', ...init.headers } });
const ring = (saleId: string, note = '') =>
  request('/sales', {
    method: 'POST',
    headers: { 'content-type': 'application/json', 'idempotency-key': saleId },
    body: JSON.stringify({ saleId, note }),
  });

describe('a handler of Web requests', () => {
  let running: Embedded;
  let api: (request: Request) => Promise<Response>;
  beforeAll(async () => {
    running = await embed(tillOf(), options());
    api = running.fetchHandler({ caller, prefix: '/till' });
  });
  afterAll(() => running.stop());

  test('serves a write, a read and a conditional read under its prefix', async () => {
    const { after } = (await (await api(ring('s1', 'é'))).json()) as { after: string };
    const list = await api(request(`/sales?after=${after}`));
    expect(await list.json()).toEqual({ items: [{ saleId: 's1', note: 'é' }] });
    const statuses = [{ method: 'HEAD' }, { headers: { 'if-none-match': '*' } }].map((init) =>
      api(request('/sales', init)),
    );
    expect((await Promise.all(statuses)).map(({ status, body }) => [status, body])).toEqual([
      [200, null],
      [304, null],
    ]);
    expect((await api(new Request('http://app.example/till/sales'))).status).toBe(401);
  });

  test('gives a webhook the bytes that were signed, and streams what follows until the client leaves', async () => {
    const leaving = new AbortController();
    const { body } = await api(request('/sales', { headers: { accept: 'text/event-stream' }, signal: leaving.signal }));
    let text = '';
    const reading = (async () => {
      for await (const chunk of body!) text += Buffer.from(chunk as Uint8Array).toString();
    })();
    const signed = '{ "note":"a",\n "saleId": "by-hook" }';
    const deliver = (signature: string) =>
      api(request('/hook', { method: 'POST', body: signed, headers: { signature } }));
    expect([(await deliver('wrong')).ok, (await deliver(sign(signed))).ok]).toEqual([false, true]);
    await waitUntil('the sale has come', () => text.includes('by-hook'));
    leaving.abort();
    await reading;
  });

  test('refuses an endless body, and answers 500 if the application has read the body', async () => {
    const endless = new ReadableStream({ pull: (stream) => stream.enqueue(new Uint8Array(65_536)) });
    expect((await api(request('/sales', { method: 'POST', body: endless, duplex: 'half' }))).status).toBe(413);
    const read = ring('s2');
    await read.text();
    expect((await api(read)).status).toBe(500);
  });
});

test("a port gets the application's object, which is neither opened nor closed", async () => {
  const running = await embed(tillOf(), options());
  await running.as({ customer: 'ada' }).start(paying, { saleId: 'p1', note: '' });
  await waitUntil('the bank is called', () => calls.length > 0);
  await running.stop();
  expect(calls).toEqual(['p1']);
});

test.each<[string, () => Promise<unknown>]>([
  ['a list of pairs', () => embed(tillOf(), { ...options(), ports: { bank: own } as never })],
  // @ts-expect-error -- The object lacks the port's method.
  ['the port bank is undefined', () => embed(tillOf(), { ...options(), ports: [[bank, undefined]] })],
  ['uses the port mail', () => embed(tillOf(), { ...options(), ports: [[{ ...bank, name: 'mail' }, own]] })],
  ['did you mean ports?', () => embed(tillOf(), { port: [[bank, own]] } as never)],
  ['did you mean databaseUrl?', () => embed(tillOf(), { databaseURL: database.url } as never)],
  ["'replace' or 'reuse'", () => embed(tillOf(), { ...options(), again: true as never })],
  ['names the service ./till.ts by its path', () => embed(system('till', { services: ['./till.ts'] }))],
])('a call is refused with "%s"', (message, call) => expect(call()).rejects.toThrow(message));

test('a reload runs the new code, also for an earlier handler, and leaves no connection behind', async () => {
  const first = await embed(tillOf(' 1'), { ...options(), again: 'replace' });
  const api = first.fetchHandler({ caller, prefix: '/till' });
  const noteOf = async (id: string) =>
    ((await (await api(ring(id))).json()) as { events: { data: object }[] }).events[0]?.data;
  await embed(tillOf(' 2'), { ...options(), again: 'reuse' });
  expect(await noteOf('r1')).toMatchObject({ note: ' 1' });
  const [, last] = await Promise.all(
    [' 3', ' 4'].map((mark) => embed(tillOf(mark), { ...options(), again: 'replace' })),
  );
  expect(await noteOf('r2')).toMatchObject({ note: ' 4' });
  const { events } = await first.as({ customer: 'ada' }).send(till.Ring, { saleId: 'r3', note: '' });
  expect(events[0]?.data).toMatchObject({ note: ' 4' });
  await last?.stop();
  const others = 'select from pg_stat_activity where datname = current_database() and pid <> pg_backend_pid()';
  await waitUntil('all connections are closed', async () => (await sql(database.url, others)).length === 0);
});

test('a step that uses a handle during a reload ends once, and a reload that fails leaves the system running', async () => {
  const answers: string[] = [];
  const [called, replaced] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const slow = {
    async charge(saleId: string) {
      called.resolve();
      await replaced.promise;
      await ada.list(sales);
      answers.push(saleId);
    },
  };
  const reload = (mark: string, more = {}) =>
    embed(tillOf(mark), { ...options(), ports: [[bank, slow]], again: 'replace', ...more });
  const running = await reload(' old');
  const ada = running.as({ customer: 'ada' });
  let rung = 0;
  const isOf = async (mark: string) =>
    JSON.stringify(await ada.send(till.Ring, { saleId: `d${(rung += 1)}`, note: '' })).includes(mark);
  await expect(reload(' broken', { env: { DATABASE_CONNECTIONS: 'many' } })).rejects.toThrow('DATABASE_CONNECTIONS');
  expect(await isOf(' old')).toBe(true);
  await ada.start(paying, { saleId: 'p2', note: '' });
  await called.promise;
  const reloading = reload(' new');
  await waitUntil('the new code answers', () => isOf(' new'));
  replaced.resolve();
  await reloading;
  expect(answers).toEqual(['p2']);
  await running.stop();
  expect(answers).toEqual(['p2']);
});
