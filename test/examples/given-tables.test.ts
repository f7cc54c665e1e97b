import { beforeAll, expect, jest, test } from '@jest/globals';
import { projection } from 'tradewind';
import { given } from 'tradewind/testing';
import { customers, sales, shows } from '../../examples/tickets/contracts.ts';
import { desk, orderList } from '../../examples/tickets/office.ts';
import { bookshop, readers, shelves, type Variant } from '../../packages/core/tables/conformance/bookshop.ts';
import { testServer } from '../harness/database.ts';

jest.setTimeout(90_000);
beforeAll(async () => void (process.env['TEST_DATABASE_URL'] = await testServer()));

const [named, bought] = [readers.Named({ readerId: 'a', name: 'Ada' }), readers.Bought({ readerId: 'a', cents: 5 })];
const scenarioOf = (variant: Variant = {}) => given(bookshop(variant).accounts, named, bought);

test('a scenario compares the columns that it names, and tells its story if they differ', async () => {
  const scenario = scenarioOf().when(bought).when(named, { tenant: 'south' }).whenErased('a');
  await scenario.thenRows('accounts', [
    { name: 'Ada', cents: 0 },
    { name: null, cents: 10 },
  ]);
  await expect(scenarioOf().thenRows('accounts', [{ cents: 6 }])).rejects.toThrow(
    /when +Bought[^]*but got +\{ cents: 5 \}/,
  );
});

test.each<[string, Variant, RegExp]>([
  ['a copy that `erase` leaves', { erases: 'name = null' }, /keeps personal data[^]*"shout":"ADA"/],
  [
    'a value by chance',
    { onBought: (db) => db.query('update accounts set cents = random() * 1e9') },
    /the same events again/,
  ],
  [
    'a write to another table',
    { onBought: (db) => db.query('insert into counters (last) values (1)') },
    /writes to counters, which is not in its "fills"/,
  ],
  [
    'a row of another tenant',
    { onBought: (db) => db.query(`update accounts set tenant = 'south'`) },
    /row-level security/,
  ],
  [
    'a statement that is not awaited',
    { onBought: async (db) => void db.query('select pg_sleep(0.1)').catch(() => undefined) },
    /await each statement/,
  ],
])('%s is found', (_, variant, fault) => expect(scenarioOf(variant).thenSound()).rejects.toThrow(fault));

test('a call of `erase` in the same commit does not excuse a write to another table', async () => {
  const stray = projection('stray', {
    from: [readers],
    into: shelves,
    fills: ['accounts'],
    on: { Named: (db) => db.query('insert into counters (last) values (1)') },
    erase: (db) => db.query('delete from counters'),
  });
  await expect(given(stray).whenErased('a').when(named).thenRows('accounts', [])).rejects.toThrow('writes to counters');
});

test("a seed's log shows a fold that depends on the order of streams", async () => {
  const { accounts } = bookshop({
    onBought: (db, { cents }) => db.query('update accounts set cents = cents + $1', [cents]),
  });
  await expect(
    given(accounts)
      .whenSimulated(new URL('../../packages/core/tables/conformance/bookshop.ts', import.meta.url))
      .thenSound(),
  ).rejects.toThrow('depends on the order');
});

test('without `erase`, a handler can read all fields but the personal ones', async () => {
  const filling = (field: 'name' | 'readerId') =>
    projection('ids', {
      from: [readers],
      into: shelves,
      fills: ['accounts'],
      on: { Named: (db, data) => db.query('insert into accounts (id) values ($1)', [data[field]]) },
    });
  await given(filling('readerId'), named).thenRows('accounts', [{ id: 'a' }]);
  await expect(given(filling('name'), named).thenSound()).rejects.toThrow(
    'reads the personal field name of readers.Named',
  );
});

test("the tickets' list finds an order by its customer's new name", async () => {
  const show = { showId: 'opera', startsAt: '2099-01-01T00:00:00Z', price: 40 };
  const scenario = given(
    desk,
    sales.Confirmed({ orderId: 'o1', customerId: 'c' }),
    ...[1, 2].map((seat) => shows.Held({ ...show, orderId: 'o1', seat })),
    shows.Announced({ ...show, title: 'Carmen' }),
    customers.SignedUp({ customerId: 'c', name: 'Ada', email: 'a@example.com' }),
    customers.Renamed({ customerId: 'c', name: 'Émilie' }),
  );
  const row = { orderId: 'o1', name: 'Émilie', title: 'Carmen', seats: 2, cents: 80, status: 'confirmed' };
  await scenario.thenQuery(orderList, { search: 'émil', sort: 'name' }, [
    { ...row, decidedAt: '2030-01-01T00:00:00Z' },
  ]);
  await scenario.thenQuery(orderList, { search: '%' }, []);
});

test("the tickets' projection is sound on a seed's log", () =>
  given(desk)
    .whenSimulated(new URL('../../examples/tickets/system.ts', import.meta.url))
    .thenSound());
