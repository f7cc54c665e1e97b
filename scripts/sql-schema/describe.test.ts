import { globSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from '@jest/globals';
import { sql, testDatabase } from '../../test/harness/database.ts';
import { adapters } from './adapters.ts';
import { describeSchema } from './describe.ts';

const root = path.resolve(import.meta.dirname, '../..');

/** Counts a database's objects by kind, without the queries under test. */
const COUNT_OBJECTS = `
  select o.type, count(*)::int from (select distinct classid, objid from pg_depend where objid >= 16384) d,
    pg_identify_object(classid, objid, 0) o
  where o.identity !~ '_migrations' group by 1 order by 1`;

test('each folder of migrations has a generated schema', () => {
  const folders = globSync('{packages,platform}/**/migrations', { cwd: root, exclude: ['**/node_modules'] });
  expect(Object.keys(adapters).sort()).toEqual(folders.map((folder) => path.dirname(folder)).sort());
});

test.each(Object.entries(adapters))('the schema of %s creates what its migrations create', async (_, migrate) => {
  await using cleanup = new AsyncDisposableStack();
  const migrated = cleanup.adopt(await testDatabase(), ({ drop }) => drop());
  const loaded = cleanup.adopt(await testDatabase(), ({ drop }) => drop());
  await migrate(migrated.url);
  const schema = await describeSchema(migrated.url);
  await sql(loaded.url, `set check_function_bodies = off; ${schema}`);
  expect(await describeSchema(loaded.url)).toBe(schema);
  expect(await sql(loaded.url, COUNT_OBJECTS)).toEqual(await sql(migrated.url, COUNT_OBJECTS));
});
