import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { Launched } from '@tradewind/run/os/launch.ts';
import type { Express, Request } from 'express';
import { embed } from 'tradewind';
import { testDatabase } from '../harness/database.ts';
import { instructionsIn } from '../packages/page.ts';

const ROOT = path.resolve(import.meta.dirname, '../..');
const PHOTO = 'a broken lamp '.repeat(100_000);

// The page's files are written inside the checkout, where they find Express.
mkdirSync(path.join(ROOT, '.cache'), { recursive: true });
const folder = mkdtempSync(path.join(ROOT, '.cache/files-'));
for (const each of instructionsIn('docs/build/files.md'))
  if (each.type === 'write') writeFileSync(path.join(folder, each.file), each.text);

const database = await testDatabase();
const env = { DATABASE_URL: database.url, PERSONAL_KEYS_IN_DATABASE: 'true', LOG_LEVEL: 'silent' };
const hotel = await embed(path.join(folder, 'system.ts'), { env });
const { createApp } = (await import(path.join(folder, 'app.ts'))) as { createApp(...args: unknown[]): Express };
const login = (req: Request) =>
  req.get('guest') ? { customer: req.get('guest'), tenant: req.get('tenant') } : undefined;
const server = createApp(hotel, login, folder).listen(0, '127.0.0.1');
await once(server, 'listening');
const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

afterAll(async () => {
  server.close().closeAllConnections();
  await hotel.stop();
  await database.drop();
  rmSync(folder, { recursive: true });
});

const ada = { guest: 'ada', tenant: 'north' };
const get = (target: string, headers = ada) => fetch(origin + target, { headers });

async function post(target: string, type: string, body: string) {
  const headers = { ...ada, 'content-type': type, 'idempotency-key': 'first' };
  return (await (await fetch(origin + target, { method: 'POST', headers, body })).json()) as Record<string, string>;
}

test('a photo by docs/build/files.md is reported once, shown only to its guest, and gone after an erasure', async () => {
  const photo = await post('/photos', 'image/jpeg', PHOTO);
  const report = () => post('/api/damages', 'application/json', JSON.stringify({ photo }));
  const { id, after } = await report();
  expect(await report()).toMatchObject({ id, after });
  await get(`/api/damages/${id}?after=${after}`);
  expect(await (await get(`/photos/${id}`)).text()).toBe(PHOTO);
  expect(readFileSync(path.join(folder, photo['fileId']!)).indexOf('broken lamp')).toBe(-1);

  const strangers = [{ guest: 'bob' }, { tenant: 'south' }, { guest: '' }];
  const answers = await Promise.all(strangers.map((each) => get(`/photos/${id}`, { ...ada, ...each })));
  expect(answers.map(({ status }) => status)).toEqual([404, 404, 401]);

  const erasure = new Launched(
    path.join(ROOT, 'platform/cli/tradewind'),
    'personal-data erase ada --tenant north --confirm ada'.split(' '),
    {
      cwd: folder,
      env: { ...env, PATH: process.env['PATH'], GATEWAY_URL: `${origin}/api` },
    },
  );
  expect(await erasure.ended).toMatchObject({ code: 0 });
  expect((await get(`/photos/${id}`)).status).toBe(404);
});
