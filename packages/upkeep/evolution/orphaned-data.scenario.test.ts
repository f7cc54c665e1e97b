import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, jest, test } from '@jest/globals';
import type { System } from '@tradewind/core/systems/system.ts';
import { recoverPlatform } from '@tradewind/run/running-system/recovery.ts';
import { sql } from '../../../test/harness/database.ts';
import { SystemOnPostgres } from '../../../test/harness/system-on-postgres.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { depot } from '../../../test/systems/sample-depot.ts';
import { ALL_RENAMED, DOUBTFUL, HARMFUL, HARMFUL_BY_RECORD, HARMLESS } from './conformance/orphaning-changes.ts';

jest.setTimeout(90_000);

const AS_OF_0_3_0 = `
  delete from levels where name in ('store:owner', 'store:declaration'); delete from views.catalogues where version = 0`;
/** Puts 20,000 events of another aggregate before and after those that are stored, far from the places of a sample. */
const BURY = `
  update events set position = position + 15100; delete from outbox_log;
  insert into events (position, stream, version, envelope)
  select n + case when n > 15000 then 200 else 0 end, 'shelf-s' || n, 1,
    json_build_object('type', 'tradewind.depot.paid.v1', 'partitionkey', 's' || n, 'data', json_build_object('toolId', 't', 'rentalId', 'r'))
  from generate_series(1, 20000) n`;

const refusal = (cure: string) => ({ code: 'data-orphaned', message: expect.stringContaining(cure) });
let platform: SystemOnPostgres;

const progressOf = async (id: string) => (await platform.request(`GET /rentals/${id}/progress`)).body;
const recover = (system: System) =>
  recoverPlatform(system, () => ({ topology: 'embedded', databases: platform.databases }), { env: {}, dryRun: true });

async function rent(toolId: string, rentalId: string): Promise<void> {
  expect((await platform.request('POST /rentals', { toolId, rentalId })).status).toBe(202);
  await waitUntil('the loan', async () => (await platform.request(`GET /tools/${toolId}`)).status === 200);
}

async function pay(toolId: string, rentalId: string): Promise<void> {
  const { after } = (await platform.request('POST /pay', { toolId, rentalId })).body;
  expect((await platform.request(`GET /rentals/${rentalId}?after=${after}`)).body).toMatchObject({ toolId });
  await waitUntil('the rental', async () => (await progressOf(rentalId))['outcome'] === 'confirmed', {
    withinMs: 20_000,
  });
}

/** Leaves the data of the first release: a rental that has ended, and one that waits. */
async function store(): Promise<void> {
  platform = new SystemOnPostgres();
  await platform.start(depot());
  await rent('drill', 'r1');
  await pay('drill', 'r1');
  await rent('saw', 'r2');
  await platform.checkLedger();
  await platform.stop();
}

describe.each([
  ['that this release wrote', 'select', [...HARMFUL, ...HARMFUL_BY_RECORD], []],
  ['that 0.3.0 wrote', AS_OF_0_3_0, HARMFUL, HARMFUL_BY_RECORD.slice(0, 2)],
])('data %s', (_, prepare, refused, warned) => {
  let history: { data: string }[];
  beforeAll(async () => {
    await store();
    history = await sql(platform.databases['depot'], `select data::text from levels where name = 'store:declaration'`);
  });
  beforeEach(async () => {
    await platform.stop();
    const url = platform.databases['depot'];
    await sql(url, `update levels set data = $json$${history[0]?.data}$json$ where name = 'store:declaration'`);
    await sql(url, `delete from views.catalogues where view <> 'rentals' or version > 1; ${prepare}`);
  });
  afterAll(() => platform.close());

  test.each(refused)('%s is refused, each time', async (_what, change, _code, cure) => {
    await expect(platform.start(depot(change))).rejects.toMatchObject(refusal(cure));
    await expect(recover(depot(change))).rejects.toMatchObject(refusal(cure));
    await expect(platform.start(depot(change))).rejects.toMatchObject(refusal(cure));
  });

  // The sagas themselves refuse a release that lacks a step which one in flight may need, so the command is left out.
  test.each([...DOUBTFUL.filter(([, { bill }]) => !bill), ...warned])(
    '%s starts with a warning',
    async (_what, change, _code, cure) => {
      await platform.start(depot(change));
      expect(platform.logged).toEqual([expect.stringContaining(cure)]);
    },
  );

  test.each([['no change', {}], ...HARMLESS])('%s starts in silence', async (_what, change) => {
    await platform.start(depot(change));
    expect(platform.logged).toEqual([]);
  });
});

describe('from release to release', () => {
  beforeEach(store);
  afterEach(() => platform.close());

  test('with formerly, states, sagas in flight, rows and tokens stay, and so does the way back', async () => {
    await platform.start(depot(ALL_RENAMED));
    expect(Object.keys(platform.databases).sort()).toEqual(['brokers', 'depot', 'till']);
    expect((await platform.request('POST /lend', { toolId: 'drill', rentalId: 'r9' })).body).toMatchObject({
      code: 'tool-out',
    });
    expect((await platform.request('GET /sagas/hire/r1')).body).toMatchObject({ name: 'hire' });
    expect((await platform.request('GET /views/depot.paid')).body).toMatchObject({
      name: 'paid',
      group: 'depot.view.rentals.v1',
    });
    await pay('saw', 'r2');
    await rent('axe', 'r3');
    expect(await platform.checkLedger()).toMatchObject({ holds: true, inFlight: 0 });
    await platform.stop();
    expect(await recover(depot(ALL_RENAMED))).toMatchObject({ needed: false });

    await platform.start(depot());
    await pay('axe', 'r3');
    expect(platform.logged).toEqual([]);
    expect(await platform.checkLedger()).toMatchObject({ holds: true, inFlight: 0 });
  });

  test('with formerly, a recovery brings back what a renamed release has lost', async () => {
    const renamed = depot(ALL_RENAMED);
    const receipts = `select name from levels where name like 'receipt:%' order by name`;
    const before = await sql(platform.databases['depot'], receipts);
    platform.databases['depot'] = await platform.createDatabase();
    await recoverPlatform(renamed, () => ({ topology: 'embedded', databases: platform.databases }), { env: {} });
    expect(await sql(platform.databases['depot'], receipts)).toEqual(before);
    await platform.start(renamed);
    await pay('saw', 'r2');
    expect(await platform.checkLedger()).toMatchObject({ holds: true, inFlight: 0 });
  });

  test('a rollback past a new event only warns, though a release that drops the event is refused', async () => {
    await platform.start(depot({ inspects: true }));
    await platform.request('POST /inspections', { toolId: 'drill', rentalId: 'r1' });
    await expect(platform.start(depot({ viewVersion: 2 }))).rejects.toMatchObject(refusal('retired: true'));
    await platform.start(depot());
    expect(platform.logged).toContainEqual(expect.stringContaining('tradewind.depot.inspected'));
  });

  test('what is removed starts with warnings, and without them once it is abandoned', async () => {
    await platform.start(depot());
    await pay('saw', 'r2');
    await platform.start(depot({ bill: 'Charge' }));
    expect(platform.logged).toEqual([expect.stringContaining("formerly: 'Bill'")]);
    await platform.start(depot({ aggregate: null }));
    for (const name of ['tool', 'rental', 'till', 'Lend', 'Lent'])
      expect(platform.logged).toContainEqual(expect.stringContaining(`abandoned: ['${name}']`));
    await platform.start(depot({ aggregate: null, abandoned: ['tool', 'rental', 'Bill', 'Billed'] }));
    expect(platform.logged).toEqual([]);
  });

  test('a renamed aggregate begins anew if the former is abandoned, or for as long as the setting says so', async () => {
    const lend = async () => (await platform.request('POST /lend', { toolId: 'drill', rentalId: 'r9' })).status;
    await platform.start(depot({ aggregate: 'device' }), { ON_ORPHANED_DATA: 'serve' });
    expect(platform.logged).toEqual([expect.stringContaining("formerly: 'tool'")]);
    await expect(platform.start(depot({ aggregate: 'device' }))).rejects.toMatchObject(refusal("formerly: 'tool'"));
    await platform.start(depot({ aggregate: 'device', abandoned: ['tool'] }));
    expect([await lend(), platform.logged]).toEqual([200, []]);
  });

  test('without a record, an aggregate that shares only its id with the streams of another gets a warning', async () => {
    await sql(platform.databases['depot'], AS_OF_0_3_0);
    await platform.start(depot({ aggregate: 'device', lent: 'Issued' }));
    expect(platform.logged).toContainEqual(expect.stringContaining("formerly: 'tool'"));
  });

  test('a few streams are found among many, without a record', async () => {
    await sql(platform.databases['depot'], `${BURY}; ${AS_OF_0_3_0}`);
    for (const [, change, , cure] of HARMFUL)
      await expect(platform.start(depot(change))).rejects.toMatchObject(refusal(cure));
  });
});
