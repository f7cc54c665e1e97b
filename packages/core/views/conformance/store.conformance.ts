import { describe, expect, test } from '@jest/globals';
import { scopedKey } from '../fold/scope.ts';
import type { Changes, Snapshot, StoredRow, ViewStore } from '../store/port.ts';
import { digests, entries } from './entries.conformance.ts';
import type { SetUp } from './set-up.ts';

const topic = 'tradewind.rooms';
const nothing: Changes = { positions: [], streams: [], rows: [] };
const move = (from: number, next: number, partition = 0) => ({ topic, partition, from, next });
const insert = (key: string, terms: string[] = [], after = '{}') => ({ key, before: undefined, after, terms });

async function rowsOf(snapshot: Snapshot, keys?: string[]): Promise<StoredRow[]> {
  const rows: StoredRow[] = [];
  for await (const row of snapshot.rows(keys)) rows.push(row);
  await snapshot.close();
  return rows;
}

/**
 * The conformance suite that every adapter of `ViewStore` must pass.
 * @param open gives a store whose data the tests may share: each uses a view of its own.
 */
export function viewStoreConformance(adapter: string, open: () => ViewStore): void {
  let views = 0;
  /** Creates a view with a live generation and a candidate. */
  const setUp = async () => {
    const store = open();
    const of = { view: `view-${(views += 1)}`, version: 1 };
    const [live, candidate] = [`${of.view}.1`, `${of.view}.2`];
    await store.saveCatalogue(of, { live, writable: [live, candidate], notes: {} }, 0);
    const commit = (changes: Partial<Changes>, generation = live) =>
      store.commit({ ...of, generation, isLive: generation === live }, { ...nothing, ...changes });
    const keys = async (terms: string[], afterKey = '', limit = 100) =>
      (await store.read(of, { terms, afterKey, limit }))?.map(({ key }) => key);
    return { store, of, live, candidate, commit, keys };
  };
  describe(`the store of views: ${adapter}`, () => {
    describe('catalogues', () => catalogues(setUp));
    describe('commits', () => commits(setUp));
    describe('reads', () => reads(setUp));
    describe('scopes', () => scopes(setUp));
    describe('entries', () => entries(setUp));
    describe('digests', () => digests(setUp));
  });
}

function catalogues(setUp: SetUp): void {
  test('a catalogue is stored only at the revision that was read, for each version apart', async () => {
    const { store, of, live } = await setUp();
    const empty = { live: undefined, writable: [], notes: { text: 'a\0b' } };
    expect(await store.saveCatalogue(of, empty, 0)).toBe(false);
    expect(await store.saveCatalogue(of, empty, 2)).toBe(false);
    expect(await store.saveCatalogue({ ...of, version: 2 }, empty, 0)).toBe(true);
    expect(await store.catalogues(of.view)).toEqual([
      { version: 2, revision: 1, ...empty },
      expect.objectContaining({ version: 1, revision: 1, live }),
    ]);
  });

  test('reads follow the live generation, and tell an empty one from none', async () => {
    const { store, of, candidate, commit, keys } = await setUp();
    await commit({ rows: [insert('a')], streams: [{ key: 's', before: 0, after: 3 }] }, candidate);
    expect([await keys([]), await store.streamVersion(of, 's')]).toEqual([[], 0]);
    await store.saveCatalogue(of, { live: candidate, writable: [], notes: {} }, 1);
    expect([await keys([]), await store.streamVersion(of, 's')]).toEqual([['a'], 3]);
    await store.saveCatalogue(of, { live: undefined, writable: [], notes: {} }, 2);
    expect(await keys([])).toBeUndefined();
  });

  test('a generation takes no commit if it is not writable, or has changed its role', async () => {
    const { store, of, live, candidate, commit } = await setUp();
    await store.saveCatalogue(of, { live, writable: [candidate], notes: {} }, 1);
    expect(await commit({ rows: [insert('a')] })).toBe('closed');
    await store.saveCatalogue(of, { live: candidate, writable: [live, candidate], notes: {} }, 2);
    expect([await commit({}), await commit({}, candidate)]).toEqual(['closed', 'closed']);
  });

  test('a purge deletes all of one generation, and nothing of another', async () => {
    const { store, live, candidate, commit, keys } = await setUp();
    const changes = {
      positions: [move(0, 1)],
      rows: [insert('a', ['t'])],
      streams: [{ key: 's', before: 0, after: 1 }],
    };
    await Promise.all([commit(changes), commit(changes, candidate)]);
    for (let more = true; more;) more = await store.purge(live);
    expect([await keys(['t']), await store.countRows(live), await store.positions(live)]).toEqual([[], 0, []]);
    expect([await store.countRows(candidate), await commit(changes)]).toEqual([1, 'committed']);
  });
}

function commits(setUp: SetUp): void {
  test('a stream that was stored at version 0 is like a new one', async () => {
    const { store, of, commit } = await setUp();
    await commit({ streams: [{ key: 's', before: 0, after: 0 }] });
    const begin = () => commit({ streams: [{ key: 's', before: 0, after: 2 }] });
    expect([await begin(), await begin(), await store.streamVersion(of, 's')]).toEqual(['committed', 'conflict', 2]);
  });

  test.each<[string, Partial<Changes>, string]>([
    ['a position that has moved', { positions: [move(0, 9)] }, 'overtaken'],
    ['a position that was never reached', { positions: [move(4, 9, 1)] }, 'overtaken'],
    ['a stream that exists by now', { streams: [{ key: 's', before: 0, after: 9 }] }, 'conflict'],
    ['a stream that has moved', { streams: [{ key: 's', before: 1, after: 9 }] }, 'conflict'],
    ['a stream that is gone', { streams: [{ key: 'gone', before: 1, after: 9 }] }, 'conflict'],
    ['a row that exists by now', { rows: [insert('0'), insert('a')] }, 'conflict'],
    ['a row that has changed', { rows: [{ ...insert('a'), before: '{"n":0}' }] }, 'conflict'],
    ['a row that is gone', { rows: [{ ...insert('b'), before: '{"n":1}', after: undefined }] }, 'conflict'],
  ])('%s refuses the whole commit', async (_, stale, result) => {
    const { store, live, commit } = await setUp();
    await commit({
      positions: [move(0, 5)],
      streams: [{ key: 's', before: 0, after: 2 }],
      rows: [insert('a', [], '{"n":1}')],
    });
    const fine = { positions: [move(5, 6)], streams: [{ key: 'r', before: 0, after: 1 }], rows: [insert('0')] };
    expect(await commit({ ...fine, ...stale })).toBe(result);
    expect(await store.positions(live)).toEqual([{ topic, partition: 0, next: 5 }]);
    expect(await store.load(live, { keys: ['0', 'a'], streams: ['r', 's'] })).toEqual({
      rows: new Map([['a', '{"n":1}']]),
      streams: new Map([['s', 2]]),
      kept: new Map(),
    });
  });

  test('of commits that change the same rows at once, one wins', async () => {
    const { commit } = await setUp();
    const race = (before: string | undefined) =>
      Promise.all(
        [0, 1, 2, 3].map((n) => {
          const rows = ['a', 'b', 'c'].map((key) => ({ key, before, after: `[${before ?? ''}]`, terms: [] }));
          return commit({ rows: n % 2 ? rows : rows.toReversed() });
        }),
      );
    for (const before of [undefined, '[]'])
      expect((await race(before)).sort()).toEqual(['committed', 'conflict', 'conflict', 'conflict']);
  });

  test('any JSON, and any key or term without NUL, is kept as it is', async () => {
    const { store, of, commit, keys } = await setUp();
    const row = JSON.stringify({ z: "\0\ud800'\\", a: 1e21 });
    const key = `'"\\{,}${'€'.repeat(250)}`;
    expect(await commit({ rows: [insert(key, [key, 'NULL'], row)] })).toBe('committed');
    expect(await store.read(of, { key })).toEqual([{ key, row }]);
    expect([await keys([key, 'NULL']), await keys(['NULL', key])]).toEqual([[key], [key]]);
    expect(await commit({ rows: [{ key, before: row, after: undefined, terms: [] }] })).toBe('committed');
    expect(await store.read(of, { key })).toEqual([]);
  });
}

function reads(setUp: SetUp): void {
  test('rows come in the order of the bytes of their keys, after a key and up to a limit', async () => {
    const { commit, keys } = await setUp();
    await commit({ rows: ['😀', 'b', '\uFFFD', 'B', 'a'].map((key) => insert(key, ['t'])) });
    for (const terms of [[], ['t']]) {
      expect(await keys(terms)).toEqual(['B', 'a', 'b', '\uFFFD', '😀']);
      expect(await keys(terms, 'a', 2)).toEqual(['b', '\uFFFD']);
    }
  });

  test('a row is found by all of the terms that it has now', async () => {
    const { commit, keys } = await setUp();
    await commit({ rows: [insert('a', ['x', 'y']), insert('b', ['x']), insert('c', ['x', 'y'])] });
    expect(await keys(['x', 'y'], 'a', 1)).toEqual(['c']);
    await commit({
      rows: [
        { key: 'a', before: '{}', after: '[]', terms: ['y', 'z'] },
        { key: 'c', before: '{}', after: undefined, terms: [] },
      ],
    });
    await commit({ rows: [insert('c')] });
    expect([await keys(['x']), await keys(['y']), await keys(['z'])]).toEqual([['b'], ['a'], ['a']]);
  });

  test('a snapshot has all rows and the positions of its moment, whatever is committed later', async () => {
    const { store, live, commit } = await setUp();
    const many = Array.from({ length: 1_001 }, (_, n) => String(10_000 + n));
    await commit({ positions: [move(0, 2, 1), move(0, 7)], rows: many.map((key) => insert(key)) });
    const snapshot = await store.snapshot(live);
    await commit({ positions: [move(7, 8)], rows: [insert('z')] });
    expect(snapshot.positions.map(({ next }) => next)).toEqual([7, 2]);
    expect((await rowsOf(snapshot)).map(({ key }) => key)).toEqual(many);
  });
}

function scopes(setUp: SetUp): void {
  test('the rows of all scopes that lack a term are found page by page, and can get it', async () => {
    const { store, live, candidate, commit, keys } = await setUp();
    const lacking = ['a', 'c', scopedKey('t', 'a'), scopedKey('u', 'b')];
    const having = ['b', scopedKey('t', 'b')].map((key) => ({ ...insert(key), terms: ['new'] }));
    await commit({ rows: [...lacking.map((key) => insert(key)), ...having] });
    await commit({ rows: [insert('d')] }, candidate);
    const pages = [await store.findWithout(live, { term: 'new', after: undefined, limit: 2 })];
    for (let after; (after = pages.at(-1)?.last);)
      pages.push(await store.findWithout(live, { term: 'new', after, limit: 2 }));
    const found = pages.flatMap(({ rows }) => rows);
    expect(found.map(({ key }) => key).sort()).toEqual(lacking.sort());
    await commit({ rows: found.map(({ key, row }) => ({ key, before: row, after: row, terms: ['new'] })) });
    expect(await keys(['new'])).toEqual(['a', 'b', 'c']);
  });

  const tenants = ['a', 'a-b', 'a.b', undefined];
  const rows = tenants.map((tenant) => insert(scopedKey(tenant, 'k'), ['t'], JSON.stringify([tenant])));

  test('the same key and term in several scopes are as many rows, and a read finds only its own', async () => {
    const { store, of, live, commit } = await setUp();
    await commit({ rows });
    for (const tenant of tenants)
      for (const query of [{ key: 'k' }, ...[[], ['t']].map((terms) => ({ terms, afterKey: '', limit: 9 }))]) {
        expect(await store.read({ ...of, tenant }, query)).toEqual([{ key: 'k', row: JSON.stringify([tenant]) }]);
        expect(await store.read({ ...of, tenant: 'b' }, query)).toEqual([]);
      }
    const loaded = await store.load(live, { keys: [scopedKey('a', 'k'), scopedKey('b', 'k')], streams: [] });
    expect([...loaded.rows]).toEqual([[scopedKey('a', 'k'), '["a"]']]);
  });

  test('a snapshot, a count and a purge cover all scopes of one generation', async () => {
    const { store, live, candidate, commit } = await setUp();
    await Promise.all([commit({ rows }), commit({ rows }, candidate)]);
    const all = rows.map(({ key, after }) => ({ key, row: after }));
    expect(await rowsOf(await store.snapshot(live))).toEqual(all);
    expect(await rowsOf(await store.snapshot(live), ['k', scopedKey('a', 'k')])).toEqual([all[0], all[3]]);
    for (let more = true; more;) more = await store.purge(live);
    expect([await store.countRows(live), await store.countRows(candidate)]).toEqual([0, 4]);
    expect([await store.countRows(candidate, 3), await store.countRows(candidate, 5)]).toEqual([3, 4]);
  });
}
