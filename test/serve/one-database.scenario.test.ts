import { isDeepStrictEqual } from 'node:util';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { withParameters } from '@tradewind/chassis/postgres/hosts.ts';
import { assembleSystem } from '@tradewind/core/systems/system.ts';
import { markMoved, unmarkMoved } from '@tradewind/run/running-system/one-database/moved.ts';
import { requestPauses } from '@tradewind/run/running-system/one-database/pause.ts';
import type { RunningSystem } from '@tradewind/run/serve/run-system.ts';
import { contract, get, id, post, saga, service, system, z } from 'tradewind';
import { startTcpProxy } from '../brokers/tcp-proxy.ts';
import { sql, testServer } from '../harness/database.ts';
import { OneDatabaseBed } from '../harness/one-database.ts';
import { waitUntil } from '../harness/wait-until.ts';
import clinicDefinition, { patientsService, visitsService } from '../systems/sample-clinic.ts';
import { lender, libraryOf, reporter } from '../systems/sample-library.ts';

jest.setTimeout(90_000);

const [east, west] = [lender('east'), lender('west')];
/** Both lenders have the same streams, and both reporters the same view. */
const library = libraryOf(east.declared, west.declared, reporter('north', east), reporter('south', west));
const small = libraryOf(east.declared);
const clinic = assembleSystem(clinicDefinition, [patientsService, visitsService]);
const settled = { holds: true, inFlight: 0 };
const refusal = (code: string, message: RegExp) => ({ code, message: expect.stringMatching(message) });

let bed: OneDatabaseBed;
beforeEach(async () => void (bed = await OneDatabaseBed.open()));
afterEach(() => bed.close());

const lend = (at: RunningSystem, loanId: string) => bed.request(at, 'POST /east/loans', { bookId: loanId, loanId });
const untilEnded = (at: RunningSystem, path: string) =>
  waitUntil(`${path} has ended`, async () => (await bed.request(at, `GET ${path}`)).body['status'] === 'ended');
const schemas = async () =>
  (await sql(bed.url, `select nspname from pg_namespace where nspname !~ '^(pg_|information)' order by 1`)).map(
    (row) => row['nspname'],
  );
/** Selects the backends of the processes, but for the one that listens and looks. */
const POOLED = `pg_stat_activity where datname = current_database() and application_name = 'tradewind'`;
const untilResting = () =>
  waitUntil('no pooled connection has had a statement for three seconds', async () => {
    return (await sql(bed.url, `select from ${POOLED} and query_start > now() - interval '3 s'`)).length === 0;
  });

test("two processes keep four services apart on a few connections, and leave the application's part of the database alone", async () => {
  await sql(bed.url, `create table events (title text); create schema tasks; create schema log; create schema views`);
  const [one, other] = await Promise.all([0, 1].map(() => bed.serve(library, { DATABASE_CONNECTIONS: '3' })));
  const loans = ['east', 'west'].flatMap((at) =>
    [...'abcdefgh'].map((bookId) => ({ at, bookId, loanId: `${at}-${bookId}` })),
  );
  const answers = await Promise.all(
    loans.map(({ at, ...loan }, n) => bed.request(n % 2 ? one! : other!, `POST /${at}/loans`, loan, loan.loanId)),
  );
  expect(answers.map(({ status }) => status)).toEqual(loans.map(() => 202));
  const again = await bed.request(one!, 'POST /east/loans', { bookId: 'a', loanId: 'east-a' }, 'east-a');
  expect(again.body).toEqual(answers[0]?.body);
  expect(
    (await sql(bed.url, `select from ${POOLED} and query !~ 'pg_is_in_recovery|walfile'`)).length,
  ).toBeLessThanOrEqual(4);
  expect(await bed.checkLedger(library)).toMatchObject(settled);
  expect((await bed.request(one!, 'GET /north/a')).body).toMatchObject({ loanId: 'east-a' });
  expect((await bed.request(other!, 'GET /south/a')).body).toMatchObject({ loanId: 'west-a' });
  expect(
    await sql(bed.url, `select tablename from pg_tables where schemaname !~ '^(pg_|information|tradewind)'`),
  ).toEqual([{ tablename: 'events' }]);
  expect(
    await sql(
      bed.url,
      `select from pg_db_role_setting s join pg_database d on d.oid = setdatabase where datname = current_database()`,
    ),
  ).toEqual([]);
});

test('idle processes rest, wake for a timer, and lose no partition to each other', async () => {
  const bells = contract('bells');
  const waiting = saga(bells, 'waiting', { input: z.object({ bellId: id }), id: 'bellId' }).waitFor(east.books.Lent, {
    key: 'loanId',
    timeout: '11s',
  });
  const declared = service(bells, [waiting, post('/waits', waiting), get('/waits/{id}', waiting)]);
  const tower = assembleSystem(system('tower', { services: [declared, east.declared] }), [declared, east.declared]);
  const [one, other] = [await bed.serve(tower), await bed.serve(tower)];
  const leases = () =>
    sql(bed.url, 'select group_name, partition_id, holder, epoch from tradewind_brokers__log.leases order by 1, 2');
  async function restAndWake(bellId: string) {
    await bed.request(one, 'POST /waits', { bellId });
    await untilResting();
    const before = await leases();
    expect((await bed.request(other, `GET /waits/${bellId}`)).body).toMatchObject({ status: 'running' });
    await untilEnded(other, `/waits/${bellId}`);
    await untilResting();
    return { before, after: await leases(), holders: new Set(before.map((row) => row['holder'].split(':')[0])).size };
  }
  // A member that wakes waits only briefly for the others, and a busy machine can delay one for longer. That round shows nothing.
  let round = await restAndWake('a');
  for (const bellId of ['b', 'c'])
    if (round.holders < 2 || !isDeepStrictEqual(round.after, round.before)) round = await restAndWake(bellId);
  expect(round).toEqual({ before: round.before, after: round.before, holders: 2 });
  expect(bed.logged).not.toContain('this process was taken for dead: its deliveries come again');
  expect(await bed.checkLedger(tower)).toMatchObject(settled);
}, 180_000);

test('a start that gets no turn in time is refused, and leaves nothing behind', async () => {
  const running = await bed.serve(small, { STARTS_IN_FLIGHT: '1', DEADLINE_MS: '1000' });
  await lend(running, 'first');
  const blocking = sql(bed.url, 'begin; lock table tradewind_east.events; select pg_sleep(2); commit');
  const locks = `select from pg_locks where relation = 'tradewind_east.events'::regclass and mode = 'AccessExclusiveLock' and granted`;
  await waitUntil('the store is locked', async () => (await sql(bed.url, locks)).length > 0);
  const [, refused] = await Promise.all([lend(running, 'slow'), lend(running, 'refused')]);
  expect(refused).toMatchObject({ status: 503, headers: { 'retry-after': '1' }, body: { code: 'overloaded' } });
  await blocking;
  await untilEnded(running, '/east/loans/slow');
  expect((await bed.request(running, 'GET /east/loans/refused')).status).toBe(404);
  expect(await bed.checkLedger(small)).toMatchObject(settled);
});

test('a process notices that its connections were dropped in silence, and the other does its work meanwhile', async () => {
  const { searchParams, hostname, port } = new URL(bed.url);
  const socket = searchParams.get('host');
  const nat = await startTcpProxy(() =>
    socket ? { path: `${socket}/.s.PGSQL.${port}` } : { host: hostname, port: Number(port) },
  );
  const url = withParameters(bed.url.replace(`:${port}/`, `:${nat.port}/`), { host: '127.0.0.1' });
  const [cutOff, other] = [await bed.serve(small, { DATABASE_URL: url }), await bed.serve(small)];
  await lend(cutOff, 'first');
  await untilEnded(cutOff, '/east/loans/first');
  nat.forget();
  await lend(other, 'second');
  await untilEnded(other, '/east/loans/second');
  await waitUntil('the loss is noticed', () => bed.logged.includes('the database does not answer'));
  await waitUntil('the process serves again', async () => (await lend(cutOff, 'third')).status === 202);
  expect(await bed.checkLedger(small)).toMatchObject(settled);
  nat.disconnect();
  await cutOff.stop().finally(() => nat.close());
});

test('after the database is put back under a running process, that process skips no event', async () => {
  const running = await bed.serve(small);
  const name = new URL(bed.url).pathname.slice(1);
  const onServer = async (text: string) => sql(await testServer(), text);
  await lend(running, 'kept');
  await untilEnded(running, '/east/loans/kept');
  await onServer(`alter database ${name} allow_connections false`);
  await onServer(`select pg_terminate_backend(pid) from pg_stat_activity where datname = '${name}'`);
  await onServer(`create database ${name}_saved template ${name}`);
  await onServer(`alter database ${name} allow_connections true`);
  const untilLent = (loanId: string) =>
    waitUntil(`${loanId} is accepted`, async () => [202, 409].includes((await lend(running, loanId)).status));
  await untilLent('again');
  await untilEnded(running, '/east/loans/again');

  await onServer(`drop database ${name} with (force)`);
  await onServer(`alter database ${name}_saved rename to ${name}`);
  // The loan's events get the offsets that they had before, which a consumer of the lost log has passed.
  await untilLent('again');
  await untilEnded(running, '/east/loans/again');
  expect((await bed.request(running, 'GET /east/loans/again')).body).toMatchObject({ outcome: 'confirmed' });
  expect(
    await sql(bed.url, `select from tradewind_east.events where envelope::text ~ 'timed-out|"attempt":2'`),
  ).toEqual([]);
  expect(bed.logged.join()).toContain('need no repair');
  expect(bed.logged.join()).not.toContain('tradewind recover');
  expect(await bed.checkLedger(small)).toMatchObject(settled);
});

test('the leases of a process whose session has ended are taken over before they expire', async () => {
  const [one, other] = [await bed.serve(small), await bed.serve(small)];
  const holders = async () =>
    new Set((await sql(bed.url, 'select holder from tradewind_brokers__log.leases')).map((row) => row['holder']));
  await waitUntil('both have partitions', async () => (await holders()).size === 2 && !(await holders()).has(null));
  const epochs = async () =>
    (await sql(bed.url, 'select sum(epoch)::int from tradewind_brokers__log.leases'))[0]?.['sum'];
  await untilResting();
  const before = await epochs();
  // That process wakes and goes on renewing its leases, so only a takeover can free them.
  await other.database.session.close();
  await waitUntil('its partitions were taken', async () => (await epochs()) > before);
  await lend(one, 'after');
  expect(await bed.checkLedger(small)).toMatchObject(settled);
});

test('a start frees the partitions of a process that has died with the database, and waits for no lease', async () => {
  await (await bed.serve(small)).stop();
  // As a clock cannot be stopped, the leases are made never to expire.
  await sql(
    bed.url,
    `create or replace function tradewind_brokers__log.lasts(until timestamptz, ttl_ms int) returns boolean language sql as 'select true';
     update tradewind_brokers__log.leases set holder = '999:dead', expires_at = 'infinity'`,
  );
  await bed.serve(small);
  const held = await sql(bed.url, `select holder from tradewind_brokers__log.leases`);
  expect(held.length).toBeGreaterThan(0);
  expect(held.filter(({ holder }) => holder === null || holder === '999:dead')).toEqual([]);
});

test('a pause stops every process and fences its statements, and a move does so for good', async () => {
  const running = await bed.serve(small);
  const { store } = running.current()!.services[0]!;
  const tool = await bed.connect(small);
  const pauses = requestPauses(tool);
  await lend(running, 'before');
  await pauses.pause();
  expect(await lend(running, 'during')).toMatchObject({ status: 503, headers: { 'retry-after': '1' } });
  expect(await running.health.unreadyReasons()).toEqual(['paused']);
  await expect(store!.listStreams('', '', 1)).rejects.toThrow('a command has stopped the services');
  await expect(requestPauses(tool).pause()).rejects.toThrow('another command has stopped the services');

  await markMoved(tool, {});
  await pauses.resume();
  await expect(store!.listStreams('', '', 1)).rejects.toThrow('the system has moved');
  await expect(bed.serve(small)).rejects.toMatchObject(refusal('database-left', /tradewind move/));
  await waitUntil('the process knows of the move', async () =>
    (await running.health.unreadyReasons()).includes('moved'),
  );
  expect(await running.health.unreadyReasons()).toEqual(['moved']);

  await unmarkMoved(tool);
  await waitUntil('the process serves again', async () => (await lend(running, 'after')).status === 202);
  expect(await bed.checkLedger(small)).toMatchObject(settled);
});

test('a database that is not for this system is refused, and nothing changes in it', async () => {
  await expect(bed.connect(small)).rejects.toMatchObject(
    refusal('config-invalid', /has no system in the schema tradewind/),
  );
  await sql(bed.url, 'create schema app; create table app.users ()');
  await expect(bed.serve(small, { DATABASE_SCHEMA: 'app' })).rejects.toMatchObject(
    refusal('database-taken', /not Tradewind's/),
  );
  const running = await bed.serve(small);
  await bed.request(running, 'POST /east/lend', { bookId: 'b', loanId: 'l' });
  await running.stop();
  const before = await schemas();
  const keys = { PERSONAL_KEYS_IN_DATABASE: 'true' };
  await expect(bed.serve(clinic, keys)).rejects.toMatchObject(
    refusal('database-taken', /has the system library, not clinic/),
  );
  await expect(bed.serve(libraryOf(west.declared))).rejects.toMatchObject(
    refusal('data-orphaned', /keep contract\('east'/),
  );
  expect(await schemas()).toEqual(before);
});

test('personal keys are kept in the database only if a setting says so, and then not left behind', async () => {
  await expect(bed.serve(clinic)).rejects.toMatchObject(
    refusal('config-invalid', /^PERSONAL_KEYS_URL: is missing, and patients/),
  );
  await expect(bed.serve(clinic, { PERSONAL_KEYS_URL: bed.url })).rejects.toThrow('is on the server of DATABASE_URL');
  expect(await schemas()).toEqual(['public']);
  const running = await bed.serve(clinic, { PERSONAL_KEYS_IN_DATABASE: 'true' });
  await bed.request(running, 'POST /patients', { patientId: 'p', name: 'Ada', mail: 'a@b.example' });
  expect((await bed.request(running, 'GET /patients/p')).body).toMatchObject({ state: { name: 'Ada' } });
  await bed.request(running, 'POST /personal-data/patients/erasures', { subject: 'p' });
  expect((await bed.request(running, 'GET /patients/p')).body).toMatchObject({ state: { name: '[erased]' } });
  expect(await bed.checkLedger(clinic)).toMatchObject(settled);
  await expect(bed.serve(clinic, { PERSONAL_KEYS_URL: 'file:///keys' })).rejects.toThrow(
    'must be true while the schema',
  );
});
