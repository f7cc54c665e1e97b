import { readFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { ServedBed } from '../../tenants/conformance/served-bed.ts';
import diaries from '../conformance/diaries.ts';

jest.setTimeout(60_000);

class DiariesBed extends ServedBed {
  checkout = { name: 'diaries', file: path.join(import.meta.dirname, '../conformance/diaries.ts') };

  async open(): Promise<void> {
    await this.openDatabase({});
    this.running = await this.database.serve(diaries, this.env);
    await this.listen();
  }
}

const bed = new DiariesBed('diaries');
beforeAll(() => bed.open());
afterAll(() => bed.close());

interface Note {
  writerId: string;
  diary: string;
  number: number;
  text: string;
}

const noteOf = (writerId: string, diary: string, number: number): Note => ({
  writerId,
  diary,
  number,
  text: `Secret ${number} of ${writerId}`,
});
const range = (length: number) => Array.from({ length }, (_, at) => at);
const numbersOf = (notes: Note[]) => notes.map(({ number }) => number);
const list = (tenant: string, target: string, query: Record<string, string>) =>
  bed.send(tenant, `GET ${target}?${new URLSearchParams(query).toString()}`);

/** Writes notes in their order, and waits until both views have them. */
async function write(tenant: string, notes: Note[]): Promise<void> {
  const tokens = new Map<string, string>();
  for (const note of notes) tokens.set(note.writerId, (await bed.send(tenant, 'POST /notes', note)).after);
  const after = [...tokens.values()].join();
  for (const target of ['/notes', '/numbers']) expect(await list(tenant, target, { after })).toHaveProperty('items');
}

/** A rebuild puts all entries of a key into one pack. */
async function rebuild(): Promise<void> {
  for (const view of ['notes', 'numbers'])
    expect(await bed.run(`projections rebuild diaries.${view}`)).toMatchObject({ code: 0 });
}

test('pages give each entry once and in order, while further entries arrive', async () => {
  const notesFrom = (first: number, count: number) => range(count).map((at) => noteOf('ada', 'paged', first + at));
  await write('west', notesFrom(0, 10));
  await rebuild();
  const read: Note[] = [];
  let written = 10;
  for (let cursor: string | undefined = ''; cursor !== undefined; written += 2) {
    const page = await list('west', '/notes', { diary: 'paged', limit: '4', ...(cursor && { cursor }) });
    read.push(...page.items);
    cursor = page.nextCursor;
    await write('west', notesFrom(written, 2));
  }
  expect(read).toEqual(notesFrom(0, 16));
});

test("an operator's lookup by key keeps the filter", async () => {
  await write('west', [noteOf('cy', 'one', 1), noteOf('cy', 'two', 2)]);
  const find = async (diary: string) =>
    numbersOf((await list('west', '/views/diaries.numbers/rows', { 'row.key': 'one', diary })).items);
  expect([await find('one'), await find('two')]).toEqual([[1], []]);
});

test('a person is found and erased in packs that they share, and only in their tenant', async () => {
  const notes = [noteOf('dan', 'shared', 1), noteOf('eve', 'shared', 2), noteOf('dan', 'shared', 3)];
  for (const tenant of ['west', 'east']) await write(tenant, notes);
  await rebuild();
  const { views } = JSON.parse((await bed.run('personal-data export dan --tenant west')).text);
  expect(views['diaries.notes']).toEqual([notes[0], notes[2]]);
  expect(await bed.run('personal-data erase dan --tenant west --confirm dan')).toMatchObject({ code: 0 });
  await rebuild();
  const textsIn = async (tenant: string) =>
    (await list(tenant, '/notes', { diary: 'shared' })).items.map(({ text }: Note) => text).sort();
  expect(await textsIn('west')).toEqual(['Secret 2 of eve', '[erased]', '[erased]']);
  expect(await textsIn('east')).toEqual(['Secret 1 of dan', 'Secret 2 of eve', 'Secret 3 of dan']);
  expect(await bed.dump('Secret \\d')).toEqual([]);
});

test("a tenant's export has each entry under its key, and its deletion leaves no pack", async () => {
  const keys = ['a', 'a', 'say "a=b"\n', '\u{10ffff}'.repeat(3), 'x'.repeat(250)];
  const notes = keys.map((diary, number) => noteOf('of-north', diary, number));
  await write('north', notes);
  await write('north-east', [noteOf('neighbour', 'a', 9)]);
  await rebuild();
  const file = `${bed.folder}/north`;
  expect(await bed.run(`tenants export north --output ${file}`)).toMatchObject({ code: 0 });
  const exported = readFileSync(file, 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
    .filter(({ view }) => view === 'notes')
    .map(({ key, row }) => ({ key, row }))
    .sort((a, b) => a.row.number - b.row.number);
  expect(exported).toEqual(notes.map((row) => ({ key: row.diary, row })));

  expect(await bed.run('tenants suspend north')).toMatchObject({ code: 0 });
  expect(await bed.run('tenants delete north --confirm north')).toMatchObject({ code: 0 });
  await rebuild();
  expect(await bed.dump('of-north')).toEqual([]);
  expect(numbersOf((await list('north-east', '/notes', { diary: 'a' })).items)).toEqual([9]);
});
