import { expect, test } from '@jest/globals';
import pg from 'pg';
import { testDatabase } from '../../../../test/harness/database.ts';
import { PrefacedQuery } from './prefaced-query.ts';

test("a named statement's text begins a write of its own, and later runs take one write", async () => {
  const database = await testDatabase();
  const client = new pg.Client(database.url);
  await client.connect();
  const { stream } = client.connection;
  const [writes, writev] = [[] as string[], stream._writev!.bind(stream)];
  stream._writev = (chunks, done) => (writes.push(chunks.map(({ chunk }) => chunk).join('')), writev(chunks, done));
  const run = () =>
    new Promise((resolve, reject) => {
      const query = new PrefacedQuery([{ name: 'preface', text: 'select where false' }], {
        name: 'own',
        text: 'select 42',
      });
      client.query(query).on('end', resolve).on('error', reject);
    });
  await run();
  await run();
  await client.end();
  await database.drop();
  expect(writes.map((each) => /^P.{4}own.select 42/s.test(each))).toEqual([false, true, false]);
});
