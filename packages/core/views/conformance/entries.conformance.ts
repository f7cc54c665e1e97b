import { expect, test } from '@jest/globals';
import { scopedKey } from '../fold/scope.ts';
import type { EntryChanges, EntryQuery, Scope, StoredRow, ViewStore } from '../store/port.ts';
import type { SetUp } from './set-up.ts';

const entry = (n: number | string, text = '') => JSON.stringify({ n, text });
const add = (term: string, ...numbers: (number | string)[]) => ({ term, entries: numbers.map((n) => entry(n)) });
const adding = (...added: EntryChanges['added']) => ({ entries: { cleared: [], added } });
const single = (key: string, term: string, n: string) => ({ key, before: undefined, after: entry(n), terms: [term] });
const numberOf = ({ row }: StoredRow) => (JSON.parse(row) as { n: number | string }).n;

async function toList<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const list: Item[] = [];
  for await (const item of items) list.push(item);
  return list;
}

/** Reads all entries of a term, a page at a time. */
async function readAll(store: ViewStore, of: Scope, term: string | undefined, limit = 100): Promise<unknown[]> {
  const all: unknown[] = [];
  let after: EntryQuery['after'];
  do {
    const page = (await store.readEntries(of, { term, after, limit })) ?? [];
    expect(page.length).toBeLessThanOrEqual(limit);
    all.push(...page.map(numberOf));
    after = page.at(-1);
  } while (after);
  return all;
}

async function digestOf(store: ViewStore, generation: string, of: 'rows' | 'entries') {
  const snapshot = await store.snapshot(generation);
  const parts = await toList(snapshot.digests(of));
  await snapshot.close();
  return parts.reduce((all, each) => ({ count: all.count + each.count, sum: all.sum + each.sum }), {
    count: 0,
    sum: 0n,
  });
}

/** The part of the store's conformance suite that is about views that append. */
export function entries(setUp: SetUp): void {
  test('a term has its single entries, and then the packed ones in the order of their commits', async () => {
    const { store, of, live, commit } = await setUp();
    await commit({ rows: [single('y', 'k=a', 'y'), single('x', 'k=a', 'x'), single('z', 'k=ab', 'z')] });
    for (let n = 0; n < 24; n += 2) await commit(adding(add('k=a', n, n + 1), add('k=ab', -n)));
    const expected = ['x', 'y', ...Array.from({ length: 24 }, (_, n) => n)];
    for (const limit of [1, 3, 100]) expect(await readAll(store, of, 'k=a', limit)).toEqual(expected);
    expect(await readAll(store, of, undefined, 5)).toHaveLength(39);
    expect(await readAll(store, of, 'k=')).toEqual([]);
    expect(await store.countRows(live)).toBe(27);
    expect(await store.readEntries({ ...of, version: 2 }, { term: 'k=a', after: undefined, limit: 1 })).toBeUndefined();
  });

  test('an entry comes back as it was, whatever its text and its size', async () => {
    const { store, of, commit } = await setUp();
    const texts = ['a\0b', '\ud800', 'x\n,\ny\x1e', '😀]', ...Array.from({ length: 5 }, () => 'z'.repeat(20_000))];
    const stored = texts.map((text, n) => entry(n, text));
    await commit(adding({ term: 'k=ä\\"', entries: stored }));
    const found = await store.readEntries(of, { term: 'k=ä\\"', after: undefined, limit: 100 });
    expect(found?.map(({ row }) => row)).toEqual(stored);
  });

  test('a commit that is refused adds no entry, and those that race add each once', async () => {
    const { store, of, commit } = await setUp();
    expect(await commit({ ...adding(add('k=a', 'no')), streams: [{ key: 's', before: 1, after: 2 }] })).toBe(
      'conflict',
    );
    const numbers = [1, 2, 3, 4, 5, 6];
    const insist = async (n: number) => {
      while ((await commit(adding(add('k=a', n), add('k=b', n)))) === 'conflict');
    };
    await Promise.all(numbers.map(insist));
    expect((await readAll(store, of, 'k=a')).sort()).toEqual(numbers);
  });

  test('clearing a term deletes its entries of one scope, before new ones are added', async () => {
    const { store, of, live, commit } = await setUp();
    await commit({ rows: [single('x', 'k=a', 'x')] });
    await commit(adding(add('k=a', 1), add('k=ab', 2), add(scopedKey('acme', 'k=a'), 3)));
    await commit(adding(add('k=a', 4)));
    await commit({ entries: { cleared: ['k=a'], added: [add('k=a', 5)] } });
    expect([await readAll(store, of, 'k=a'), await readAll(store, of, 'k=ab')]).toEqual([[5], [2]]);
    expect(await readAll(store, { ...of, tenant: 'acme' }, undefined)).toEqual([3]);
    await commit({ entries: { cleared: [scopedKey('acme', 'k=a')], added: [] } });
    expect(await store.countRows(live)).toBe(2);
  });

  test('a snapshot has the entries of each term together, beyond one page too', async () => {
    const { store, live, commit } = await setUp();
    const many = Array.from({ length: 1_100 }, (_, n) => single(`m${n}`, 'k=m', 'm'));
    await commit({ rows: [single('1', 'k=z', 'z'), single('2', 'k=a', 'a'), ...many] });
    await commit(adding(add('k=a', 'a'), add('k=b', 'b'), add('k=m', 'm'), add(scopedKey('acme', 'k=z'), 'acme')));
    const snapshot = await store.snapshot(live);
    await commit(adding(add('k=a', 'late')));
    const list = async (terms?: string[]) =>
      (await toList(snapshot.entries(terms))).map((each) => `${each.key} ${numberOf(each)}`);
    const ofM = Array.from({ length: 1_101 }, () => 'k=m m');
    const ofAcme = `${scopedKey('acme', 'k=z')} acme`;
    expect(await list()).toEqual([ofAcme, 'k=a a', 'k=a a', 'k=b b', ...ofM, 'k=z z']);
    expect(await list(['k=z', 'k=m', 'k=none', scopedKey('acme', 'k=z')])).toEqual([ofAcme, ...ofM, 'k=z z']);
    await snapshot.close();
  });
}

/** The part of the store's conformance suite that is about digests. */
export function digests(setUp: SetUp): void {
  const row = (key: string, after: string) => ({ key, before: undefined, after, terms: [] });

  test.each([
    ['the same rows', [row('b', '{"n":2}'), row('a', '{"n":1}')], true],
    ['another value', [row('a', '{"n":1}'), row('b', '{"n":3}')], false],
    ['swapped keys', [row('a', '{"n":2}'), row('b', '{"n":1}')], false],
    ['a row of another scope', [row('a', '{"n":1}'), row(scopedKey('acme', 'b'), '{"n":2}')], false],
  ])('the digests of generations with %s', async (_, rows, isSame) => {
    const { store, live, candidate, commit } = await setUp();
    const common = Array.from({ length: 5_100 }, (__, n) => row(`${n}`, '{}'));
    await commit({ rows: [...common, row('a', '{"n":1}'), row('b', '{"n":2}')] });
    await commit({ rows: [...common, ...rows] }, candidate);
    const [one, other] = [await digestOf(store, live, 'rows'), await digestOf(store, candidate, 'rows')];
    expect([one.count, other.count, one.sum === other.sum]).toEqual([5_102, 5_102, isSame]);
  });

  test('the digest of entries depends on neither their packs nor their order', async () => {
    const { store, live, candidate, commit } = await setUp();
    await commit({ rows: [single('x', 'k=a', 'x')] });
    await commit(adding(add('k=a', 1)));
    await commit(adding(add('k=a', 2)));
    await commit(adding(add('k=a', 2, 'x', 1)), candidate);
    expect(await digestOf(store, candidate, 'entries')).toEqual({
      ...(await digestOf(store, live, 'entries')),
      count: 3,
    });
    await commit(adding(add('k=a', 3)));
    await commit(adding(add('k=a', 4)), candidate);
    expect(await digestOf(store, candidate, 'entries')).not.toEqual(await digestOf(store, live, 'entries'));
  });
}
