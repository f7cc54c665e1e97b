import { execFileSync, spawn } from 'node:child_process';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { describeWithImage } from '../../../test/harness/describe-with.ts';
import { poll } from '../../../test/harness/wait-until.ts';
import { readContents } from './contents.ts';
import { carrySequences, listLeftDatabases, skipNumbersInCopy, stageCopy, swapInCopy } from './replace.ts';
import { admitServed } from './served.ts';
import { runSql, type Server } from './server.ts';

const IMAGE = 'postgres:17';
const work = { signal: new AbortController().signal, say: () => undefined, show: () => undefined };
const now = new Date('2030-01-31T14:05:00Z');

describeWithImage(IMAGE, () => {
  let container = '';
  const as =
    (user: string): Server =>
    (program, args) =>
      spawn('docker', [
        'exec',
        '--interactive',
        '--env=PGPASSWORD=test',
        container,
        program,
        '--host=127.0.0.1',
        `--username=${user}`,
        ...args,
      ]);
  const [admin, owner] = [as('postgres'), as('user')];
  const addEvent = (database: string, position: string) =>
    runSql(owner, `insert into events values (:position, json_build_object('time', 'at ' || :position));`, {
      database,
      position,
    });

  /** Makes a database with one event, copies it, and adds a second event to the original. */
  async function stage(name: string): Promise<void> {
    await runSql(admin, 'create database :"name" owner "user";', { name });
    await runSql(
      owner,
      'create table events (position int primary key, envelope json); create table relay_leases ();',
      { database: name },
    );
    await addEvent(name, '1');
    await stageCopy({ from: admin, to: admin }, { name, owner: 'user' }, work);
    await addEvent(name, '2');
  }

  beforeAll(async () => {
    container = execFileSync(
      'docker',
      ['run', '--detach', '--rm', '--network=none', '--env=POSTGRES_PASSWORD=test', IMAGE],
      { encoding: 'utf8' },
    ).trim();
    await poll('PostgreSQL answers', () => runSql(admin, 'select 1;').catch(() => ''), { everyMs: 500 });
    await runSql(admin, `create role "user" login password 'test';`);
  }, 120_000);
  afterAll(() => void execFileSync('docker', ['rm', '--force', '--volumes', container]));

  test.each(['order', 'a'.repeat(63)])(
    'a copy takes the place of %s while that is in use, and the former data is kept',
    async (name) => {
      await stage(name);
      const session = runSql(owner, 'select pg_sleep(600);', { database: name }).catch(String);
      await poll('the session runs', () =>
        runSql(admin, `select pid from pg_stat_activity where wait_event = 'PgSleep';`),
      );
      const kept = (await swapInCopy(admin, name, now)) ?? '';
      expect(await session).toContain('terminating connection');
      expect(kept).toMatch(/_replaced_20300131140500$/);
      await addEvent(name, '3');
      expect(await readContents(admin, name)).toEqual({ tables: 2, events: 2, newestEvent: 'at 3' });
      expect(await readContents(admin, kept)).toEqual({ tables: 2, events: 2, newestEvent: 'at 2' });
    },
    60_000,
  );

  test("a copy that takes the place of a database of `serve` counts as the original, in its cluster's generation", async () => {
    await runSql(admin, 'create database served owner "user";');
    const tables = `create schema app; create table app.platform_migrations ();
      create table app.platform as select '{"objects": "1/2"}'::json as home, 1 as generation;
      create table platform as select 'Mine' as home;`;
    await runSql(owner, tables, { database: 'served' });
    await runSql(admin, `alter role postgres set tradewind.generation = '2';`);
    await stageCopy({ from: admin, to: admin }, { name: 'served', owner: 'user' }, work);
    await swapInCopy(admin, 'served', now);
    const read = () => runSql(owner, 'table app.platform; table platform;', { database: 'served' });
    expect(await read()).toBe('|2\nMine');
    await admitServed(admin, 'served', 'copy');
    expect(await read()).toBe('{}|2\nMine');
    await runSql(admin, 'drop database served_replaced_20300131140500;');
  });

  test('a database that was dropped comes back', async () => {
    await stage('dropped');
    await runSql(admin, 'drop database dropped;');
    expect(await readContents(admin, 'dropped')).toEqual({ tables: 0, events: 0 });
    expect(await swapInCopy(admin, 'dropped', now)).toBeUndefined();
    expect(await readContents(admin, 'dropped')).toMatchObject({ events: 1 });
  }, 60_000);

  test('after a swap that fails, the database is open and has its data', async () => {
    await stage('kept');
    await runSql(admin, 'drop database "kept.incoming";');
    await expect(swapInCopy(admin, 'kept', now)).rejects.toThrow('does not exist');
    await addEvent('kept', '3');
    expect(await readContents(admin, 'kept')).toMatchObject({ events: 3 });
  }, 60_000);

  test("the sequences of the user's tables go on where they were, and the others go back", async () => {
    const database = 'numbered';
    const names = ['tables.invoices', `tables."it's"`, 'tables.restarted', 'tables.dropped', 'positions'];
    const draw = (list: string[]) =>
      runSql(owner, list.map((name) => `select nextval($$${name}$$);`).join(''), { database });
    await runSql(admin, 'create database numbered owner "user";');
    const create = names.map((name) => `create sequence ${name};`).join('');
    await runSql(owner, `create schema tables; ${create} alter sequence tables.restarted restart 500;`, { database });
    await stageCopy({ from: admin, to: admin }, { name: database, owner: 'user' }, work);
    await draw(names);
    await runSql(owner, `select setval('tables.invoices', 70); drop sequence tables.dropped;`, { database });
    await skipNumbersInCopy(admin, database, 10n);
    await carrySequences(admin, database);
    await swapInCopy(admin, database, now);
    expect((await draw(names)).split('\n')).toEqual(['71', '11', '510', '11', '1']);
  }, 60_000);

  test('the sequences of a database that was dropped are named', async () => {
    await runSql(admin, 'create database gone;');
    await runSql(admin, 'create table invoices (number serial);', { database: 'gone' });
    await stageCopy({ from: admin, to: admin }, { name: 'gone', owner: 'user' }, work);
    await runSql(admin, 'drop database gone;');
    expect(await carrySequences(admin, 'gone')).toEqual(['public.invoices_number_seq']);
  }, 60_000);

  test('an unfinished copy and a replaced database are listed as left', async () => {
    const listLeft = async () => (await listLeftDatabases(admin)).filter((name) => name.startsWith('left'));
    await stage('left');
    expect(await listLeft()).toEqual(['left.incoming']);
    await swapInCopy(admin, 'left', now);
    expect(await listLeft()).toEqual(['left_replaced_20300131140500']);
  }, 60_000);

  test('a dump that fails is no copy', async () => {
    await expect(stageCopy({ from: admin, to: admin }, { name: 'absent', owner: 'user' }, work)).rejects.toThrow(
      /^pg_(dump|restore): error/,
    );
  }, 60_000);
});
