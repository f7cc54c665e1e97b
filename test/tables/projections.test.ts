import { afterEach, expect, jest, test } from '@jest/globals';
import { waitUntil } from '../wait-until.ts';
import { ADD, type Variant } from './bookshop.ts';
import { ShopBed } from './shop-bed.ts';

jest.setTimeout(60_000);

const SOUTH = { operator: 'olga', tenant: 'south' };
const REBUILD = 'POST /views/books.accounts/rebuild';

let shop: ShopBed;
afterEach(() => shop.bed.close());

const buy = (readerId: string, cents: number) => shop.send('POST /purchases', { readerId, cents });
const sums = async () =>
  (await shop.sql('select cents from TABLES.accounts order by tenant, id')).map(({ cents }) => cents);
const parked = () => shop.sql('select code, reason from tradewind_books__parking.records order by record_id');
const untilParked = (count: number) => waitUntil('records are parked', async () => (await parked()).length === count);

test('each event takes effect once, while two processes rebuild and their transactions are cut', async () => {
  let calls = 0;
  const onBought: Variant['onBought'] = async (db, { readerId, cents }) => {
    const { rows } = await db.query(`${ADD} returning pg_backend_pid() as pid`, [readerId, cents]);
    if ([5, 20, 60, 90].includes((calls += 1))) await shop.sql(`select pg_terminate_backend(${rows[0].pid})`);
  };
  shop = await ShopBed.open({ onBought }, { onBought });
  for (let round = 0; round < 30; round += 1) {
    await Promise.all([buy('a', 1), buy('b', 2), shop.send('POST /purchases', { readerId: 'a', cents: 3 }, SOUTH)]);
    if (round % 10 === 5) expect((await shop.administer(`${REBUILD}?from=scratch`)).status).toBe(202);
  }
  await shop.expectLedgerToHold();
  expect(await sums()).toEqual([30, 60, 90]);
  expect((await shop.administer('GET /views/books.accounts')).body).toMatchObject({
    behind: 0,
    rebuild: { state: 'done' },
    generations: [{ rows: 3 }],
  });
});

test('a failing event is parked without its writes, holds up only its stream, and stays in order through a rebuild', async () => {
  let isBroken = true;
  const onBought: Variant['onBought'] = async (db, { readerId, cents }) => {
    await db.query(ADD, [readerId, cents]);
    if (cents === 10 && isBroken) await db.query('select 1 / 0');
  };
  shop = await ShopBed.open({ onBought });
  for (const cents of [1, 10, 100]) await buy('a', cents);
  await buy('b', 5);
  await untilParked(2);
  await shop.administer(REBUILD);
  await shop.untilBuilt();
  expect(await parked()).toMatchObject([
    { reason: expect.stringContaining('division by zero') },
    { code: 'waits-behind' },
  ]);
  expect(await sums()).toEqual([1, 5]);
  isBroken = false;
  await shop.administer('POST /parked/books.view.accounts.v1/redrive', {});
  await untilParked(0);
  await shop.expectLedgerToHold();
  expect(await sums()).toEqual([111, 5]);
});

test('a higher version rebuilds while the lower still runs, and no query sees a part of the rows', async () => {
  shop = await ShopBed.open({});
  await Promise.all([buy('a', 1), buy('b', 2)]);
  await shop.expectLedgerToHold();
  const [reached, goOn] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const onBought: Variant['onBought'] = async (db, { readerId, cents }) => {
    reached.resolve();
    await goOn.promise;
    await db.query(ADD, [readerId, 100 * cents]);
  };
  await shop.serve({ version: 2, onBought });
  await reached.promise;
  const during = [await shop.send('GET /accounts'), await shop.send('GET /accounts'), await buy('a', 3)];
  goOn.resolve();
  expect(during.map(({ status, body }) => body.code ?? status)).toEqual(['view-rebuilding', 'view-rebuilding', 200]);
  await shop.expectLedgerToHold();
  expect(await sums()).toEqual([400, 200]);

  await shop.processes.pop()!.stop();
  await shop.administer(REBUILD);
  await shop.untilBuilt();
  expect(await sums()).toEqual([4, 2]);
});

test("an erasure reaches one tenant's rows, and the ledger names what has stayed until a rebuild", async () => {
  shop = await ShopBed.open({ erases: 'name = null' });
  const [ada, texts] = [{ readerId: 'a', name: 'Ada "L" Byron' }, ['Ada "L" Byron']];
  await shop.send('POST /readers', ada);
  await shop.send('POST /readers', ada, SOUTH);
  await shop.expectLedgerToHold();
  const names = () => shop.sql('select name, shout from TABLES.accounts order by tenant');
  const search = async (dryRun: boolean) =>
    (await shop.send('POST /personal-data/books/remnants', { subject: 'a', texts, dryRun })).body;
  const found = { waiting: [], remnants: [{ table: 'accounts', column: 'shout', rows: 1, namesPerson: true }] };
  expect(await search(true)).toEqual(found);
  expect(await names()).toMatchObject([{ name: ada.name }, { name: ada.name }]);

  await shop.send('POST /personal-data/readers/erasures', { subject: 'a' });
  await waitUntil('the name is erased', async () => (await names())[0]?.['name'] === null);
  expect(await search(false)).toEqual(found);
  expect(JSON.stringify(await shop.checkLedger())).toContain('still in accounts.shout');
  await shop.administer(REBUILD);
  await shop.untilBuilt();
  await shop.expectLedgerToHold();
  expect(await names()).toMatchObject([{ name: null, shout: '[ERASED]' }, { name: ada.name }]);
});

test('a start warns of a handler that the tables were built without', async () => {
  shop = await ShopBed.open({});
  await shop.sql(`update tradewind_books__projections.states set state = state::jsonb #- '{handled,0}'`);
  await shop.serve();
  expect(shop.bed.logged).toContainEqual(expect.stringContaining('built without a handler for readers.Named:'));
});
