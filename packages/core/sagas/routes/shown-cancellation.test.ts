import { afterEach, expect, test } from '@jest/globals';
import { aggregate, contract, get, id, post, Refusal, saga, service, system, z } from 'tradewind';
import { keyed, RoutesBed } from '../../routes/conformance/bed.ts';

const order = z.object({ orderId: id, customerId: id });
const risk = contract('risk', {
  commands: { Screen: order },
  events: { Cleared: order, Flagged: order.extend({ reason: z.string() }) },
});
const screening = aggregate(risk, 'screening', {
  id: 'customerId',
  initial: {},
  decide: {
    Screen(data) {
      if (data.orderId === 'refused') throw new Refusal('risky', 'score 97');
      return data.orderId === 'safe' ? risk.Cleared(data) : risk.Flagged({ ...data, reason: 'score 97' });
    },
  },
  evolve: {},
});
const orders = contract('orders', {});

let bed: RoutesBed | undefined;
afterEach(() => bed?.stop());

interface Options {
  as?: string;
  orderId?: string;
  start?: { shows?: string[] };
  shows?: string[] | 'all';
  input?: typeof order;
}

/** Returns the answers to a start that waits, to its repetition, and to a read of the progress. */
async function place({ as = 'customer:eve', orderId = 'o1', start, shows = ['orderId'], input = order }: Options) {
  const ordering = saga(orders, 'order', { input, id: 'orderId' }).step(risk.Screen, {
    done: risk.Cleared,
    rejected: risk.Flagged,
    mayStay: true,
  });
  const routes = [
    post('/orders', ordering, { owner: 'customerId', takes: ['orderId'], ...start }),
    get('/orders/{id}', ordering, { owner: 'customerId', shows }),
  ];
  const services = [service(risk, [screening]), service(orders, routes)];
  const at = (bed = await new RoutesBed().open(system('shop', { services })));
  const request = { as, body: { orderId, customerId: 'eve' }, headers: { ...keyed('k'), prefer: 'wait=10' } };
  const answers = [
    await at.send('POST /orders', request),
    await at.send('POST /orders', request),
    await at.send(`GET /orders/${orderId}`, { as }),
  ];
  expect(answers.map(({ body }) => body.reason)).toEqual(Array(3).fill('screen-rejected'));
  return answers.map(({ body }) => body.detail);
}

const HIDDEN = [undefined, undefined, undefined];

test.each<[string, Options]>([
  ['an event', {}],
  ['a Refusal', { orderId: 'refused' }],
  ["an event, with shows: 'all'", { shows: 'all' }],
  [
    "an event, where shows names the input's detail",
    { shows: ['detail'], input: order.extend({ detail: z.string().default('') }) as never },
  ],
])('a customer gets the reason, but not the text of %s', async (_, options) => {
  expect(await place(options)).toEqual(HIDDEN);
});

test('an operator gets the text', async () => {
  expect(await place({ as: 'operator:olga' })).toEqual(['score 97', 'score 97', 'score 97']);
});

test('each route can show the text to customers', async () => {
  expect(await place({ start: { shows: ['detail'] } })).toEqual(['score 97', 'score 97', undefined]);
  await bed?.stop();
  expect(await place({ shows: ['orderId', 'detail'] })).toEqual([undefined, undefined, 'score 97']);
});

test('a start can show nothing else', async () => {
  await expect(place({ start: { shows: ['orderId'] } })).rejects.toThrow("it can only show ['detail']");
});
