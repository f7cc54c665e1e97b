import { afterEach, expect, jest, test } from '@jest/globals';
import { connectTo } from '../../../test/harness/database.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { ADD, type Variant } from './conformance/bookshop.ts';
import { SCHEMA, ShopBed } from './conformance/shop-bed.ts';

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
  expect((await shop.administer('GET /views/books.accounts/rebuild')).body.error.code).toBe('events-parked');
  isBroken = false;
  await shop.administer('POST /parked/books.view.accounts.v1/redrive', {});
  await untilParked(0);
  await shop.expectLedgerToHold();
  expect(await sums()).toEqual([111, 5]);
});

test('a projection names the dropped event that its tables lack', async () => {
  shop = await ShopBed.open({ onBought: (db) => db.query('select 1 / 0') });
  await buy('a', 1);
  await untilParked(1);
  await shop.administer('POST /parked/books.view.accounts.v1/1/drop', { reason: 'a test purchase' });
  expect((await shop.administer('GET /views/books.accounts')).body).toMatchObject({
    condition: 'not-whole',
    gaps: [{ kind: 'not-whole', detail: expect.stringContaining('It lacks a dropped event: ') }],
  });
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
  await shop.sql(`update TABLES.accounts set name = '${ada.name}'`); // A repeated erasure runs `erase` again.
  expect(await search(false)).toEqual(found);
  expect(JSON.stringify(await shop.checkLedger())).toContain('still in accounts.shout');
  await shop.administer(REBUILD);
  await shop.untilBuilt();
  await shop.expectLedgerToHold();
  expect(await names()).toMatchObject([{ name: null, shout: '[ERASED]' }, { name: ada.name }]);
});

test('a changed handler is refused, until a revision keeps the rows or a version builds them again', async () => {
  shop = await ShopBed.open({});
  await buy('a', 1);
  await shop.expectLedgerToHold();
  await shop.processes.pop()!.stop();
  const onBought: Variant['onBought'] = (db, { readerId, cents }) => db.query(ADD, [readerId, 100 * cents]);
  await expect(shop.serve({ onBought })).rejects.toThrow('its handler for readers.Bought has changed');
  for (const [variant, sum] of [
    [{ onBought, revision: 1 }, 1],
    [{}, 1],
    [{ onBought, version: 2 }, 100],
  ] as const) {
    await shop.serve(variant);
    await shop.untilBuilt();
    expect(await sums()).toEqual([sum]);
    await shop.processes.pop()!.stop();
  }
});

test('a renamed projection takes the tables from the one before it, and gives them back after a rollback', async () => {
  shop = await ShopBed.open({});
  await buy('a', 1);
  await shop.expectLedgerToHold();
  for (const [called, sum] of [
    ['totals', 11],
    ['accounts', 21],
  ] as const) {
    await shop.serve({ called });
    await buy('a', 10);
    await shop.expectLedgerToHold();
    expect(await sums()).toEqual([sum]);
  }
});

test('an erasure that fails names its error, and holds up no other', async () => {
  shop = await ShopBed.open({ erases: 'name = null, shout = null, cents = 1 / cents' });
  for (const readerId of ['a', 'b']) await shop.send('POST /readers', { readerId, name: 'Ada' });
  await buy('b', 1);
  await shop.expectLedgerToHold();
  for (const subject of ['a', 'b']) await shop.send('POST /personal-data/readers/erasures', { subject });
  const named = () => shop.sql('select id from TABLES.accounts where name is not null');
  await untilParked(1);
  await waitUntil('the other person is erased', async () => (await named()).length === 1);
  const { body } = await shop.send('POST /personal-data/books/remnants', { subject: 'a', texts: [], dryRun: true });
  expect(body.error).toContain('division by zero');
  await buy('a', 1);
  await waitUntil('the purchase is folded', async () => (await sums())[0] === 1);
  await shop.administer('POST /parked/books.view.accounts.v1/redrive', {});
  await untilParked(0);
  await shop.expectLedgerToHold();
  expect(await named()).toEqual([]);
});

test('an erasure waits for a step that has not committed its copy yet', async () => {
  const written = Promise.withResolvers<void>();
  shop = await ShopBed.open({
    async afterInvoice(db) {
      await db.query(`insert into accounts (id, name) values ('a', 'Ada')`);
      written.resolve();
      await db.query('select pg_sleep(2)');
    },
  });
  await shop.send('POST /personal-data/readers/erasures', { subject: 'a' });
  const sale = shop.send('POST /sales', { saleId: 's', readerId: 'b', cents: 1 });
  await written.promise;
  await shop.send('POST /personal-data/books/remnants', { subject: 'a', texts: ['Ada'], dryRun: false });
  await sale;
  await shop.expectLedgerToHold();
  expect(await shop.sql(`select name from TABLES.accounts where id = 'a'`)).toEqual([{ name: null }]);
});

test('a query that a whole rebuild overtakes is refused, and holds no transaction while it waits to learn that', async () => {
  shop = await ShopBed.open({});
  const [rows, states] = [await connectTo(shop.bed.url), await connectTo(shop.bed.url)];
  const locks = () =>
    shop.sql(`select pid from pg_locks where relation = 'TABLES.accounts'::regclass and mode = 'AccessShareLock'`);
  try {
    await rows.query(`begin; truncate ${SCHEMA}.accounts`);
    const answer = shop.send('GET /accounts');
    await waitUntil('the query waits for the table', async () => (await locks()).length > 0);
    const [waiter] = await locks();
    await states.query(`begin; set local search_path = tradewind_books__projections; lock states;
      update states set state = jsonb_set(state::jsonb, '{build}', '9')`);
    await rows.query('commit');
    await waitUntil('its transaction has ended', async () => (await locks()).length === 0);
    await states.query('commit');
    expect((await answer).body.code).toBe('view-rebuilding');
    // The server would have ended the session of a transaction that was left idle.
    expect(await shop.sql('select pid from pg_stat_activity')).toContainEqual(waiter);
  } finally {
    await Promise.all([rows.end(), states.end()]);
  }
  await shop.expectLedgerToHold();
});

test('a client that does not read its export holds up no rebuild', async () => {
  shop = await ShopBed.open({});
  await shop.sql(`insert into TABLES.accounts select 'north', n, repeat('x', 10000) from generate_series(1, 5000) n`);
  const { rest } = await shop.begin('GET /accounts?format=csv');
  rest?.pause();
  await shop.administer(REBUILD);
  await shop.untilBuilt();
  expect(rest?.errored).toMatchObject({ code: 'view-rebuilding' });
});

test('a higher version does not rebuild from a log that has deleted records, until the differences are accepted', async () => {
  shop = await ShopBed.open({});
  await buy('a', 1);
  await shop.expectLedgerToHold();
  await shop.processes.pop()!.stop();
  await shop.sql(`
    update tradewind_brokers__log.partitions p set first_offset = at.next
    from tradewind_brokers__log.topics t, tradewind_books__projections.states,
      json_to_recordset(state -> 'positions') at (topic text, partition int, next int)
    where (p.topic_id, t.name, p.partition) = (t.topic_id, at.topic, at.partition)`);
  await shop.serve({ version: 2 });
  await waitUntil('it warns', () => shop.bed.logged.some((line) => line.includes('waits for `projections rebuild`')));
  expect([(await shop.administer(REBUILD)).body.code, await sums()]).toEqual(['log-incomplete', [1]]);
  await shop.administer(`${REBUILD}?acceptDifferences=true`);
  await shop.untilBuilt();
  expect(await sums()).toEqual([]);
});
