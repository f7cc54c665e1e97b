import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import pg from 'pg';
import { sql } from '../../../../test/harness/database.ts';
import { fallbackPath } from './binaries.ts';
import { startPostgres } from './server.ts';

let root: string;
let umask: number;
beforeEach(() => {
  umask = process.umask(0o077);
  // The folder is accessible only to its owner, as a home folder often is.
  root = mkdtempSync('/var/tmp/tradewind-data-');
});
afterEach(() => {
  process.umask(umask);
  for (const shop of ['shop', 'moved']) {
    const outside = fallbackPath(dataOf(shop), 'data');
    for (const file of [outside, `${outside}.log`]) rmSync(file, { recursive: true, force: true });
  }
  rmSync(root, { recursive: true, force: true });
});

const dataOf = (shop: string) => path.join(root, shop, 'postgres');

/**
 * Opens the database in `folder`, stores `product` if it is given, and closes it.
 * @returns all stored products
 */
async function products(folder: string, product?: string): Promise<string[]> {
  const server = await startPostgres({ folder, say: () => undefined });
  const client = new pg.Client({ connectionString: server.url('postgres') });
  try {
    await client.connect();
    await client.query('create table if not exists products (name text)');
    if (product !== undefined) await client.query('insert into products values ($1)', [product]);
    return (await client.query<{ name: string }>('select name from products')).rows.map(({ name }) => name);
  } finally {
    await client.end();
    await server.stop();
  }
}

test('data go where their folder goes, and are gone when it is, also where only its owner can enter it', async () => {
  mkdirSync(path.join(root, 'shop'));
  expect(await products(dataOf('shop'), 'lantern')).toEqual(['lantern']);
  renameSync(path.join(root, 'shop'), path.join(root, 'moved'));
  expect(await products(dataOf('moved'))).toEqual(['lantern']);
  expect(await products(dataOf('shop'))).toEqual([]);
  rmSync(path.join(root, 'moved'), { recursive: true });
  expect(await products(dataOf('moved'))).toEqual([]);
}, 60_000);

test('data that an earlier release kept outside of the data folder are moved into it, unless it is a new folder', async () => {
  const outside = fallbackPath(dataOf('shop'), 'data');
  mkdirSync(path.dirname(outside), { recursive: true });
  mkdirSync(path.join(root, 'shop'));
  await products(outside, 'lantern');
  expect(await products(dataOf('shop'))).toEqual([]);
  rmSync(dataOf('shop'), { recursive: true });
  writeFileSync(path.join(root, 'shop/issuer-key.json'), '{}');
  expect(await products(dataOf('shop'))).toEqual(['lantern']);
  expect(existsSync(outside)).toBe(false);
}, 60_000);

test('a new data folder knows the case of letters beyond ASCII', async () => {
  mkdirSync(path.join(root, 'shop'));
  const server = await startPostgres({ folder: dataOf('shop'), say: () => undefined });
  try {
    await server.createDatabases(['guests']);
    const found = await sql(server.url('guests'), `select 'Émile' ilike 'émile' as alike, lower('ÖL')`);
    expect(found).toEqual([{ alike: true, lower: 'öl' }]);
  } finally {
    await server.stop();
  }
}, 60_000);
