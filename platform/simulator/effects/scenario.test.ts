import { describe, expect, test } from '@jest/globals';
import { aggregate, ask, contract, id, on, port, Refusal, route, saga, schedule, settings, worker, z } from 'tradewind';
import { given } from 'tradewind/testing';

const order = z.object({ orderId: id, cents: z.int() });
const prices = contract('prices', { questions: { Fee: { question: z.object({}), answer: z.int() } } });
const till = contract('till', {
  commands: { Charge: order, Note: order, Bill: z.object({ runId: id, orderId: id }) },
  events: { Charged: order, Noted: order, Closed: z.object({ orderId: id }) },
});
const bank = port('bank', {
  open: () => ({ charges: new Map<string, number>() }),
  simulate: ({ durable }) => ({ charges: durable(() => new Map<string, number>()) }),
});
const fee = ask(prices.Fee);
const limits = settings({ MOST_CENTS: z.coerce.number().default(1_000) });
const book = aggregate(till, 'book', {
  id: 'orderId',
  initial: { cents: 0 },
  decide: { Note: till.Noted },
  evolve: { Noted: (state, { cents }) => ({ cents: state.cents + cents }) },
});
const first = { orderId: 'o1', cents: 100 };

describe('a worker', () => {
  const charge = worker(till.Charge, {
    uses: [bank, fee, limits],
    async run({ orderId, cents }, { use, key }) {
      if (cents > use(limits).MOST_CENTS) throw new Refusal('too-much', 'That is too much.');
      const total = cents + (await use(fee)({}));
      use(bank).charges.set(key, total);
      return till.Charged({ orderId, cents: total });
    },
  });
  const withFee = given(charge).using(fee, async () => 5);

  test('gets simulated ports, default settings and the stand-ins of the test, and one key for all its calls', async () => {
    const done = await withFee.when(till.Charge(first), { key: 'k1', times: 2 });
    done.thenEvents(till.Charged({ ...first, cents: 105 }));
    expect([...done.use(bank).charges]).toEqual([['k1', 105]]);
  });

  test('fails if its answer breaks its schema', async () => {
    const wrong = worker(till.Charge, { run: (data) => till.Charged({ ...data, cents: 0.5 }) });
    await expect(given(wrong).when(till.Charge(first))).rejects.toThrow('cents');
  });

  test('gets other settings and another adapter', async () => {
    const refused = await withFee.using(limits, { MOST_CENTS: 99 }).when(till.Charge(first));
    expect(() => refused.thenRefused('too-much').thenEvents()).toThrow('the refusal too-much: That is too much.');
    const charges = new Map<string, number>();
    await withFee.using(bank, { charges }).when(till.Charge(first));
    expect([...charges.values()]).toEqual([105]);
  });

  test('reads an aggregate that has had the given events, and reports to it', async () => {
    const doubling = worker(till.Charge, {
      uses: [book],
      run: async ({ orderId }, { use }) =>
        till.Note({ orderId, cents: 2 * (await use(book).load(orderId)).state.cents }),
    });
    const done = await given(doubling, till.Noted(first)).when(till.Charge(first));
    expect(done.thenEvents().sent).toEqual([till.Note({ ...first, cents: 200 })]);
  });

  test.each<[string, () => Promise<unknown>]>([
    ['the question prices.Fee needs a stand-in', () => given(charge).when(till.Charge(first))],
    ['does not use the aggregate book', () => withFee.using(book, {}).when(till.Charge(first))],
    ['takes Charge only', () => withFee.when(till.Note(first))],
    ['does not fit Charge', () => withFee.when(till.Charge({ ...first, cents: 0.5 }))],
    ['expected 100, got 105', async () => (await withFee.when(till.Charge(first))).thenEvents(till.Charged(first))],
    ['did not refuse', async () => (await withFee.when(till.Charge(first))).thenRefused()],
    ['no answer', () => withFee.using(fee, () => Promise.reject(new Error('no answer'))).when(till.Charge(first))],
  ])('fails with "%s"', (message, play) => expect(play()).rejects.toThrow(message));
});

test('a reaction sends its command, leaves an event out, or runs its function', async () => {
  const noting = given(on(till.Charged).send(till.Note, (data) => (data.cents > 0 ? data : undefined)));
  const noted = await noting.when(till.Charged(first));
  expect(() => noted.thenSent(till.Note(first)).thenSent()).toThrow('sent other commands');
  expect((await noting.when(till.Charged({ ...first, cents: 0 }))).sent).toEqual([]);
  const copying = on(till.Charged).run(({ cents }, { use, key }) => void use(bank).charges.set(key, cents), {
    uses: [bank],
  });
  expect([...(await given(copying).when(till.Charged(first))).use(bank).charges.values()]).toEqual([100]);
});

describe('a schedule', () => {
  test('of the system ticks by the clocks of its zone, and starts a saga for each tick', async () => {
    const payout = saga(till, 'payout', { input: z.object({ runId: id }), id: 'runId' }).wait('1s');
    const nightly = schedule('payout', { cron: '0 3 * * *', zone: 'Europe/Berlin', missed: 'latest', start: payout });
    const done = await given(nightly).whenTimePasses('2d', { from: '2030-03-30T00:00:00Z' });
    done.thenTicked('2030-03-30T02:00:00Z', '2030-03-31T01:00:00Z');
    expect(new Set(done.started.map((input) => JSON.stringify(input))).size).toBe(2);
  });

  test('for each id ticks for those that are started and not ended', async () => {
    const billing = schedule('billing', {
      every: 'month',
      missed: 'all',
      startOn: till.Charged,
      endOn: till.Closed,
      key: 'orderId',
      atStart: true,
      send: till.Bill,
    });
    const history = [till.Charged(first), till.Charged({ ...first, orderId: 'o2' }), till.Closed({ orderId: 'o1' })];
    const done = await given(billing, ...history).whenTimePasses('32d');
    expect(done.thenTicked('2030-01-01T00:00:00Z', '2030-02-01T00:00:00Z').sent).toMatchObject([
      { type: 'Bill', data: { orderId: 'o2' } },
      { type: 'Bill', data: { orderId: 'o2' } },
    ]);
  });
});

test('a route gets a stand-in for its question', async () => {
  const offer = route('GET', '/offer', {
    uses: [fee],
    answers: { 200: z.int() },
    read: async (_, { use }) => ({ status: 200, body: await use(fee)({}) }),
  });
  expect(
    await given(offer)
      .using(fee, async () => 5)
      .request(),
  ).toMatchObject({ status: 200, body: 5 });
});
