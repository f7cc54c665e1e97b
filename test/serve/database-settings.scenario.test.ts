import { randomUUID } from 'node:crypto';
import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { databaseOf, withDatabase } from '@tradewind/chassis/postgres/hosts.ts';
import { PostgresPool } from '@tradewind/chassis/postgres/pool.ts';
import { embeddedDatabasesOf } from '@tradewind/run/running-system/databases.ts';
import type { RunningSystem } from '@tradewind/run/serve/run-system.ts';
import pg from 'pg';
import { sql, testServer } from '../harness/database.ts';
import { OneDatabaseBed } from '../harness/one-database.ts';
import { SystemOnPostgres } from '../harness/system-on-postgres.ts';
import { waitUntil } from '../harness/wait-until.ts';
import { archiveSystem, paperOf, submitPaper, type Ask } from '../systems/sample-archive.ts';

jest.setTimeout(90_000);

/** What an application, or its administrator, may have chosen for a database. */
const ODD_SETTINGS = {
  array_nulls: 'off',
  backslash_quote: 'off',
  bytea_output: 'escape',
  client_encoding: 'LATIN1',
  DateStyle: 'SQL, DMY',
  default_transaction_deferrable: 'on',
  default_transaction_isolation: 'serializable',
  exit_on_error: 'on',
  extra_float_digits: '-10',
  idle_in_transaction_session_timeout: '500',
  idle_session_timeout: '1000',
  IntervalStyle: 'sql_standard',
  lock_timeout: '1',
  quote_all_identifiers: 'on',
  row_security: 'off',
  search_path: 'public, pg_catalog',
  standard_conforming_strings: 'off',
  statement_timeout: '500',
  synchronous_commit: 'off',
  TimeZone: 'Asia/Kathmandu',
  transaction_timeout: '500',
  transform_null_equals: 'on',
};
const ENV = { PERSONAL_KEYS_IN_DATABASE: 'true' };
const settled = { holds: true, inFlight: 0 };

let bed: OneDatabaseBed;
const cleanUps: (() => unknown)[] = [];
beforeEach(async () => void (bed = await OneDatabaseBed.open()));
afterEach(async () => {
  await bed.close();
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
});

const alter = (url: string, settings: Record<string, string>) =>
  sql(
    url,
    Object.entries(settings)
      .map(
        ([name, value]) =>
          `alter database ${databaseOf(url)} set ${name} = ${name === 'search_path' ? value : `'${value}'`};`,
      )
      .join(''),
  );

async function createDatabase(options: string): Promise<string> {
  const [server, name] = [await testServer(), `test_${randomUUID().replaceAll('-', '')}`];
  // The server's own locale provider takes only UTF8.
  const provider = options.includes('encoding') ? 'locale_provider libc' : '';
  await sql(server, `create database ${name} template template0 ${provider} ${options}`);
  cleanUps.push(() => sql(server, `drop database ${name} with (force)`));
  return withDatabase(server, name);
}

const askAt = (running: RunningSystem): Ask => bed.request.bind(bed, running);
const file = (running: RunningSystem, paperId: string) =>
  bed.request(running, 'POST /files', { ...paperOf(paperId), title: 'Gardens', author: 'Zoë' });

/** Uses a system as a client would, and checks every value that comes back. */
async function expectToWork(ask: Ask): Promise<void> {
  const ids = ['0B', '1a', '2-'];
  expect(await Promise.all(ids.map((id) => submitPaper(ask, id, 30_000)))).toEqual(ids.map(paperOf));
  expect((await ask(`GET /papers?search=${encodeURIComponent('gärt')}`)).body['items']).toHaveLength(3);
  expect((await ask('GET /worth')).body['items']).toMatchObject([{ count: 3, sum: { cents: 3 * 2 ** 40 } }]);
  expect((await ask('GET /files/1a')).body['state']).toEqual({ author: 'Zoë' });
  const erased = await ask('POST /personal-data/archive/erasures', { subject: '1a' });
  expect(erased.status).toBeLessThan(300);
}

describe('with odd settings of the database', () => {
  test('a system works on one database, also while an append waits for a lock', async () => {
    await alter(bed.url, ODD_SETTINGS);
    const running = await bed.serve(archiveSystem, ENV);
    await expectToWork(askAt(running));
    const unlimited = 'set statement_timeout = 0; set transaction_timeout = 0; set lock_timeout = 0';
    const locking = sql(bed.url, `${unlimited}; lock table tradewind_archive.events; select pg_sleep(1.5)`);
    const isLocked = `select from pg_stat_activity where datname = current_database() and wait_event = 'PgSleep'`;
    await waitUntil('the table is locked', async () => (await sql(bed.url, isLocked)).length > 0, { everyMs: 10 });
    expect((await file(running, 'late')).status).toBe(200);
    await locking;
    expect(await bed.checkLedger(archiveSystem)).toMatchObject(settled);
    expect(bed.logged).toEqual(['a person was erased']);
  });

  test('a system works on a database for each service', async () => {
    const system = new SystemOnPostgres();
    cleanUps.push(() => system.close());
    for (const name of embeddedDatabasesOf(archiveSystem))
      await alter((system.databases[name] = await system.createDatabase()), ODD_SETTINGS);
    await system.start(archiveSystem);
    await expectToWork((line, body, key) => system.request(line, body, { key }));
    expect(await system.checkLedger()).toMatchObject(settled);
    expect(system.logged).toEqual(['a person was erased']);
  });

  test('a database that runs no triggers is refused', async () => {
    await alter(bed.url, { session_replication_role: 'replica' });
    await expect(bed.serve(archiveSystem, ENV)).rejects.toThrow('session_replication_role');
  });
});

describe('the encoding and the collation', () => {
  test.each([`encoding 'SQL_ASCII'`, `locale_provider icu icu_locale 'tr-u-kn-ka-shifted'`])(
    '%s works',
    async (options) => {
      const url = await createDatabase(options);
      await expectToWork(askAt(await bed.serve(archiveSystem, { ...ENV, DATABASE_URL: url })));
    },
  );

  test('LATIN1 is refused for a new system, in both topologies, before anything is created', async () => {
    const url = await createDatabase(`encoding 'LATIN1'`);
    const refusal = { code: 'server-refused', message: expect.stringContaining('has the encoding LATIN1') };
    await expect(bed.serve(archiveSystem, { ...ENV, DATABASE_URL: url })).rejects.toMatchObject(refusal);
    expect(await sql(url, `select from pg_namespace where nspname ~ '^tradewind'`)).toEqual([]);
    const system = new SystemOnPostgres({ archive: url });
    cleanUps.push(() => system.close());
    await expect(system.start(archiveSystem)).rejects.toMatchObject(refusal);
  });

  test('LATIN1 gets a warning if the system has its tables there already', async () => {
    await (await bed.serve(archiveSystem, ENV)).stop();
    await sql(
      bed.url,
      `update pg_database set encoding = pg_char_to_encoding('LATIN1'), datlocprovider = 'c', datlocale = null where datname = current_database()`,
    );
    expect((await file(await bed.serve(archiveSystem, ENV), 'a')).status).toBe(200);
    expect(bed.logged).toEqual([expect.stringContaining('has the encoding LATIN1')]);
  });
});

test("an application's parsers and defaults of pg, and its toJSON for a bigint, reach only its own ports", async () => {
  const defaults = { ...pg.defaults };
  const oids = [...Object.values(pg.types.builtins), 199, 1000, 1007, 1009, 1016, 1022, 1231] as number[];
  const parsers = oids.map((oid) => [oid, pg.types.getTypeParser(oid)] as const);
  const restore = () => {
    Object.assign(pg.defaults, defaults);
    for (const [oid, parser] of parsers) pg.types.setTypeParser(oid, parser);
    Reflect.deleteProperty(BigInt.prototype, 'toJSON');
  };
  try {
    for (const oid of oids) pg.types.setTypeParser(oid, (text) => ({ text }));
    Object.assign(pg.defaults, { binary: true, query_timeout: 1, statement_timeout: 1, parseInputDatesAsUTC: true });
    Object.assign(BigInt.prototype, { toJSON: () => 'a bigint' });
    const running = await bed.serve(archiveSystem, ENV);
    await expectToWork(askAt(running));
    expect(await running.health.unreadyReasons()).toEqual([]);
    expect(await bed.checkLedger(archiveSystem)).toMatchObject(settled);
    const port = new PostgresPool({
      url: running.database.pool.urlOf('own'),
      connections: 1,
      settings: {},
      queryTimeoutMs: 0,
    });
    expect((await port.query({ text: 'select 1 as one' })).rows).toEqual([{ one: { text: '1' } }]);
  } finally {
    restore();
  }
});

describe('a process is not ready while writes fail, and is ready again without a request', () => {
  const untilReady = (running: RunningSystem, isReady: boolean) =>
    waitUntil(`ready is ${isReady}`, async () => ((await running.health.unreadyReasons()).length === 0) === isReady, {
      withinMs: 25_000,
    });

  test('on a full disk', async () => {
    const running = await bed.serve(archiveSystem, ENV);
    await sql(
      bed.url,
      `
      create function no_room() returns trigger language plpgsql as $$ begin raise disk_full; end $$;
      create trigger no_room before insert on tradewind_archive.events for each row execute function no_room()`,
    );
    expect((await file(running, 'a')).status).toBe(503);
    expect([await running.health.unreadyReasons(), await running.health.unreadyReasons()]).toEqual(
      Array(2).fill(['archive: store-unavailable']),
    );
    await sql(bed.url, 'drop function no_room cascade');
    expect(await running.health.unreadyReasons()).toEqual([]);
    expect(await sql(bed.url, 'select from tradewind_archive.events')).toEqual([]);
    await expectToWork(askAt(running));
    expect(await bed.checkLedger(archiveSystem)).toMatchObject(settled);
  });

  test('on a database that is read-only', async () => {
    const running = await bed.serve(archiveSystem, ENV);
    const setReadOnly = async (value: string) =>
      sql(await testServer(), `alter database ${databaseOf(bed.url)} set default_transaction_read_only = ${value}`);
    await file(running, 'before');
    await setReadOnly('on');
    await sql(
      bed.url,
      `select pg_terminate_backend(pid) from pg_stat_activity where datname = current_database() and pid <> pg_backend_pid()`,
    );
    await untilReady(running, false);
    expect((await file(running, 'a')).status).toBe(503);
    await setReadOnly('off');
    await untilReady(running, true);
    expect((await file(running, 'a')).status).toBe(200);
    expect(await bed.checkLedger(archiveSystem)).toMatchObject(settled);
  });

  test('while somebody holds a lock that appends need', async () => {
    const running = await bed.serve(archiveSystem, ENV);
    const holder = new pg.Client({ connectionString: bed.url });
    await holder.connect();
    try {
      await holder.query('begin; lock table tradewind_archive.events in share mode');
      expect((await file(running, 'a')).status).toBe(504);
      await untilReady(running, false);
    } finally {
      await holder.end();
    }
    await untilReady(running, true);
    expect(await bed.checkLedger(archiveSystem)).toMatchObject(settled);
  });
});
