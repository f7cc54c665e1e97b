import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from '@jest/globals';
import { migrate as run } from '@tradewind/chassis/postgres/migrate.ts';
import { sql, testDatabase } from '../../../test/harness/database.ts';
import { migrate } from './migrate.ts';

/** Each stored key, and the key under which a request with that header now finds its response. */
const KEYS = {
  bare: 'bare',
  '"quoted"': 'quoted',
  '"versioned";v=2': 'versioned',
  [String.raw`"a\"b\\c"`]: String.raw`a"b\c`,
  '"both"': 'both',
  '"open': '"open',
  '""': '""',
  [String.raw`"\"inner\""`]: String.raw`"\"inner\""`,
};

test('a response of the first format is found under its key without the quotes, and wins over that of the bare key', async () => {
  const [{ url, drop }, folder] = [await testDatabase(), mkdtempSync(path.join(tmpdir(), 'first-format-'))];
  cpSync(new URL('migrations/001_event-store.sql', import.meta.url), path.join(folder, '001_event-store.sql'));
  await run({ url, folder: pathToFileURL(folder), table: 'event_store_migrations' });
  const stored = ['both', ...Object.keys(KEYS)];
  await sql(
    url,
    `insert into answers select 's', key, key, 200, '{}', null, at from unnest($1::text[]) with ordinality as k (key, at)`,
    [stored],
  );
  await migrate(url);
  const rows = await sql<{ key: string; fingerprint: string }>(url, 'select key, fingerprint from answers');
  await drop();
  rmSync(folder, { recursive: true });
  expect(Object.fromEntries(rows.map(({ key, fingerprint }) => [key, fingerprint]))).toEqual(
    Object.fromEntries(
      Object.entries(KEYS).flatMap(([before, now]) => [
        [before, before],
        [now, before],
      ]),
    ),
  );
});
