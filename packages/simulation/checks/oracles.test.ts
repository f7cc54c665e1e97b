import { describe, expect, test } from '@jest/globals';
import { aggregate } from '@tradewind/core/aggregates/aggregate.ts';
import type { Part } from '@tradewind/core/parts/part.ts';
import { post } from '@tradewind/core/routes/post.ts';
import { saga } from '@tradewind/core/sagas/saga.ts';
import { service } from '@tradewind/core/services/service.ts';
import { view } from '@tradewind/core/views/view.ts';
import { contract } from '@tradewind/messages/contract.ts';
import type { Duration } from '@tradewind/messages/duration.ts';
import { z } from 'zod';
import { market, setPrices } from '../conformance/market.ts';
import { play, withVisit } from '../conformance/play.ts';
import type { Fault } from '../plan/faults.ts';
import { releaseScenario } from '../releases/scenario.ts';
import type { Breach } from './breach.ts';

// Each test plays the race or the release that an invariant watches for, or a correct system that looks much like a breach.

const namesOf = ({ breaches }: { breaches: Breach[] }) => [...new Set(breaches.map(({ invariant }) => invariant))];

describe('a payment that is read before its order', () => {
  const order = z.object({ orderId: z.string() });
  const orders = contract('orders', { commands: { Place: order }, events: { Placed: order } });
  const billing = contract('billing', {
    commands: { Pay: order, Ship: order },
    events: { Paid: order, Shipped: order },
  });
  const desk = contract('desk', {});
  const lag: Fault = { kind: 'topic-lag', at: 0, service: 'orders', lagMs: 2_000, ms: 1_000 };

  const shop = (reader: Part[], paths = ['/orders', '/payments']) => {
    const stateless = { id: 'orderId', initial: {}, evolve: {} } as const;
    const carts = aggregate(orders, 'cart', { ...stateless, decide: { Place: orders.Placed } });
    const bills = aggregate(billing, 'bill', { ...stateless, decide: { Pay: billing.Paid, Ship: billing.Shipped } });
    const services = [
      service(orders, [carts, post('/orders', orders.Place)]),
      service(billing, [bills, post('/payments', billing.Pay)]),
      service(desk, reader),
    ];
    return withVisit(services, async ({ post: send, sleep }) => {
      for (const path of paths) await send(path, { orderId: 'o1' }).then(() => sleep(500));
    });
  };
  const waiting = (options: { timeout?: Duration; early?: true }) => [
    saga(desk, 'order', { input: order, id: 'orderId' })
      .startOn(orders.Placed, (data) => data, { from: 'beginning' })
      .waitFor(billing.Paid, { key: 'orderId', ...options }),
  ];

  test.each([{}, { timeout: '1h' as const }])('ends the wait of a saga with %j', async (options) => {
    const { breaches, story } = await play(shop(waiting(options)), [lag]);
    expect([breaches, story.join('\n')]).toEqual([[], expect.stringContaining('confirmed')]);
    expect((await play(shop(waiting({ ...options, early: true })), [lag])).breaches).toEqual([]);
    expect((await play(shop(waiting(options), ['/payments', '/orders']), [lag])).breaches).toEqual([]);
  });

  test('is not missed if it comes again while the saga still waits for something else', async () => {
    const both = saga(desk, 'order', { input: order, id: 'orderId' })
      .startOn(orders.Placed, (data) => data, { from: 'beginning' })
      .waitFor(billing.Paid, { key: 'orderId' })
      .waitFor(billing.Shipped, { key: 'orderId', alongside: true });
    expect((await play(shop([both], ['/orders', '/payments', '/payments']), [])).breaches).toEqual([]);
  });

  test.each([
    ['orders first', [orders, billing]],
    ['billing first', [billing, orders]],
  ] as const)('reaches the row of a view that reads %s', async (_, from) => {
    const status = view('status', {
      from: [...from],
      row: z.object({ isPaid: z.boolean() }),
      key: 'orderId',
      on: { Placed: () => ({ isPaid: false }), Paid: (row) => row && { isPaid: true } },
    });
    expect((await play(shop([status]), [lag])).breaches).toEqual([]);
    expect((await play(shop([status], ['/payments', '/orders']), [])).breaches).toEqual([]);
  });
});

test('a view has missed no event that its aggregate had before the one that makes the row, whatever the clocks say', async () => {
  const page = z.object({ pageId: z.string() });
  const pages = contract('pages', {
    commands: { Edit: page, Publish: page },
    events: { Edited: page, Published: page },
  });
  const decide = { Edit: pages.Edited, Publish: pages.Published };
  const published = view('published', {
    from: [pages],
    row: z.object({ edits: z.int() }),
    key: 'pageId',
    on: { Published: () => ({ edits: 0 }), Edited: (row) => row && { edits: row.edits + 1 } },
  });
  const drafts = aggregate(pages, 'page', { id: 'pageId', initial: {}, decide, evolve: {} });
  const parts = [drafts, published, post('/edits', pages.Edit), post('/publications', pages.Publish)];
  const site = withVisit([service(pages, parts)], async ({ post: send, sleep }) => {
    await send('/edits', { pageId: 'p1' });
    await sleep(1_000);
    await send('/publications', { pageId: 'p1' });
  });
  const ahead: Fault = { kind: 'clock-jump', at: 0, replica: { service: 'pages', index: 0 }, ms: 500, byMs: 2_000 };
  expect((await play(site, [ahead])).breaches).toEqual([]);
});

describe('a saga that takes money from an account', () => {
  const money = z.object({ accountId: z.string(), customerId: z.string(), cents: z.int() });
  const bank = contract('bank', {
    commands: { Open: money, Take: money, Return: money },
    events: { Opened: money, Taken: money, Returned: money },
  });
  const orders = contract('orders', {});

  function shop({ customer = 'ada', fee = 0, shared = false }) {
    const accounts = aggregate(bank, 'account', {
      id: 'accountId',
      initial: { customerId: '', cents: 0 },
      decide: { Open: bank.Opened, Take: bank.Taken, Return: bank.Returned },
      evolve: {
        Opened: (_, { customerId, cents }) => ({ customerId, cents }),
        Taken: (state, { cents }) => ({ ...state, cents: state.cents - cents }),
        Returned: (state, { cents }) => ({ ...state, cents: state.cents + cents }),
      },
    });
    const data = (input: z.output<typeof money>) => ({ ...input, cents: input.cents + fee });
    const ordering = saga(orders, 'order', { input: money.extend({ orderId: z.string() }), id: 'orderId' })
      .step(bank.Take, { done: bank.Taken, data, shared })
      .undo(bank.Return, { done: bank.Returned, data })
      .waitFor(bank.Opened, { key: 'accountId', timeout: '1h' });
    const services = [
      service(bank, [accounts, post('/accounts', bank.Open, { owner: 'customerId', takes: 'all', shows: 'all' })]),
      service(orders, [post('/orders', ordering, { owner: 'customerId', takes: ['accountId', 'cents'] })]),
    ];
    return withVisit(services, async ({ post: send }) => {
      await send('/accounts', { accountId: 'a1', customerId: 'ada', cents: 900 });
      await send('/orders', { accountId: 'a1', cents: 100 }, { customer });
    });
  }

  test("must not reach another customer's", async () => {
    expect((await play(shop({ customer: 'eve' }), [])).breaches).toEqual([]);
    expect((await play(shop({ customer: 'ada' }), [])).breaches).toEqual([]);
  });

  test("may change another customer's if its step is shared", async () => {
    expect((await play(shop({ customer: 'eve', shared: true }), [])).breaches).toEqual([]);
  });

  test('must return as much, after a release has changed its fee', async () => {
    const upgradeTo = (fee: number) => {
      const versions = { old: shop({ fee: 20 }), new: shop({ fee }) };
      const scenario = releaseScenario(versions, { order: [], rollsBack: false });
      const drawn = scenario.createPlan(1);
      const upgrades = (drawn.release?.upgrades ?? []).map(({ replica }) => ({ replica, afterMs: 1_000 }));
      const steps = drawn.steps.map((step) => ({ ...step, at: 0 }));
      return scenario.run({ ...drawn, steps, faults: [], release: { upgrades } });
    };
    expect((await upgradeTo(5)).breaches).toEqual([]);
  });
});

test('an undo may differ from its step in what its schema fills in or changes', async () => {
  const entry = z.object({ orderId: z.string() });
  const bank = contract('bank', {
    commands: {
      Take: entry.extend({ memo: z.string().default('purchase'), code: z.string() }),
      Return: entry.extend({ memo: z.string().default('refund'), code: z.string().toUpperCase() }),
    },
    events: { Taken: entry, Returned: entry },
  });
  const orders = contract('orders', {});
  const decide = { Take: bank.Taken, Return: bank.Returned };
  const data = ({ orderId }: z.output<typeof entry>) =>
    ({ orderId, code: 'eur' }) as { orderId: string; code: string; memo: string };
  const ordering = saga(orders, 'order', { input: entry, id: 'orderId' })
    .step(bank.Take, { done: bank.Taken, data })
    .undo(bank.Return, { done: bank.Returned, data })
    .waitFor(bank.Returned, { key: 'orderId', timeout: '1h' });
  const services = [
    service(bank, [aggregate(bank, 'entry', { id: 'orderId', initial: {}, decide, evolve: {} })]),
    service(orders, [post('/orders', ordering)]),
  ];
  const shop = withVisit(services, async ({ post: send }) => void (await send('/orders', {})));
  const { breaches, story } = await play(shop, []);
  expect(story.join('\n')).toContain('Returned');
  expect(breaches).toEqual([]);
});

describe('a worker with limits', () => {
  const inOrder = { each: { by: 'productId', atOnce: 1 } } as const;

  test('keeps them if an overdue call goes on', async () => {
    const visit = setPrices([
      ['tea', 100],
      ['rye', 100],
    ]);
    const hang: Fault = { kind: 'hung-call', at: 0, target: 'port:market', nth: 1, ms: 10_000 };
    const withDeadline = (deadline: Duration) => market(visit, { limits: { atOnce: 1 }, deadline }).simulated;
    expect(namesOf(await play(withDeadline('2s'), [hang]))).toEqual([]);
    expect(namesOf(await play(withDeadline('20s'), [hang]))).toEqual([]);
  });

  test.each([-10_000, 10_000])(
    "follows the positions of its events if the database's clock steps by %i ms",
    async (byMs) => {
      const visit = setPrices(
        [
          ['tea', 100],
          ['tea', 200],
          ['tea', 300],
        ],
        1_000,
      );
      const { simulated, offers } = market(visit, { limits: inOrder, takesMs: 4_000 });
      const outcome = await play(simulated, [{ kind: 'database-clock-jump', at: 1_500, byMs }], { oneDatabase: true });
      expect([namesOf(outcome), offers.map(({ cents }) => cents)]).toEqual([[], [100, 200, 300]]);
    },
  );

  test.each([20_000, 5_000])('begins no call for what it has lost in a freeze of %i ms', async (ms) => {
    const found = new Set<string>();
    for (const index of [0, 1]) {
      const { simulated } = market(
        setPrices([
          ['tea', 100],
          ['tea', 200],
        ]),
        { limits: inOrder },
      );
      const aim = { replica: { service: 'feed', index }, operation: 'store:feed.append', calls: 1 };
      const freeze: Fault = { kind: 'freeze', at: 0, ...aim, moment: 'after', ms };
      for (const name of namesOf(await play(simulated, [freeze], { replicas: { feed: 2 } }))) found.add(name);
    }
    expect([...found]).toEqual([]);
  });
});
