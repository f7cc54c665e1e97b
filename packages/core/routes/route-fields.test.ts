import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { aggregate, contract, get, id, post, saga, schedule, service, view, worker, z, type Part } from 'tradewind';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';
import { inspect } from '../systems/runtime/manifest.ts';

const account = z.object({
  accountId: id,
  customerId: id,
  name: z.string(),
  level: z.enum(['basic', 'vip']),
  cents: z.int().default(7),
  note: z.string().optional(),
});
const line = z.object({ item: z.int(), note: z.string() });
const bank = contract('bank', { commands: { Open: account, Post: line }, events: { Opened: account, Posted: line } });
const accounts = aggregate(bank, 'account', {
  id: 'accountId',
  initial: { customerId: '', name: '', cents: 0 },
  decide: { Open: bank.Opened },
  evolve: { Opened: (_, { customerId, name, cents }) => ({ customerId, name, cents }) },
});
const posting = worker(bank.Post, { run: bank.Posted });
const list = view('list', {
  from: [bank],
  row: account,
  key: 'accountId',
  by: ['customerId', 'level'],
  sort: ['cents', 'name'],
  search: ['name', 'note'],
  totals: { all: { by: [] } },
  on: { Opened: (_, data) => data },
});
const opening = saga(bank, 'opening', { input: account, id: 'accountId' }).step(bank.Open, {
  done: bank.Opened,
  mayStay: true,
});
const own = { owner: 'customerId' };
const signUp = { ...own, takes: ['name'], fixed: { level: 'basic' } };
const bankWith = (...parts: Part[]) => service(bank, [accounts, posting, ...parts]);

let bed: SystemTestBed;
let replica: Replica;
const send = (request: string, body?: object, key?: string, caller = 'customer:eve') =>
  bed.request(replica, request, { caller, body, key });
beforeEach(() => void (bed = new SystemTestBed()));
afterEach(() => bed.stop());

describe('routes that choose their fields', () => {
  const shows = ['accountId', 'name'];
  const declared = bankWith(
    post('/accounts', bank.Open, { ...signUp, shows: ['name'] }),
    post('/openings', opening, signUp),
    get('/accounts/{id}', accounts, { ...own, shows: ['name'] }),
    get('/openings/{id}', opening, { ...own, shows }),
    get('/rows', list, { ...own, shows }),
    get('/rows/{accountId}', list, { ...own, shows }),
  );
  beforeEach(async () => void (replica = await bed.start(declared)));

  describe.each(['/accounts', '/openings'])('POST %s', (path) => {
    test.each([{ level: 'vip' }, { level: 'basic' }, { cents: 9 }, { note: 'x' }, { accountId: 'mine' }])(
      'refuses %j',
      async (more) => {
        expect((await send(`POST ${path}`, { name: 'Eve', ...more })).body.code).toBe('request-invalid');
        expect(bed.stored('bank')).toEqual([]);
      },
    );

    test('fills in fixed values, defaults, the owner and the id', async () => {
      const { body } = await send(`POST ${path}`, { name: 'Eve' });
      await bed.clock.sleep(2_000);
      const opened = bed.stored('bank').find(({ type }) => type.includes('opened'));
      expect(opened?.data).toEqual({ accountId: body.id, customerId: 'eve', name: 'Eve', level: 'basic', cents: 7 });
    });
  });

  test("a command's answer shows the chosen fields, also when it is made again from the events", async () => {
    const first = await send('POST /accounts', { name: 'Eve' }, 'k');
    expect(first.body.events).toEqual([{ type: 'Opened', data: { name: 'Eve' } }]);
    bed.loseResponses('bank');
    expect((await send('POST /accounts', { name: 'Eve' }, 'k')).body).toEqual(first.body);
  });

  test('reads show the chosen fields, and their owner need not be one', async () => {
    const accountId = (await send('POST /openings', { name: 'Eve' })).body.id;
    await bed.clock.sleep(2_000);
    const shown = { accountId, name: 'Eve' };
    expect((await send(`GET /accounts/${accountId}`)).body.state).toEqual({ name: 'Eve' });
    expect((await send(`GET /openings/${accountId}`)).body.input).toEqual(shown);
    expect((await send(`GET /rows/${accountId}`)).body).toEqual(shown);
    expect((await send('GET /rows?sort=name')).body).toEqual({ items: [shown] });
    expect((await send(`GET /rows/${accountId}`, undefined, undefined, 'customer:bob')).status).toBe(404);
  });

  test.each(['level=vip', 'sort=cents', 'cents.gt=5', 'search=x'])(
    'a list does not tell a hidden field by %s',
    async (query) => {
      expect((await send(`GET /rows?${query}`)).body.code).toBe('request-invalid');
    },
  );

  test('the OpenAPI document has no other field', async () => {
    const { paths } = (await send('GET /openapi.json')).body as { paths: Record<string, object> };
    const fieldsAt = (path: string) =>
      new Set(JSON.stringify(paths[path]).match(/(?<=")(level|cents|note|name)(?=":\{)/g));
    for (const path of ['/accounts', '/openings', '/accounts/{id}', '/openings/{id}', '/rows', '/rows/{accountId}'])
      expect([path, fieldsAt(path)]).toEqual([path, new Set(['name'])]);
  });
});

test.each<[string, () => Part]>([
  ['does not take level, which has no default', () => post('/a', bank.Open, { ...own, takes: ['name'], shows: [] })],
  ['names nmae, which is not a field', () => post('/a', opening, { ...signUp, takes: ['nmae'] })],
  ['names levl, which is not a field', () => post('/a', opening, { fixed: { levl: 'basic' } })],
  ['fixes level to a value that does not fit', () => post('/a', opening, { fixed: { level: 'gold' } })],
  [
    'fixes name, and also takes it',
    () => post('/a', opening, { ...own, takes: ['name'], fixed: { name: 'x', level: 'vip' } }),
  ],
  ['fixes customerId, and also takes it', () => post('/a', opening, { ...own, fixed: { customerId: 'x' } })],
  ['shows nmae, which is not a field of the view', () => get('/a', list, { shows: ['nmae'] })],
  ['shows nmae, which is not a field of the input', () => get('/a/{id}', opening, { shows: ['nmae'] })],
  ['shows nmae, which is not a field of the initial state', () => get('/a/{id}', accounts, { shows: ['nmae'] })],
  ['shows nmae, which is not a field of an event', () => post('/a', bank.Open, { shows: ['nmae'] })],
  ['cannot have the option shows', () => get('/a', list.totals.all, { shows: ['count'] })],
  ['cannot have the option shows', () => post('/a', opening, { shows: ['name'] })],
  ['cannot have the option takes', () => post('/a/{id}', opening.cancel, { takes: [] })],
  ['cannot have the option fixed', () => get('/a', list, { fixed: { level: 'vip' } } as object)],
])('a route is refused with "%s"', (message, declare) => expect(() => inspect(bankWith(declare()))).toThrow(message));

describe('a request for a saga', () => {
  const batch = z.object({ batchId: id, note: z.string().default(''), items: z.array(z.int()).default([]) });
  const each = ({ items }: { items: number[] }) => items.map((item) => ({ item }));
  const begin = (name: string) => saga(bank, name, { input: batch, id: 'batchId' });
  const direct = begin('direct').step(bank.Post, { each, done: bank.Posted, mayStay: true });
  const slim = begin('slim').step(bank.Post, {
    each,
    data: (_, __, { item }) => ({ ...item, note: '' }),
    done: bank.Posted,
    mayStay: true,
  });
  const answered = slim.step(bank.Post, {
    name: 'again',
    each: (_, { Posted }) =>
      Object.values(Posted)
        .slice(0, 2)
        .map(({ item }) => ({ item })),
    done: bank.Posted,
    mayStay: true,
  });
  const greeting = slim.step(bank.Post, {
    name: 'again',
    each,
    data: ({ note }, { Posted }, { item }) => ({ ...item, note: `${Posted[item.item]?.note.trim()} ${note}` }),
    done: bank.Posted,
    mayStay: true,
  });
  const nested = begin('nested').child(direct, { each, data: ({ items }) => ({ items, note: '' }) });
  const nightly = schedule('nightly', {
    cron: '0 3 * * *',
    zone: 'UTC',
    missed: 'all',
    start: direct,
    data: ({ runId }) => ({ batchId: runId, note: '', items: [] }),
  });
  const items = Array.from({ length: 40 }, (_, at) => at);
  const open = async (started: typeof direct, SAGA_BYTES = 100_000) =>
    (replica = await bed.start(
      bankWith(
        nightly,
        nested,
        post('/batches', started, { roles: ['customer', 'operator'], shared: true, takes: 'all' }),
      ),
      { settings: { SAGA_BYTES } },
    ));

  test.each([
    ['a large field in each command', direct, 'x'.repeat(5_000), 413],
    ['a small one', direct, 'x', 202],
    ['a large field that no command has', slim, 'x'.repeat(5_000), 202],
    ['a large field for a short list of answers', answered, 'x'.repeat(5_000), 202],
    ['a large field beside an answer in each command', greeting, 'x'.repeat(5_000), 413],
    ['a list for each child', nested, '', 413],
  ])('with %s is judged by what its lists would send', async (_, started, note, status) => {
    await open(started as typeof direct);
    const answer = await send('POST /batches', { note, items }, 'k', 'operator:olga');
    expect([answer.status, bed.stored('bank').some(({ type }) => type.includes('saga'))]).toEqual([
      status,
      status === 202,
    ]);
  });

  test('that a higher limit has let in keeps its answer, and its saga ends', async () => {
    const start = () => send('POST /batches', { note: 'x'.repeat(5_000), items }, 'k', 'operator:olga');
    await open(direct, 1_000_000);
    const first = await start();
    await replica.stop();
    await open(direct);
    expect(await start()).toEqual({ ...first, status: 202 });
    await bed.clock.sleep(60_000);
    expect(bed.happened('bank')).toHaveLength(items.length);
  });

  test.each([
    ['customer:eve', 'nightly.20260102T030000Z', 422],
    ['customer:eve', '01234567-89ab-8def-8123-456789abcdef', 422],
    ['customer:eve', 'weekly.20260102T030000Z', 202],
    ['customer:eve', '01234567-89ab-4def-8123-456789abcdef', 202],
    ['operator:olga', 'nightly.20260102T030000Z', 202],
  ])('by %s with the id %s, where a schedule and a parent make ids, gets %d', async (caller, batchId, status) => {
    await open(direct);
    expect((await send('POST /batches', { batchId }, 'k', caller)).status).toBe(status);
  });
});
