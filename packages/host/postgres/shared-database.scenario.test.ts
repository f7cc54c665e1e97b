import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { sql } from '../../../test/harness/database.ts';
import { SystemOnPostgres } from '../../../test/harness/system-on-postgres.ts';
import { libraryOf, lender, reporter } from '../../../test/systems/sample-library.ts';

jest.setTimeout(90_000);

const [east, west] = [lender('east'), lender('west')];
const both = libraryOf(east.declared, west.declared);
const taken = (message: RegExp) => ({ code: 'database-taken', message: expect.stringMatching(message) });

let platform: SystemOnPostgres;
beforeEach(() => void (platform = new SystemOnPostgres()));
afterEach(() => platform.close());

const lend = (at: string, bookId = 'b1') => platform.request(`POST /${at}/lend`, { bookId, loanId: 'l1' });

function swap(one: string, other: string): void {
  const { databases } = platform;
  Object.assign(databases, { [one]: databases[other], [other]: databases[one] });
}

test('of two services that start at once on one new database, one is refused', async () => {
  platform.databases['east'] = platform.databases['west'] = await platform.createDatabase();
  await expect(platform.start(both)).rejects.toMatchObject(
    taken(/^the event store in .* belongs to the service (east, not to west|west, not to east): set DATABASE_URL/),
  );
});

test.each([
  ['has a mark', 'select'],
  ['is as 0.3.0 left it', `delete from levels where name in ('store:owner', 'store:declaration')`],
])('swapped URLs are refused where each store %s, and nothing changes', async (_, prepare) => {
  await platform.start(both);
  for (const at of ['east', 'west']) expect((await lend(at)).status).toBe(200);
  await platform.stop();
  const inBoth = (text: string) => Promise.all(['east', 'west'].map((name) => sql(platform.databases[name], text)));
  await inBoth(prepare);
  const before = await inBoth('select * from levels order by name');

  swap('east', 'west');
  await expect(platform.start(both)).rejects.toMatchObject(taken(/belongs to the service west, not to east/));
  swap('east', 'west');
  expect(await inBoth('select * from levels order by name')).toEqual(before);

  await platform.start(both);
  expect(await lend('east')).toMatchObject({ status: 409 });
  expect(await platform.checkLedger()).toMatchObject({ holds: true, inFlight: 0 });
});

test('a renamed service is told to keep its name', async () => {
  await platform.start(libraryOf(east.declared));
  platform.databases['west'] = platform.databases['east']!;
  await expect(platform.start(libraryOf(west.declared))).rejects.toMatchObject(taken(/keep contract\('east', …\)/));
});

test('two services cannot share a view of one name', async () => {
  platform.databases['north'] = platform.databases['south'] = await platform.createDatabase();
  const system = libraryOf(east.declared, west.declared, reporter('north', east), reporter('south', west));
  await expect(platform.start(system)).rejects.toMatchObject(taken(/^the view loans in .* belongs to the service/));
});

test('services whose tables and views do not meet share a database, with a warning', async () => {
  const { databases } = platform;
  databases['east'] = databases['north'] = databases['south'] = await platform.createDatabase();
  const system = libraryOf(east.declared, reporter('north', east), reporter('south', east, 'lent'));
  await platform.start(system);
  await platform.start(system);
  expect(platform.logged).toContain('the database has data of other services: check DATABASE_URL');
  const { after } = (await lend('east')).body;
  for (const at of ['north', 'south'])
    expect(await platform.request(`GET /${at}/b1?after=${after}`)).toMatchObject({ body: { loanId: 'l1' } });
  expect(await platform.checkLedger()).toMatchObject({ holds: true, inFlight: 0 });
});
