import { readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { isUsers } from '@tradewind/kubernetes/postgres/sequences.ts';
import { embeddedDatabasesOf } from '@tradewind/run/running-system/databases.ts';
import { recoverPlatform } from '@tradewind/run/running-system/recovery.ts';
import { startPostgres } from '@tradewind/run/start/postgres/server.ts';
import { createFolder } from '../../../test/bed/bed.ts';
import { sql } from '../../../test/harness/database.ts';
import { OneDatabaseBed } from '../../../test/harness/one-database.ts';
import { SystemOnPostgres } from '../../../test/harness/system-on-postgres.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { libraryOf, lender, reporter } from '../../../test/systems/sample-library.ts';

jest.setTimeout(180_000);

const east = lender('east');
const system = libraryOf(east.declared, reporter('north', east));
const DATABASES = embeddedDatabasesOf(system);
const TABLES = `select format('%I.%I', schemaname, tablename) as name from pg_tables
  where schemaname not in ('pg_catalog', 'information_schema')`;
const SEQUENCES = `select format('%I.%I', schemaname, sequencename) as name, last_value::float8 as last from pg_sequences`;
/** Leaves a message and a dead letter in a queue that nobody consumes. */
const LEAVE_TASKS = `
  with spare as (insert into tasks.queues (name, retry) values ('spare', '{}') returning id),
    ready as (insert into tasks.messages (queue, task) select id, '{}' from spare)
  insert into tasks.dead (queue, attempts, reason, task) select id, 8, 'torn', '{}' from spare`;

let folder: string;
let source: Site;
let target: Site;
type Site = Awaited<ReturnType<typeof startSite>>;

async function startSite(name: string) {
  const settings = { wal_level: 'logical', listen_addresses: '127.0.0.1', wal_retrieve_retry_interval: '100ms' };
  const server = await startPostgres({ folder: path.join(folder, name), settings, say: () => undefined });
  await server.createDatabases(DATABASES);
  const platform = new SystemOnPostgres(Object.fromEntries(DATABASES.map((each) => [each, server.url(each)])));
  return { server, platform };
}

beforeAll(async () => {
  folder = createFolder('move');
  source = await startSite('source');
  target = await startSite('target');
});
afterAll(async () => {
  for (const { platform, server } of [source, target]) await platform.close().finally(() => server.stop());
  rmSync(folder, { recursive: true });
});

/** Leaves the target as `pg_dump --schema-only` would, which the embedded PostgreSQL lacks: empty tables, new sequences. */
async function copySchemas(): Promise<void> {
  await target.platform.start(system);
  await target.platform.stop();
  for (const url of DATABASES.map(target.server.url)) {
    const tables = await sql<{ name: string }>(url, TABLES);
    await sql(url, `truncate ${tables.map(({ name }) => name).join(', ')}`);
    for (const { name } of await sql<{ name: string }>(url, SEQUENCES))
      await sql(url, `alter sequence ${name} restart`);
  }
}

/** Runs the step of the manual that makes tables without a key fit for a publication. */
async function giveIdentities(url: string): Promise<void> {
  const manual = readFileSync(new URL('../../../docs/operate/failover.md', import.meta.url), 'utf8');
  const query = /select format\('alter table .*?(?=\\gexec)/s.exec(manual)?.[0] ?? '';
  for (const { format } of await sql<{ format: string }>(url, query)) await sql(url, format);
}

/** Returns why PostgreSQL would refuse to change each table. */
async function findRefusals(url: string): Promise<string[]> {
  const refusals: string[] = [];
  for (const { name } of await sql<{ name: string }>(url, TABLES))
    await sql(url, `delete from ${name} where false`).catch((error: Error) => refusals.push(error.message));
  return refusals;
}

async function replicate(database: string): Promise<void> {
  const [from, to] = [source.server.url(database), target.server.url(database)];
  for (const url of [from, to]) await giveIdentities(url);
  await sql(from, 'create publication move for all tables');
  const publisher = `host=127.0.0.1 port=${source.server.port} user=${new URL(from).username} dbname=${database}`;
  await sql(to, `create subscription move_${database} connection '${publisher}' publication move`);
  await waitUntil(
    'the copy',
    async () => (await sql(to, `select from pg_subscription_rel where srsubstate <> 'r'`)).length === 0,
  );
  expect(await findRefusals(from)).toEqual([]);
  await sql(to, `drop subscription move_${database}`);
}

async function borrow({ platform }: Site, bookId: string): Promise<void> {
  expect((await platform.request('POST /east/loans', { bookId, loanId: bookId })).status).toBe(202);
  await waitUntil(
    'the loan',
    async () => (await platform.request(`GET /east/loans/${bookId}`)).body['outcome'] === 'confirmed',
  );
}

const countParked = async ({ server }: Site) => (await sql(server.url('north'), `select from parking.keys`)).length;
const recover = (dryRun: boolean) =>
  recoverPlatform(system, () => ({ topology: 'embedded', databases: target.platform.databases }), { env: {}, dryRun });

test('after a move by logical replication a service takes no write until `recover` has advanced its sequence', async () => {
  await source.platform.start(system);
  for (const bookId of ['b1', 'b2', 'b3']) await borrow(source, bookId);
  await source.platform.request('POST /east/lend', { bookId: 'torn1', loanId: 'l1' });
  await waitUntil('a parked record', async () => (await countParked(source)) === 1);
  await source.platform.stop();
  await sql(source.server.url('brokers'), LEAVE_TASKS);
  await copySchemas();
  for (const database of DATABASES) await replicate(database);

  const { platform } = target;
  const lend = (bookId: string) => platform.request('POST /east/lend', { bookId, loanId: 'late' });
  for (const ON_LOG_MISMATCH of ['hold', 'serve']) {
    await platform.start(system, { ON_LOG_MISMATCH });
    expect(await lend('b4')).toMatchObject({ status: 503, body: { code: 'store-behind-log' } });
    expect(platform.logged).toContainEqual(expect.stringMatching(/sequence "positions" .*: run tradewind recover$/));
  }
  await platform.stop();

  const planned = { needed: true, held: ['east'], notes: [expect.stringContaining('"positions" of east')] };
  expect(await recover(true)).toMatchObject(planned);
  const consumers = [{ group: 'east.east-loan', action: 'rewound' }];
  expect(await recover(false)).toMatchObject({ ...planned, consumers, losses: [] });
  expect(await recover(true)).toMatchObject({ needed: false });

  // A new service needs a topic, partitions, templates, queues and bindings, which all draw from sequences.
  await platform.start(libraryOf(...system.services, lender('west').declared));
  expect((await platform.request('POST /west/loans', { bookId: 'w1', loanId: 'w1' })).status).toBe(202);
  expect((await lend('b1')).status).toBe(409);
  const { after } = (await lend('b4')).body;
  expect((await platform.request(`GET /north/b4?after=${after}`)).body).toEqual({ bookId: 'b4', loanId: 'late' });
  await borrow(target, 'b5');
  await lend('torn2');
  await waitUntil('a parked record', async () => (await countParked(target)) === 2);
  for (const { id } of await sql<{ id: string }>(
    target.server.url('north'),
    'select record_id as id from parking.records',
  ))
    await sql(target.server.url('north'), `select parking.drop('north.view.loans.v1', ${id}, 0, 'olga', 'torn')`);
  // Only the rows of the two dropped events are wrong.
  const { invariants, inFlight } = await platform.checkLedger();
  const wrong = invariants.flatMap(({ breaches }) => breaches.first.map(({ subject }) => subject));
  expect({ wrong: wrong.sort(), inFlight }).toEqual({
    wrong: [expect.stringContaining('torn1'), expect.stringContaining('torn2')],
    inFlight: 0,
  });

  // This finds a sequence that a later migration adds, and that nothing advances.
  for (const database of DATABASES) {
    const read = (site: Site) => sql<{ name: string; last: number | null }>(site.server.url(database), SEQUENCES);
    const now = new Map((await read(target)).map(({ name, last }) => [name, last ?? 0]));
    expect((await read(source)).filter(({ name, last }) => (now.get(name) ?? 0) < (last ?? 0))).toEqual([]);
    expect([...now.keys()].filter(isUsers)).toEqual([]);
  }
});

test("the manual's step makes each table of `serve` fit for a publication, and none of its sequences passes for a user's", async () => {
  const bed = await OneDatabaseBed.open();
  try {
    await bed.serve(system);
    await sql(bed.url, 'create table public.notes (number serial unique); create publication move for all tables');
    expect(await findRefusals(bed.url)).toContainEqual(expect.stringContaining('"topology"'));
    await giveIdentities(bed.url);
    expect(await findRefusals(bed.url)).toEqual([]);
    const sequences = await sql<{ name: string }>(bed.url, SEQUENCES);
    expect(sequences.map(({ name }) => name).filter(isUsers)).toEqual(['public.notes_number_seq']);
  } finally {
    await bed.close();
  }
});
