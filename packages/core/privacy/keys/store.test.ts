import { randomUUID } from 'node:crypto';
import { appendFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, describe, expect, test } from '@jest/globals';
import pg from 'pg';
import { testDatabase } from '../../../../test/harness/database.ts';
import { keyIdOf } from '../cipher.ts';
import { memoryKeyStore } from './memory/store.ts';
import { missingKeys } from './missing.ts';
import { keyIdsAt, openKeyStore } from './open.ts';
import type { KeyStore } from './port.ts';
import { backUpKeys, restoreKeys } from './system/backup.ts';

const root = mkdtempSync(path.join(tmpdir(), 'keys-'));
const closing: (() => unknown)[] = [() => rmSync(root, { recursive: true })];
afterAll(async () => {
  for (const close of closing.reverse()) await close();
});

const newPath = () => path.join(root, randomUUID());
const erasure = (subject: string, by = 'operator:olga') => ({ subject, by, at: '2026-01-01T00:00:00.000Z' });

async function open(url: string): Promise<KeyStore> {
  const store = await openKeyStore(url);
  closing.push(() => store.close());
  return store;
}

async function newDatabase(): Promise<string> {
  const { url, drop } = await testDatabase();
  closing.push(drop);
  return url;
}

async function collect<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const all: Item[] = [];
  for await (const item of items) all.push(item);
  return all;
}

describe.each([
  ['memory', () => Promise.resolve(memoryKeyStore())],
  ['a folder', () => open(pathToFileURL(newPath()).href)],
  ['PostgreSQL', async () => open(await newDatabase())],
])('a key store in %s', (_, create) => {
  test('keeps every key of a person once, until an erasure, which is final', async () => {
    const store = await create();
    const odd = "../ä b'\\";
    const keys = [
      { subject: 'ada', secret: 'one' },
      { subject: 'ada', secret: 'two' },
      { subject: odd, secret: 'three' },
    ];
    for (const key of [...keys, ...keys]) await store.add([key]);
    expect(Object.fromEntries(await store.find(['ada', odd, 'nobody']))).toEqual({
      ada: ['one', 'two'],
      [odd]: ['three'],
    });

    await store.erase([erasure('ada'), erasure('never-had-a-key')]);
    await store.erase([erasure('ada', 'operator:later')]);
    await store.add([...keys, { subject: 'never-had-a-key', secret: 'four' }]);
    expect(Object.fromEntries(await store.findIds(['ada', odd]))).toEqual({ ada: 'erased', [odd]: [keyIdOf('three')] });
    expect((await collect(store.all())).flat()).toEqual([{ subject: odd, secret: 'three' }]);
    expect(await store.erasures()).toContainEqual(erasure('ada'));
    expect(await store.erasures(erasure('ada').at)).toContainEqual(erasure('ada'));
    expect(await store.countErasures()).toBe(2);
  });

  test('has no key of a person after a new key has raced with the erasure', async () => {
    const store = await create();
    const people = Array.from({ length: 20 }, (__, at) => `p-${at}`);
    await Promise.all(
      people.flatMap((subject) => [store.add([{ subject, secret: 's' }]), store.erase([erasure(subject)])]),
    );
    expect((await collect(store.all())).flat()).toEqual([]);
  });
});

test('a folder has no trace of an erased key, even one that was copied back, is private, and survives a write that was cut off', async () => {
  const folder = newPath();
  const store = await open(pathToFileURL(folder).href);
  const files = () =>
    readdirSync(folder, { recursive: true, withFileTypes: true }).flatMap((each) =>
      each.isFile() ? [path.join(each.parentPath, each.name)] : [],
    );
  await store.add([{ subject: 'ada', secret: 'first-secret' }]);
  appendFileSync(files()[0]!, '{"subject":"ada","sec');
  await store.add([{ subject: 'ada', secret: 'second-secret' }]);
  expect((await store.find(['ada'])).get('ada')).toEqual(['first-secret', 'second-secret']);
  expect([folder, ...files()].map((each) => statSync(each).mode & 0o077)).toEqual([0, 0]);
  const texts = () => files().map((file) => readFileSync(file, 'utf8'));
  const [[keyFile = ''], [older = '']] = [files(), texts()];
  await store.erase([erasure('ada')]);
  expect(texts().join()).not.toContain('secret');
  writeFileSync(keyFile, older);
  await store.erasures();
  expect(texts().join()).not.toContain('secret');
});

test('on PostgreSQL, services share the keys as members of one role, and the ledger reads ids but no secret', async () => {
  const url = new URL(await newDatabase());
  const suffix = url.pathname.slice(-12);
  const admin = new pg.Client({ connectionString: url.href });
  await admin.connect();
  await admin.query(`
    create role keys_${suffix}; alter database ${url.pathname.slice(1)} owner to keys_${suffix};
    create role first_${suffix} login password 'p' in role keys_${suffix};
    create role second_${suffix} login password 'p' in role keys_${suffix};
    create role ledger_${suffix} login password 'p' in role pg_read_all_data;
    create role bare_${suffix} login password 'p'`);
  await admin.end();
  const as = (role: string) => url.href.replace(/\/\/[^@]*@/, `//${role}_${suffix}:p@`);
  const keys = Array.from({ length: 1_050 }, (_, at) => ({ subject: `p-${at}`, secret: `secret-${at}` }));
  await (await open(as('first'))).add(keys);
  expect((await collect((await open(as('second'))).all())).flat()).toHaveLength(keys.length);

  const lost = { subject: 'p-7', key: 'another' };
  const wanted = [...keys.map(({ subject, secret }) => ({ subject, key: keyIdOf(secret) })), lost];
  expect(await collect(missingKeys(keyIdsAt(as('ledger')), wanted))).toEqual([lost]);
  // On CloudNativePG, the ledger's role has no right in the keys' cluster but to connect.
  expect(await collect(missingKeys(keyIdsAt(as('bare')), wanted))).toEqual([lost]);
  const ledger = new pg.Client({ connectionString: as('ledger') });
  await ledger.connect();
  expect((await ledger.query('select * from personal_keys').finally(() => ledger.end())).rows).toEqual([]);
});

test('a restore adds what the store lacks and no key of an erased person, and refuses a damaged file whole', async () => {
  const [old, present, file] = [memoryKeyStore(), memoryKeyStore(), newPath()];
  await old.add(['ada', 'bo'].map((subject) => ({ subject, secret: `of-${subject}` })));
  await old.erase([erasure('cy')]);
  expect(await backUpKeys(old, file)).toEqual({ keys: 2, erased: 1 });
  await expect(backUpKeys(old, file)).rejects.toMatchObject({ code: 'EEXIST' });
  await present.erase([erasure('ada')]);
  await present.add(['cy', 'dee'].map((subject) => ({ subject, secret: `of-${subject}` })));

  const text = readFileSync(file, 'utf8');
  for (const damaged of [text.replace('of-bo', 'of-b0'), text.slice(0, text.lastIndexOf('{')), '']) {
    const other = newPath();
    writeFileSync(other, damaged);
    await expect(restoreKeys(present, other)).rejects.toThrow('is not a complete backup');
  }
  expect(await present.countErasures()).toBe(1);

  expect(await restoreKeys(present, file)).toEqual({ keys: 2, erased: 1, leftOut: 1 });
  expect(Object.fromEntries(await present.find(['ada', 'bo', 'cy', 'dee']))).toEqual({
    ada: 'erased',
    bo: ['of-bo'],
    cy: 'erased',
    dee: ['of-dee'],
  });
});
