import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import pg from 'pg';
import { sql, testDatabase, withClient } from '../../../test/harness/database.ts';
import { isPermanent } from './errors.ts';
import { awaitQuiet, raiseFence, readFormat } from './fence.ts';
import { migrate } from './migrate.ts';
import { MigrationWatch } from './migration-watch.ts';
import { StandardPool } from './pool.ts';
import { inSchema } from './schema.ts';
import { FORMAT } from './standard.ts';

const FILES = {
  '001_notes.sql': 'create table notes (text text)',
  '002_colour.sql': 'alter table notes add column colour text',
  '003_body.fenced.sql': 'alter table notes rename column text to body',
  '004_size.sql': 'alter table notes add column size int',
};

let database: Awaited<ReturnType<typeof testDatabase>>;
let scratch: string;
let closing: (() => Promise<void>)[];

beforeEach(async () => {
  [database, scratch, closing] = [await testDatabase(), mkdtempSync(path.join(tmpdir(), 'fence-')), []];
});
afterEach(async () => {
  await Promise.all(closing.map((close) => close()));
  await database.drop();
  rmSync(scratch, { recursive: true });
});

function folderWith(count: number): URL {
  const folder = mkdtempSync(path.join(scratch, 'files-'));
  for (const [name, text] of Object.entries(FILES).slice(0, count)) writeFileSync(path.join(folder, name), text);
  return pathToFileURL(folder);
}

test('a file that only adds runs also where a fenced one that sorts after it has run', async () => {
  const options = { url: database.url, folder: folderWith(4), table: 'note_migrations', guarded: ['notes'] };
  await migrate(options);
  writeFileSync(new URL(`${options.folder.href}/002_shape.sql`), 'alter table notes add column shape text');
  await migrate(options);
  expect(await sql(database.url, 'select shape from notes')).toEqual([]);
});

describe.each([
  ['a database of its own', (url: string) => url],
  ['a schema of one database', (url: string) => inSchema(url, 'tradewind_notes')],
])('in %s', (_, place) => {
  const url = () => place(database.url);
  const migrateAsEarlier = () => migrate({ url: url(), folder: folderWith(1), table: 'note_migrations' });
  const migrateAsToday = () =>
    migrate({ url: url(), folder: folderWith(4), table: 'note_migrations', guarded: ['notes'] });
  const format = () => withClient(url(), readFormat);
  const columns = async () =>
    withClient(url(), async (client) => (await client.query('table notes')).fields.map(({ name }) => name));

  /** Connects as an earlier release does, which names no format. */
  async function connectAsEarlier(application_name = 'tradewind') {
    const client = new pg.Client({ connectionString: url(), application_name }).on('error', () => undefined);
    closing.push(() => client.end());
    return client.connect();
  }

  function openPool(migrations?: MigrationWatch) {
    const pool = new StandardPool({ url: url(), connections: 1, settings: {}, queryTimeoutMs: 10_000, migrations });
    closing.push(() => pool.close());
    return pool;
  }

  test('a new database gets all migrations, and its fence is up, also if several processes begin at once', async () => {
    await Promise.all([1, 2, 3].map(migrateAsToday));
    expect([await format(), await columns()]).toEqual([FORMAT, ['body', 'colour', 'size']]);
  });

  test('a migration stops before the fence, and the earlier release goes on writing and starting', async () => {
    await migrateAsEarlier();
    const earlier = await connectAsEarlier();
    await migrateAsToday();
    await migrateAsToday();
    await migrateAsEarlier();
    await earlier.query(`insert into notes (text) values ('kept')`);
    expect([await format(), await columns()]).toEqual([0, ['text', 'colour']]);
  });

  test('behind the fence, each write of the earlier release fails as in an outage, and the other migrations run', async () => {
    await migrateAsEarlier();
    await migrateAsToday();
    const earlier = await connectAsEarlier();
    await earlier.query({ name: 'prepared', text: 'insert into notes default values' });
    await Promise.all([raiseFence(url()), raiseFence(url())]);
    const writes = [
      { name: 'prepared', text: 'insert into notes default values' },
      'update notes set colour = null',
      'delete from notes',
      'truncate notes',
    ];
    for (const write of writes) {
      const error: unknown = await earlier.query(write).catch((thrown: unknown) => thrown);
      expect(error).toMatchObject({ code: 'TW020', message: expect.stringContaining(`format ${FORMAT}`) });
      expect(isPermanent(error)).toBe(false);
    }
    await migrateAsToday();
    await openPool().query({ text: 'insert into notes default values' });
    await (await connectAsEarlier('psql')).query('insert into notes default values');
    expect([await columns(), (await earlier.query('table notes')).rowCount]).toEqual([['body', 'colour', 'size'], 3]);
  });

  test('a table gets its trigger once a long transaction has ended, and other writers pass meanwhile', async () => {
    await migrate({ url: url(), folder: folderWith(2), table: 'note_migrations' });
    const [slow, quick] = [await connectAsEarlier(), await connectAsEarlier()];
    await slow.query('begin; insert into notes default values');
    const migrated = migrateAsToday();
    await sleep(300);
    await quick.query('insert into notes default values');
    await slow.query('commit');
    await migrated;
    await raiseFence(url());
    await expect(quick.query('delete from notes')).rejects.toMatchObject({ code: 'TW020' });
  });

  test('the wait before the fence lasts as long as a dump, and blocks no writer', async () => {
    await migrateAsEarlier();
    await migrateAsToday();
    const [dump, writer] = [await connectAsEarlier(), await connectAsEarlier()];
    await dump.query('begin; table notes');
    const quiet = awaitQuiet(url(), new AbortController().signal).then(() => 'quiet');
    await writer.query('insert into notes default values');
    expect(await Promise.race([quiet, sleep(300, 'waiting')])).toBe('waiting');
    await dump.query('commit');
    expect(await quiet).toBe('quiet');
  });

  test.each([
    ['raises the fence again, if it has seen it up', true, [FORMAT, ['body', 'colour', 'size']]],
    ['leaves the fence down, if it has not', false, [0, ['text', 'colour']]],
  ])('after the restore of an earlier backup, a running process %s', async (_name, wasUp, expected) => {
    await migrateAsEarlier();
    if (wasUp) await raiseFence(url());
    await migrateAsToday();
    const pool = openPool(new MigrationWatch('note_migrations', migrateAsToday));
    await pool.query({ text: 'select' });
    await sql(url(), 'drop table notes, note_migrations; drop function tradewind_fence');
    await migrateAsEarlier();
    pool.renew();
    await pool.query({ text: 'select' });
    expect([await format(), await columns()]).toEqual(expected);
  });
});
