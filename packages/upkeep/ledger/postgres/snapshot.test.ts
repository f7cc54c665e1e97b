import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { testDatabase } from '../../../../test/harness/database.ts';
import { readRows, standardSnapshot } from './snapshot.ts';

let database: Awaited<ReturnType<typeof testDatabase>>;
beforeAll(async () => void (database = await testDatabase()));
afterAll(() => database.drop());

test('a query gives its rows in its order, whatever their sizes', async () => {
  const query = `select n, null as given, repeat('x', n % 3 * $1) as place from generate_series(1, 700) n order by n desc;`;
  const rows = await readRows<{ n: number; place: string }>(database.url, query, [10_000]);
  expect(rows.map(({ n, place }) => [n, place.length])).toEqual(
    Array.from({ length: 700 }, (_, at) => [700 - at, ((700 - at) % 3) * 10_000]),
  );
  expect(rows.at(1)).toEqual({ n: 699, given: null, place: '' });
});

test('large rows are fetched a few at a time, also after many small ones', async () => {
  // Each fetch is a statement of its own, and has its own time.
  const query = `
    select statement_timestamp()::text as fetch, repeat('x', (n > 1000)::int * 900000) as text
    from generate_series(1, 1012) n`;
  const fetches: string[] = [];
  for await (const row of standardSnapshot(database.url, (from) => from.rows<Record<'fetch' | 'text', string>>(query)))
    if (row.text) fetches.push(row.fetch);
  expect([...Map.groupBy(fetches, String).values()].map(({ length }) => length)).toEqual([5, 4, 3]);
});
