import { storableName, termsOf } from '../fold/terms.ts';
import type { TermRange } from '../store/port.ts';
import type { Indexes } from './indexes.ts';
import { toSortable } from './order.ts';
import { spellingsOf } from './spellings.ts';
import { wordsOf } from './words.ts';

/** A term of `by` has no control character, so these marks keep the kinds of terms and their pieces apart. */
const [LEAST, SORTED, WORD] = ['\x01', '\x02', '\x03'];
/** In a sorted term, these letters put a row that has a value before one that has none. */
const [PRESENT, MISSING, END] = ['a', 'b', 'c'];
/** No word has this character, and none sorts after it. */
const GREATEST = '\u{10ffff}';
/** The most words of a row that can be searched for. */
const MAX_WORDS = 500;

/** A row with this term has the terms of `spellingsOf`. The rows that 0.4.0 has stored have neither. */
export const SPELLED = '\x04';

/** Bounds whose values `toSortable` has encoded. */
export type SortableBounds = Partial<Record<'gt' | 'gte' | 'lt' | 'lte', string>>;

/** Returns all index terms of a row. */
export function allTermsOf(row: string, { by, indexes }: { by: readonly string[]; indexes: Indexes }): string[] {
  if (by.length + indexes.sort.length + indexes.search.length === 0) return [];
  const fields = JSON.parse(row) as Record<string, unknown>;
  const filters = termsOf(fields, by);
  return [...filters, ...entriesOf(fields, indexes, filters)];
}

/**
 * Returns the terms of a row for `sort` and `search`. Each sorted field has one term among all rows, and one among the
 * rows of each of `filters`, so that a filtered list is sorted by an index too.
 * @param filters the row's terms of `by`.
 */
function entriesOf(fields: Record<string, unknown>, { sort, search }: Indexes, filters: string[]): string[] {
  const sorted = sort.flatMap(({ field, kind }) => {
    const value = toSortable(kind, fields[field]);
    return ['', ...filters].map(
      (filter) => prefixOf(field, filter) + (value === undefined ? MISSING : PRESENT + value),
    );
  });
  if (search.length === 0) return sorted;
  const text = search.flatMap((field) => fields[field] ?? []).join(' ');
  const words = wordsOf(text).slice(0, MAX_WORDS);
  return [...sorted, ...[...new Set([...words, ...spellingsOf(text, words)])].map((word) => WORD + word), SPELLED];
}

/**
 * Returns the terms of the rows whose field is within some bounds. Without any bound, rows that lack the field count too.
 * @param filter a term of `by` that the rows have, or the empty text.
 */
export function sortedRange(field: string, filter: string, { gt, gte, lt, lte }: SortableBounds): TermRange {
  const prefix = prefixOf(field, filter);
  const at = (bound: string | undefined, more = '') =>
    bound === undefined ? undefined : prefix + PRESENT + bound + more;
  const [from, to] = [at(gt, LEAST) ?? at(gte), at(lt) ?? at(lte, LEAST)];
  return { from: from ?? prefix, to: to ?? prefix + (from === undefined ? END : MISSING) };
}

/** Returns the terms of the words that begin with `word`. */
export function wordRange(word: string): TermRange {
  return { from: WORD + word, to: WORD + word + GREATEST };
}

/** Returns the range that has one term of `by`. */
export function rangeOfTerm(term: string): TermRange {
  return { from: term, to: successorOf(term) };
}

/** Returns the least text after a term that a store can keep. */
export function successorOf(term: string): string {
  return term + LEAST;
}

function prefixOf(field: string, filter: string): string {
  return SORTED + storableName(field) + LEAST + filter + LEAST;
}
