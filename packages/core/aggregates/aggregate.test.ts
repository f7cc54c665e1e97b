import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { contract } from '@tradewind/messages/contract.ts';
import { Refusal } from '@tradewind/messages/decider.ts';
import { z } from 'zod';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';
import { get } from '../http/route.ts';
import { decodeWrite } from '../http/write-token.ts';
import { post } from '../routes/post.ts';
import { readSettings } from '../services/runtime/create-service.ts';
import { service } from '../services/service.ts';
import { aggregate } from './aggregate.ts';

const opening = z.object({ accountId: z.string(), holder: z.string().toLowerCase() });
const payment = opening.extend({ amount: z.int() });
const accounts = contract('accounts', {
  commands: { Open: opening, Pay: payment, Spoil: opening },
  events: { Opened: opening, Paid: payment.extend({ amount: z.int().positive() }), Spoiled: opening },
});
const account = aggregate(accounts, 'account', {
  id: 'accountId',
  initial: { holder: '', balance: 0 },
  decide: {
    Open: (given, { holder }) => (holder ? [] : accounts.Opened(given)),
    Pay(given, { balance }) {
      if (given.amount > balance) throw new Refusal('balance-too-low', `Only ${balance} is left.`);
      return accounts.Paid(given);
    },
    Spoil: accounts.Spoiled,
  },
  evolve: {
    Opened: (_, { holder }) => ({ holder, balance: 10 }),
    Paid: (state, { amount }) => ({ ...state, balance: state.balance - amount }),
    Spoiled: (state) => Object.assign(state, { balance: 0 }),
  },
});
const owner = 'holder';
const declared = service(accounts, [
  account,
  post('/accounts', accounts.Open, { owner, takes: 'all', shows: 'all' }),
  post('/accounts/{accountId}/payments', accounts.Pay, { owner, takes: 'all', shows: 'all' }),
  post('/accounts/{accountId}/spoil', accounts.Spoil, { owner, takes: 'all', shows: 'all' }),
  get('/accounts/{id}', account, { owner, shows: 'all' }),
]);

let bed: SystemTestBed;
let replica: Replica;
const caller = 'customer:ada';
beforeEach(async () => {
  bed = new SystemTestBed();
  replica = await bed.start(declared);
  await bed.request(replica, 'POST /accounts', { caller, body: { accountId: 'a1' } });
});
afterEach(() => bed.stop());

const pay = (amount: number, options = {}, to = replica) =>
  bed.request(to, 'POST /accounts/a1/payments', { caller, body: { amount }, ...options });
const balance = async () => Object((await bed.request(replica, 'GET /accounts/a1', { caller })).body.state).balance;

test('a command answers with its events and names its write; a repeated key has no second effect', async () => {
  const first = await pay(3, { key: 'k' });
  expect(first.body.events).toEqual([{ type: 'Paid', data: { accountId: 'a1', holder: 'ada', amount: 3 } }]);
  expect(decodeWrite(String(first.body.after))).toEqual({ service: 'accounts', stream: 'account-a1', version: 2 });
  expect(await pay(3, { key: 'k' })).toEqual(first);
  expect(await balance()).toBe(7);
});

test('OpenAPI says that an operator must send the owner, which a customer may leave out', async () => {
  const { body } = await bed.request(replica, 'GET /openapi.json');
  const { properties, required = [] } =
    Object(body).paths['/accounts'].post.requestBody.content['application/json'].schema;
  expect(required).not.toContain(owner);
  expect(properties[owner].description).toMatch(
    /^A customer may leave this out.* Required with the token of an operator\.$/,
  );
});

test('a key is kept for as long as the setting says, and OpenAPI tells that time', async () => {
  const documentOf = async (to: Replica) => JSON.stringify((await bed.request(to, 'GET /openapi.json')).body);
  expect(await documentOf(replica)).toContain('For 24h,');
  await replica.stop();
  replica = await bed.start(declared, { settings: readSettings(declared, { IDEMPOTENCY_KEYS_KEPT: '15m' }) });
  expect(await documentOf(replica)).toContain('For 15m,');
  const balances = [];
  for (const minutes of [0, 14, 7]) {
    await bed.clock.sleep(minutes * 60_000);
    await pay(3, { key: 'k' });
    balances.push(await balance());
  }
  expect(balances).toEqual([7, 7, 4]);
});

test.each(['7', '30s', '0d', '4000d', 'week'])('keys cannot be kept for "%s"', (time) => {
  expect(() => readSettings(declared, { IDEMPOTENCY_KEYS_KEPT: time })).toThrow(
    'IDEMPOTENCY_KEYS_KEPT: must be a time',
  );
});

test('a refusal is a 409 under its own code, also when two replicas race', async () => {
  const other = await bed.start(declared);
  const answers = await Promise.all([pay(6), pay(6, {}, other)]);
  expect(answers.map(({ status }) => status).sort()).toEqual([200, 409]);
  expect(answers.find(({ status }) => status === 409)?.body).toMatchObject({
    code: 'balance-too-low',
    detail: 'Only 4 is left.',
  });
});

test('a customer neither sees nor changes what another owns', async () => {
  const eve = { caller: 'customer:eve' };
  const answers = [await pay(1, eve), await pay(99, eve), await bed.request(replica, 'GET /accounts/a1', eve)];
  expect(answers.map(({ status }) => status)).toEqual([404, 404, 404]);
  expect((await bed.request(replica, 'POST /accounts', { caller: 'customer:ADA', body: {} })).status).toBe(403);
  expect(await balance()).toBe(10);
});

test('an event that misfits its schema, or on which evolve changes the state in place, is not stored', async () => {
  expect((await pay(-1)).status).toBe(500);
  expect((await bed.request(replica, 'POST /accounts/a1/spoil', { caller })).status).toBe(500);
  expect([bed.happened('accounts'), await balance()]).toEqual([['opened'], 10]);
});

test('a state may have a union of literals, which `evolve` writes without a cast', () => {
  const doors = contract('doors', {
    commands: { Open: z.object({ id: z.string() }) },
    events: { Opened: z.object({}) },
  });
  const door = aggregate(doors, 'door', {
    id: 'id',
    initial: { status: 'shut' as 'shut' | 'open' },
    decide: { Open: (_, { status }) => (status === 'open' ? [] : doors.Opened({})) },
    evolve: { Opened: (state) => ({ ...state, status: 'open' }) },
  });
  expect(service(doors, [door]).parts).toContain(door);
});
