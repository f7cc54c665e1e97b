import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { customers } from '@tradewind/contracts/customers.ts';
import { streamName } from '@tradewind/contracts/ids.ts';
import { inventory } from '@tradewind/contracts/inventory.ts';
import type { CheckOptions } from '@tradewind/upkeep/ledger/check.ts';
import { checkWithState, verdictOf } from '@tradewind/upkeep/ledger/conformance/same-verdict.ts';
import { States } from '@tradewind/upkeep/ledger/states.ts';
import { createSpillFile } from '@tradewind/upkeep/ledger/system/spill-file.ts';
import { checkShop, NOT_CONCERNED } from '../conformance/check-shop.ts';
import { append, level, sampleRun, SAMPLE_TIME, storeNames, type SampleRun } from '../conformance/sample-run.ts';
import { sampleSources } from '../conformance/sample-sources.ts';

const eur = (amount: number) => ({ amount, currency: 'EUR' });

interface Break {
  what: string;
  how: (run: SampleRun) => void;
  /** The invariants that this change breaks, each with the subject of its first breach. */
  broken: Record<string, string>;
}

const breaks: Break[] = [
  {
    what: 'a new price is not kept',
    how: (run) =>
      append(run, 'inventory', 'product-tea', [
        inventory.ProductChanged({ productId: 'tea', name: 'tea', price: eur(600) }),
      ]),
    broken: { 'reservations-match-products': 'product-tea' },
  },
  {
    what: 'more is written off than is available',
    how: (run) =>
      append(run, 'inventory', 'product-rum', [inventory.StockWrittenOff({ productId: 'rum', quantity: 10 })]),
    broken: { 'stock-adds-up': 'product-rum', 'reservations-match-products': 'product-rum' },
  },
  {
    what: 'a paid order frees credit that does not revolve',
    how: (run) =>
      append(run, 'customers', 'customer-c-1', [
        customers.CreditRepaid({ customerId: 'c-1', orderId: 'o-sold', amount: eur(3_000) }),
      ]),
    broken: { 'credit-adds-up': 'customer-c-1' },
  },
  {
    what: 'an event in the middle of a stream is gone',
    how: (run) => drop(run, 'customer-c-1:2', 'store'),
    broken: { 'streams-gap-free': 'customer-c-1', 'log-holds-every-event': 'customer-c-1' },
  },
  {
    what: 'an event is there twice',
    how: (run) => {
      const { events } = run.stores.payments;
      events.push(events[0]!);
    },
    broken: {
      'streams-gap-free': 'payment-o-sold',
      'log-holds-every-event': 'payment-o-sold',
      'payments-match-orders': 'o-sold',
      'provider-book-agrees': 'o-sold',
    },
  },
  {
    what: 'an event is of a type that no schema knows',
    how: (run) => {
      find(run, 'customer-c-1:2').type = 'tradewind.customer.eaten.v1';
    },
    broken: { 'streams-gap-free': 'customer-c-1', 'log-holds-every-event': 'customer-c-1' },
  },
  {
    what: 'the log lacks an event',
    how: (run) => drop(run, 'payment-o-sold:1', 'log'),
    broken: { 'log-holds-every-event': 'payment-o-sold' },
  },
  {
    what: 'two events of a stream came into the log the wrong way round',
    how: (run) => {
      const { payments } = run.log;
      payments.push(payments.splice(1, 1)[0]!);
    },
    broken: { 'log-holds-every-event': 'payment-o-late' },
  },
  {
    what: 'the log has other content than the store',
    how: (run) => {
      logged(run, 'product-tea:2').data = { productId: 'tea', quantity: 99 };
    },
    broken: { 'log-holds-every-event': 'product-tea' },
  },
  {
    what: 'the log has an event that no store committed',
    how: (run) => drop(run, 'saga-o-flying:1', 'store'),
    broken: { 'log-holds-every-event': 'saga-o-flying' },
  },
  {
    what: 'an acknowledged order is gone',
    how: (run) => {
      never(run, 'order-o-flying:1', 'saga-o-flying:1', 'customer-c-1:9');
    },
    broken: { 'acknowledged-orders-exist': 'o-flying' },
  },
  {
    what: 'something was done for an order that was never placed',
    how: (run) =>
      append(run, 'payments', streamName.payment('o-ghost'), [
        { type: 'PaymentDeclined', data: { orderId: 'o-ghost', amount: eur(1), reason: 'card-declined' } },
      ]),
    broken: { 'effects-have-an-order': 'o-ghost' },
  },
  {
    what: 'a limit fell below what is reserved',
    how: (run) =>
      append(run, 'customers', streamName.customer('c-1'), [
        { type: 'CreditLimitChanged', data: { customerId: 'c-1', creditLimit: eur(100) } },
      ]),
    broken: { 'credit-adds-up': 'customer-c-1' },
  },
  {
    what: 'more credit was released than reserved',
    how: (run) => change(run, 'customer-c-1:6', { amount: eur(22_501) }),
    broken: { 'credit-adds-up': 'customer-c-1', 'cancelled-orders-hold-nothing': 'o-short' },
  },
  {
    what: 'credit in another currency was used',
    how: (run) => change(run, 'customer-c-1:4', { amount: { amount: 3_000, currency: 'USD' } }),
    broken: { 'credit-adds-up': 'customer-c-1', 'confirmed-orders-used-and-sold': 'o-sold' },
  },
  {
    what: 'more was sold than received',
    how: (run) => {
      change(run, 'product-rum:2', { quantity: 2 });
      run.levels.rum = level('rum', [1, 0, 1]);
    },
    broken: { 'stock-adds-up': 'product-rum' },
  },
  {
    what: 'more is kept of a product than there is',
    how: (run) => {
      run.levels.tea = level('tea', [99, 0, 2]);
    },
    broken: { 'reservations-match-products': 'product-tea' },
  },
  {
    what: 'a product is forgotten',
    how: (run) => {
      delete run.levels.tea;
    },
    broken: { 'reservations-match-products': 'product-tea' },
  },
  {
    what: 'an order was both confirmed and cancelled',
    how: (run) => {
      append(run, 'orders', streamName.order('o-sold'), [
        { type: 'OrderCancelled', data: { orderId: 'o-sold', customerId: 'c-1', reason: 'requested-by-customer' } },
      ]);
    },
    broken: { 'sagas-end': 'o-sold' },
  },
  {
    what: 'a saga ended otherwise than its order',
    how: (run) => change(run, 'saga-o-short:2', { outcome: 'confirmed' }),
    broken: {
      'sagas-end': 'o-short',
      'confirmed-orders-used-and-sold': 'o-short',
      'payments-match-orders': 'o-short',
      'notifications-match': 'o-short',
    },
  },
  {
    what: 'a saga ended twice',
    how: (run) =>
      append(run, 'orders', streamName.saga('o-sold'), [
        { type: 'SagaEnded', data: { orderId: 'o-sold', outcome: 'confirmed' } },
      ]),
    broken: { 'every-saga-ends': 'saga-o-sold', 'sagas-end': 'o-sold' },
  },
  {
    what: 'a saga in flight has lost its timer',
    how: (run) => void run.timers.pop(),
    broken: { 'every-saga-ends': 'saga-o-flying' },
  },
  {
    what: "a confirmed order's credit is still reserved",
    how: (run) => never(run, 'customer-c-1:4'),
    broken: { 'confirmed-orders-used-and-sold': 'o-sold' },
  },
  {
    what: 'a confirmed order was sold something else',
    how: (run) => {
      change(run, 'reservation-o-sold:2', { lines: [{ productId: 'tea', quantity: 2 }] });
      run.levels.rum = level('rum', [9, 1, 0]);
    },
    broken: { 'confirmed-orders-used-and-sold': 'o-sold' },
  },
  {
    what: 'a cancelled order still holds credit',
    how: (run) => never(run, 'customer-c-1:8'),
    broken: { 'cancelled-orders-hold-nothing': 'o-late' },
  },
  {
    what: 'a cancelled order had credit of two customers reserved',
    how: (run) => {
      const data = { customerId: 'c-2', orderId: 'o-short', amount: eur(1) };
      append(run, 'customers', streamName.customer('c-2'), [
        { type: 'CustomerRegistered', data: { customerId: 'c-2', name: 'Bo', creditLimit: eur(9) } },
        { type: 'CreditReserved', data },
        { type: 'CreditReleased', data },
      ]);
      const { events } = run.stores.customers;
      events.unshift(...events.splice(-3, 2));
    },
    broken: { 'cancelled-orders-hold-nothing': 'o-short' },
  },
  {
    what: 'a cancelled order still holds stock',
    how: (run) => {
      never(run, 'reservation-o-late:2');
      Object.assign(run.levels, { tea: level('tea', [95, 3, 2]), rum: level('rum', [7, 2, 1]) });
    },
    broken: { 'cancelled-orders-hold-nothing': 'o-late' },
  },
  {
    what: 'a cancelled order is still charged',
    how: (run) => {
      never(run, 'payment-o-late:2');
      run.book[1]!.refunds = 0;
    },
    broken: { 'cancelled-orders-hold-nothing': 'o-late', 'payments-match-orders': 'payments' },
  },
  {
    what: 'a confirmed order was paid less than its total',
    how: (run) => {
      change(run, 'payment-o-sold:1', { amount: eur(2_999) });
      run.book[0]!.amount = eur(2_999);
    },
    broken: { 'payments-match-orders': 'o-sold' },
  },
  {
    what: 'a confirmed order was never paid',
    how: (run) => {
      never(run, 'payment-o-sold:1');
      run.book.shift();
    },
    broken: { 'payments-match-orders': 'o-sold' },
  },
  {
    what: 'the provider charged an order twice',
    how: (run) => {
      run.book[0]!.charges = 2;
    },
    broken: { 'provider-book-agrees': 'o-sold' },
  },
  {
    what: 'the provider charged an order under two keys',
    how: (run) => {
      run.book.push(run.book[0]!);
    },
    broken: { 'provider-book-agrees': 'o-sold' },
  },
  {
    what: 'the provider never gave the money back',
    how: (run) => {
      run.book[1]!.refunds = 0;
    },
    broken: { 'provider-book-agrees': 'o-late' },
  },
  {
    what: 'a customer was not told',
    how: (run) => {
      run.notifications.shift();
    },
    broken: { 'notifications-match': 'o-sold' },
  },
  {
    what: 'a customer was told twice',
    how: (run) => {
      run.notifications.push(run.notifications[0]!);
    },
    broken: { 'notifications-match': 'o-sold' },
  },
  {
    what: 'a customer was told something else',
    how: (run) => {
      run.notifications[0]!.kind = 'order-cancelled';
    },
    broken: { 'notifications-match': 'o-sold' },
  },
];

test.each(breaks)('$what, which is also found with one state in memory', async ({ how, broken }) => {
  const run = sampleRun();
  how(run);
  const now = SAMPLE_TIME + 3_600_000;
  const result = await checkShop(sampleSources(run), { now });
  const found = result.invariants
    .filter((each) => !each.holds)
    .map(({ name, breaches }) => [name, breaches.first[0]?.subject]);
  expect(Object.fromEntries(found)).toEqual(broken);

  const spill = createSpillFile();
  const states = new States({ maxStates: 1, spill });
  expect(await checkShop(sampleSources(run), { now, states }).finally(spill.close)).toEqual(result);
});

const folder = mkdtempSync(path.join(tmpdir(), 'tradewind-state-'));
afterAll(() => rmSync(folder, { recursive: true }));

test.each(breaks.map((each, seed) => ({ ...each, seed })))(
  '$what, which a continued check finds too, whatever part the one before has seen',
  async ({ how, seed }) => {
    const run = sampleRun();
    how(run);
    const file = path.join(folder, `state-${seed}`);
    const checkAt = (now: number, seen: SampleRun) => (options: Partial<CheckOptions>) =>
      checkShop(sampleSources(seen), { now, ...options });
    const late = checkAt(SAMPLE_TIME + 3_600_000, run);
    await checkWithState(file, checkAt(SAMPLE_TIME, beginningOf(run, seed)));
    const { found } = await verdictOf(late);
    // The second of these checks finds nothing new to read.
    for (let checks = 0; checks < 2; checks += 1)
      expect(await verdictOf((options) => checkWithState(file, late, options))).toEqual({
        reading: expect.objectContaining({ kind: 'continued' }),
        found,
      });
  },
);

/** Returns a run as an earlier check might have seen it: each store, topic and table is cut off at a random point. */
function beginningOf(run: SampleRun, seed: number): SampleRun {
  const random = seededRandom(seed);
  const cut = <Item>(items: Item[]) => items.slice(0, Math.floor(random.next() * items.length * 2));
  const earlier = { ...run, stores: { ...run.stores }, log: { ...run.log } };
  for (const name of storeNames) {
    earlier.stores[name] = { ...run.stores[name], events: cut(run.stores[name].events) };
    earlier.log[name] = cut(run.log[name]);
  }
  return { ...earlier, book: cut(run.book), notifications: cut(run.notifications) };
}

test('every invariant is broken by one of these', async () => {
  const { invariants } = await checkShop(sampleSources(sampleRun()), { now: SAMPLE_TIME });
  const broken = new Set(breaks.flatMap((each) => Object.keys(each.broken)));
  // A sample's views are always the fold of its log. The tests of packages/upkeep/ledger break that.
  broken.add('views-equal-their-fold');
  expect(invariants.map((each) => each.name).filter((name) => !broken.has(name))).toEqual(NOT_CONCERNED);
});

function find(run: SampleRun, id: string) {
  return storeNames.flatMap((name) => run.stores[name].events).find((event) => event.id === id)!;
}

function logged(run: SampleRun, id: string) {
  return storeNames.flatMap((name) => run.log[name]).find((event) => event.id === id)!;
}

function change(run: SampleRun, id: string, data: Record<string, unknown>): void {
  for (const event of [find(run, id), logged(run, id)]) event.data = { ...(event.data as object), ...data };
}

/** Removes an event from a store or from the log only. */
function drop(run: SampleRun, id: string, from: 'store' | 'log'): void {
  for (const name of storeNames)
    if (from === 'store') run.stores[name].events = run.stores[name].events.filter((event) => event.id !== id);
    else run.log[name] = run.log[name].filter((event) => event.id !== id);
}

/** Removes events everywhere, as if they had never happened. */
function never(run: SampleRun, ...ids: string[]): void {
  for (const id of ids) {
    const { subject, streamversion } = find(run, id);
    drop(run, id, 'store');
    drop(run, id, 'log');
    for (const event of storeNames.flatMap((name) => [...run.stores[name].events, ...run.log[name]]))
      if (event.subject === subject && event.streamversion! > streamversion!) event.streamversion! -= 1;
  }
}
