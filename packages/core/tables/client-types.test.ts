import { expect, test } from '@jest/globals';
import { contract, get, id, query, service, z } from 'tradewind';
import { createClient } from 'tradewind/client';
import { shelves } from './conformance/bookshop.ts';

const own = query('own', {
  from: shelves,
  input: z.object({ readerId: id, sizes: z.array(z.int()).optional() }),
  row: z.object({ readerId: id }),
  run: (db, { readerId }) => db.query('select $1::text as "readerId"', [readerId]),
});
export const lists = service(contract('lists'), [get('/mine', own, { owner: 'readerId' }), get('/any', own)]);

test("the typed client needs a query's input, except for the owner, and repeats the parameter of a list", async () => {
  const asked: string[] = [];
  const fetch = async (url: unknown) => (asked.push(String(url)), Response.json({ items: [] }));
  const client = createClient<typeof lists>({ url: 'http://127.0.0.1', fetch });
  const { items }: { items: { readerId: string }[] } = await client.get('/mine', { sizes: [1, 2] });
  // @ts-expect-error: this route has no owner to fill in.
  await client.get('/any', {});
  expect([items, asked[0]]).toEqual([[], 'http://127.0.0.1/mine?sizes=1&sizes=2']);
});
