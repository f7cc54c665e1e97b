import { scopedKey, splitKey } from '../fold/scope.ts';
import { isFieldValue, termOf } from '../fold/terms.ts';
import type { EntryChanges, Snapshot, StoredRow } from '../store/port.ts';
import type { Appended } from './batch-entries.ts';

// The fold knows an entry by its key, and the store by the term of that key. `field` is the view's `key`.

/** Returns the scoped term under which the entries of a scoped key are stored. */
export function termOfKey(field: string, scoped: string): string {
  const { tenant, key } = splitKey(scoped);
  return scopedKey(tenant, termOf(field, key));
}

export function toEntryChanges(field: string, { cleared, added }: Appended): EntryChanges {
  return {
    cleared: cleared.map((key) => termOfKey(field, key)),
    added: [...Map.groupBy(added, ({ key }) => key)].map(([key, own]) => ({
      term: termOfKey(field, key),
      entries: own.map(({ row }) => row),
    })),
  };
}

/** Reads the entries of a snapshot, or those of some keys, each with its scoped key. They come in the order of their terms. */
export async function* entriesByKey(field: string, snapshot: Snapshot, keys?: string[]): AsyncIterable<StoredRow> {
  let last = { term: '', key: '' };
  for await (const { key: term, row } of snapshot.entries(keys?.map((key) => termOfKey(field, key)))) {
    // A long term is a digest, so the key is taken from the entry.
    if (term !== last.term) last = { term, key: scopedKey(splitKey(term).tenant, valueOf(row, field)) };
    yield { key: last.key, row };
  }
}

/** Returns the key of an entry that is stored under a term. It needs no declaration, which a removed view lacks. */
export function keyOfEntry(term: string, entry: string): string {
  const fields = Object.entries(JSON.parse(entry) as Record<string, unknown>);
  for (const [field, value] of fields) if (isFieldValue(value) && termOf(field, value) === term) return String(value);
  return term;
}

function valueOf(row: string, field: string): string {
  return String((JSON.parse(row) as Record<string, unknown>)[field]);
}
