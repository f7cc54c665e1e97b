import { scopedKey, splitKey } from '../../fold/scope.ts';
import { packRange, termOfPack, toPacks, unpack } from '../packs.ts';
import { compareKeys, type EntryChanges, type EntryQuery, type StoredRow } from '../port.ts';
import { toColumns } from './scopes.ts';
import * as sql from './statements.ts';

/** JSON text has no control character, so this one can stand between packs. */
const BETWEEN_PACKS = '\x1e';

/** Returns the last three arguments of `views.commit_entries`. */
export function toEntryArguments(generation: string, { cleared, added }: EntryChanges): (string | null)[] {
  const locate = (scoped: string) => {
    const { scope, key: term } = toColumns(generation, scoped);
    return { scope, term };
  };
  const ranges = cleared.map(locate).map(({ scope, term }) => ({ scope, term, ...packRange(term) }));
  const places: object[] = [];
  const packs: string[] = [];
  // All commits insert in one order, so that two cannot wait for each other.
  for (const { term: scoped, entries } of added.toSorted((a, b) => (a.term < b.term ? -1 : 1))) {
    const { scope, term } = locate(scoped);
    for (const [at, pack] of toPacks(entries).entries()) {
      places.push({ scope, ...packRange(term), number: at + 1 });
      packs.push(pack);
    }
  }
  return [ranges.length > 0 ? JSON.stringify(ranges) : null, JSON.stringify(places), packs.join(BETWEEN_PACKS)];
}

/** Returns the statement that reads entries, and its values after those of the scope. */
export function toEntryStatement({ term, after, limit, maxBytes }: EntryQuery): [sql.Statement, unknown[]] {
  const page = [after?.key ?? '', after?.place ?? 0, limit, maxBytes];
  if (term === undefined) return [sql.READ_ALL_ENTRIES, page];
  const { from, to } = packRange(term);
  return [sql.READ_ENTRIES, [...page, term, from, to]];
}

/**
 * Joins the single entries and the packed ones, each with its scoped term as its key.
 * @param singles come in the order of their terms, which are their keys.
 * @param rows come in the order of their keys. Only the packs among them count.
 */
export async function* mergeEntries(
  singles: AsyncIterable<StoredRow>,
  rows: AsyncIterable<StoredRow>,
): AsyncIterable<StoredRow> {
  const waiting: AsyncIterator<StoredRow, undefined> = singles[Symbol.asyncIterator]();
  const next = async () => (await waiting.next()).value;
  let single = await next();
  for await (const { key: scoped, row } of rows) {
    const { tenant, key } = splitKey(scoped);
    const term = termOfPack({ key, row });
    if (term === undefined) continue;
    const scopedTerm = scopedKey(tenant, term);
    for (; single && compareKeys(single.key, scopedTerm) <= 0; single = await next()) yield single;
    for (const entry of unpack(row)) yield { key: scopedTerm, row: entry };
  }
  for (; single; single = await next()) yield single;
}
